extends: base-gateway
routes:
  empty:
    rules:
      - filters: [{ type: CORS, cors: {} }]
        backendRefs: [{ name: web, port: 80 }]
  lists:
    rules:
      - filters: [{ type: CORS, cors: { allowOrigins: ["https://App.example.com:443", "https://*.example.net", "http://*"], allowMethods: [GET, POST], allowHeaders: [X-Api-Key, Content-Type], exposeHeaders: [X-Request-Id], allowCredentials: true, maxAge: 600 } }]
        backendRefs: [{ name: web, port: 80 }]
  wildcards:
    rules:
      - filters: [{ type: CORS, cors: { allowOrigins: ["*"], allowMethods: ["*"], allowHeaders: ["*"], exposeHeaders: ["*"] } }]
        backendRefs: [{ name: web, port: 80 }]
  wildcards-with-credentials:
    rules:
      - filters: [{ type: CORS, cors: { allowOrigins: ["*"], allowMethods: ["*"], allowHeaders: ["*"], exposeHeaders: ["*"], allowCredentials: true } }]
        backendRefs: [{ name: web, port: 80 }]
  any-method:
    rules:
      - filters: [{ type: CORS, cors: { allowOrigins: ["https://app.example.com"], allowMethods: ["*"] } }]
        backendRefs: [{ name: web, port: 80 }]
  any-header:
    rules:
      - filters: [{ type: CORS, cors: { allowOrigins: ["https://app.example.com"], allowHeaders: ["*"] } }]
        backendRefs: [{ name: web, port: 80 }]
  on-backend-ref:
    rules:
      - backendRefs:
          - { name: web, port: 80, filters: [{ type: CORS, cors: { allowOrigins: ["*"] } }] }
  invalid-origin:
    rules:
      - filters: [{ type: CORS, cors: { allowOrigins: [app.example.com] } }]
        backendRefs: [{ name: web, port: 80 }]
