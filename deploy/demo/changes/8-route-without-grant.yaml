# CREATE: a backend in another namespace, without a ReferenceGrant. Allowed with a warning.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: stories
  namespace: shop
spec:
  parentRefs:
    - { name: public, namespace: infra }
  hostnames: [stories.example.com]
  rules:
    - backendRefs:
        - { name: web, namespace: blog, port: 80 }
