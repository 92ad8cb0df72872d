apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: news
  namespace: blog
spec:
  parentRefs:
    - { name: public, namespace: infra }
  hostnames: [news.example.com]
  rules:
    - matches:
        - path: { type: PathPrefix, value: /articles }
      backendRefs:
        - { name: web, port: 80 }
