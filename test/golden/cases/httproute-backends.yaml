extends: base-gateway
services:
  custom: { endpoints: [192.0.2.60], appProtocol: example.com/custom }
  empty: {}
  other/private: { endpoints: [192.0.2.61] }
routes:
  weights: { rules: [{ backendRefs: [{ name: web, port: 80, weight: 70 }, { name: api, port: 80, weight: 30 }, { name: api, port: 81, weight: 0 }, { name: web, port: 80 }] }] }
  all-zero: { rules: [{ backendRefs: [{ name: web, port: 80, weight: 0 }] }] }
  protocols: { rules: [{ backendRefs: [{ name: h2c, port: 80 }, { name: https, port: 80 }, { name: empty, port: 80 }] }] }
  granted: { rules: [{ backendRefs: [{ namespace: other, name: web, port: 80 }] }] }
  not-granted: { rules: [{ backendRefs: [{ namespace: other, name: private, port: 80 }] }] }
  partly-missing: { rules: [{ backendRefs: [{ name: web, port: 80 }, { name: missing, port: 80 }] }] }
  invalid-refs:
    rules:
      - backendRefs:
          - { group: example.com, kind: Bucket, name: files }
          - { name: web }
          - { name: web, port: 82 }
          - { name: external, port: 80 }
          - { name: custom, port: 80 }
  invalid-weight: { rules: [{ backendRefs: [{ name: web, port: 80, weight: -1 }] }] }
  timeouts:
    rules:
      - { matches: [{ path: { value: /long } }], timeouts: { request: 1m30s }, backendRefs: &web [{ name: web, port: 80 }] }
      - { matches: [{ path: { value: /short } }], timeouts: { request: 10s, backendRequest: 500ms }, backendRefs: *web }
      - { matches: [{ path: { value: /five } }], timeouts: { backendRequest: 5s }, backendRefs: *web }
      - { matches: [{ path: { value: /none } }], timeouts: { request: 0s }, backendRefs: *web }
      - { matches: [{ path: { value: /invalid } }], timeouts: { request: soon }, backendRefs: *web }
  access-annotation: { metadata: { annotations: { rendergate.dev/auth-tls-secret: ca } }, rules: [{ backendRefs: *web }] }
  ignored-annotation: { metadata: { annotations: { rendergate.dev/hsts: "true", nginx.ingress.kubernetes.io/ssl-redirect: "true" } }, rules: [{ backendRefs: *web }] }
  a-route-with-a-name-so-long-that-the-name-of-its-backend-has-to-be-shortened-and-gets-a-digest-at-its-end: { hostnames: [long.example.com], rules: [{ backendRefs: *web }] }
objects:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: ReferenceGrant
    metadata: { namespace: other, name: web }
    spec: { from: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: shop }], to: [{ group: "", kind: Service, name: web }] }
