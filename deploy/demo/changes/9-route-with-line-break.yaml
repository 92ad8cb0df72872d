# CREATE: a header value with a line break, which the standard CRD accepts. Denied.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: offers
  namespace: shop
spec:
  parentRefs:
    - { name: public, namespace: infra }
  hostnames: [offers.example.com]
  rules:
    - filters:
        - type: ResponseHeaderModifier
          responseHeaderModifier:
            set:
              - name: Content-Security-Policy
                value: |
                  default-src 'self';
                  img-src *
      backendRefs:
        - { name: front, port: 80 }
