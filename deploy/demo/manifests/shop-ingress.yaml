# The demo and the playground generate the Secret shop-tls, so that no key is committed. Other commands warn that it is missing.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: shop
  namespace: shop
  creationTimestamp: "2026-01-12T08:30:00Z"
  labels: { team: shop }
  annotations:
    rendergate.dev/load-balance: leastconn
    rendergate.dev/timeout-server: 30s
    rendergate.dev/ssl-redirect: "true"
spec:
  ingressClassName: haproxy
  tls:
    - hosts: [shop.example.com]
      secretName: shop-tls
  rules:
    - host: shop.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: { service: { name: front, port: { number: 80 } } }
          - path: /api
            pathType: Prefix
            backend: { service: { name: api, port: { name: rest } } }
