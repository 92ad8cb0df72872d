extends: base-gateway
# Several filters at once, which fixes the order of their lines, and the filters that are not supported.
routes:
  rewrite:
    rules:
      - matches: [{ path: { value: /old } }]
        timeouts: { request: 2s }
        filters:
          - { type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: URLRewrite, urlRewrite: { hostname: internal.example.com, path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } } }
          - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: CORS, cors: { allowOrigins: ["https://app.example.com"], allowMethods: [GET] } }
        backendRefs: [{ name: web, port: 80 }]
  redirect:
    rules:
      - matches: [{ path: { value: /old } }]
        timeouts: { request: 30s }
        filters:
          - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: RequestRedirect, requestRedirect: { scheme: https, path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } } }
          - { type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: CORS, cors: { allowOrigins: ["https://app.example.com"], allowMethods: [GET] } }
  rule-and-backend-ref:
    rules:
      - filters:
          - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: URLRewrite, urlRewrite: { path: { type: ReplaceFullPath, replaceFullPath: /rule } } }
          - { type: CORS, cors: { allowOrigins: ["https://app.example.com"], allowMethods: [GET] } }
        backendRefs:
          - { name: web, port: 80, filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: ref }] } }, { type: ResponseHeaderModifier, responseHeaderModifier: { remove: [X-Set] } }, { type: URLRewrite, urlRewrite: { path: { type: ReplaceFullPath, replaceFullPath: /ref } } }, { type: CORS, cors: { allowOrigins: ["*"] } }] }
          - { name: api, port: 80 }
  no-backend:
    rules:
      - timeouts: { request: 1s }
        filters:
          - { type: URLRewrite, urlRewrite: { path: { type: ReplaceFullPath, replaceFullPath: /new } } }
          - { type: CORS, cors: { allowOrigins: ["https://app.example.com"], allowMethods: [GET] } }
  redirect-and-rewrite:
    rules:
      - filters:
          - { type: RequestRedirect, requestRedirect: { scheme: https } }
          - { type: URLRewrite, urlRewrite: { hostname: internal.example.com } }
        backendRefs: [{ name: web, port: 80 }]
  repeated:
    rules:
      - filters:
          - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
          - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: X-Set, value: one }], add: [{ name: X-Add, value: two words }], remove: [X-Remove] } }
        backendRefs: [{ name: web, port: 80 }]
  no-settings:
    rules:
      - filters: [{ type: CORS }]
        backendRefs: [{ name: web, port: 80 }]
  mirror:
    rules:
      - filters: [{ type: RequestMirror, requestMirror: { backendRef: { name: api, port: 80 } } }]
        backendRefs: [{ name: web, port: 80 }]
  extension:
    rules:
      - filters: [{ type: ExtensionRef, extensionRef: { group: example.com, kind: Auth, name: staff } }]
        backendRefs: [{ name: web, port: 80 }]
  external-auth:
    rules:
      - filters: [{ type: ExternalAuth, externalAuth: { protocol: HTTP, backendRef: { name: api, port: 80 } } }]
        backendRefs: [{ name: web, port: 80 }]
  unsupported-on-backend-refs:
    rules:
      - backendRefs:
          - { name: web, port: 80, filters: [{ type: RequestMirror, requestMirror: { backendRef: { name: api, port: 80 } } }] }
          - { name: web, port: 80, filters: [{ type: ExtensionRef, extensionRef: { group: example.com, kind: Auth, name: staff } }] }
          - { name: web, port: 80, filters: [{ type: ExternalAuth, externalAuth: { protocol: HTTP, backendRef: { name: api, port: 80 } } }] }
