extends: base-gateway
objects:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: GRPCRoute
    metadata: { name: cart, namespace: shop, generation: 1 }
    spec:
      parentRefs: [{ name: edge }]
      hostnames: [api.example.com]
      rules:
        - matches: [{ method: { service: shop.v1.Cart, method: Add } }, { method: { method: Check } }]
          backendRefs: [{ name: web, port: 80 }]
        - matches: [{ method: { service: shop.v1.Gone } }]
          backendRefs: [{ name: missing, port: 80 }]
        - backendRefs: [{ name: api, port: 80 }]
