extends: base-gateway
routes:
  request:
    rules:
      - filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }]
        backendRefs: [{ name: web, port: 80 }]
  response:
    rules:
      - filters: [{ type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }]
        backendRefs: [{ name: web, port: 80 }]
  escapes:
    rules:
      - filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: "X-100%", value: "%[src] \"a\" 'b' #c $d\te" }, { name: X-Empty, value: "" }, { name: Host, value: "internal:8080" }] } }]
        backendRefs: [{ name: web, port: 80 }]
  empty:
    rules:
      - filters: [{ type: RequestHeaderModifier, requestHeaderModifier: {} }]
        backendRefs: [{ name: web, port: 80 }]
  on-backend-ref:
    rules:
      - backendRefs:
          - { name: web, port: 80, filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }] }
          - { name: api, port: 80, filters: [{ type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }] }
  no-backend:
    rules:
      - filters:
          - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
  missing-backend:
    rules:
      - filters:
          - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
        backendRefs: [{ name: missing, port: 80 }]
  protected:
    rules:
      - filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { remove: [Content-Length] } }]
        backendRefs: [{ name: web, port: 80 }]
  second-action:
    rules:
      - filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: A, value: b }], remove: [a] } }]
        backendRefs: [{ name: web, port: 80 }]
  line-break:
    rules:
      - filters: [{ type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: A, value: "b\nc" }] } }]
        backendRefs: [{ name: web, port: 80 }]
