# UPDATE: the allow list is gone. Allowed, with a warning that names the routes that lose it.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
  namespace: blog
  creationTimestamp: "2026-02-11T16:45:00Z"
  labels: { team: blog, tier: internal }
  annotations:
    rendergate.dev/timeout-connect: 750ms
spec:
  ingressClassName: haproxy
  rules:
    - host: blog.example.com
      http:
        paths:
          - path: /admin
            pathType: Prefix
            backend: { service: { name: admin, port: { number: 80 } } }
          - path: /login
            pathType: Exact
            backend: { service: { name: admin, port: { number: 80 } } }
