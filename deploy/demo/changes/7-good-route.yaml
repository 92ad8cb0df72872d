# CREATE: a route that matches a path and a header. Allowed.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: preview
  namespace: shop
spec:
  parentRefs:
    - { name: public, namespace: infra }
  hostnames: [preview.example.com]
  rules:
    - matches:
        - path: { type: PathPrefix, value: /cart }
          headers:
            - { name: X-Preview, value: "true" }
      backendRefs:
        - { name: front, port: 80 }
