extends: base-gateway
routes:
  mirrors:
    rules:
      - filters:
          - { type: RequestMirror, requestMirror: { backendRef: { name: api, port: 80 }, percent: 10 } }
          - { type: RequestMirror, requestMirror: { backendRef: { name: web, namespace: other, port: 80 } } }
        backendRefs:
          - { name: web, port: 80, filters: [{ type: RequestMirror, requestMirror: { backendRef: { name: h2c, port: 80 }, fraction: { numerator: 1, denominator: 3 } } }] }
  auth:
    rules:
      - filters:
          - { type: ExternalAuth, externalAuth: { protocol: HTTP, backendRef: { name: api, port: 80 }, http: { path: /check, allowedHeaders: [Cookie], allowedResponseHeaders: [X-User] }, forwardBody: { maxSize: 1024 } } }
        backendRefs: [{ name: web, port: 80 }]
  auth-missing:
    rules:
      - backendRefs:
          - { name: web, port: 80, filters: [{ type: ExternalAuth, externalAuth: { protocol: HTTP, backendRef: { name: missing, port: 80 }, http: {} } }] }
