extends: base-gateway
routes:
  everything:
    metadata:
      annotations:
        rendergate.dev/allow-source-range: 192.0.2.0/24
        rendergate.dev/deny-source-range: 192.0.2.128/25
        rendergate.dev/auth-secret: staff
        rendergate.dev/rate-limit-rps: "50"
        rendergate.dev/limit-connections: "20"
        rendergate.dev/body-size-max: 10m
    rules: &web [{ backendRefs: [{ name: web, port: 80 }] }]
  same-secret: { metadata: { annotations: { rendergate.dev/auth-secret: staff } }, rules: *web }
  missing-secret: { metadata: { annotations: { rendergate.dev/auth-secret: missing } }, rules: *web }
  external: { metadata: { annotations: { rendergate.dev/auth-url: "http://sso.shop.svc/check" } }, rules: *web }
  invalid-range: { metadata: { annotations: { rendergate.dev/allow-source-range: office } }, rules: *web }
  invalid-limit: { metadata: { annotations: { rendergate.dev/rate-limit-rps: many } }, rules: *web }
