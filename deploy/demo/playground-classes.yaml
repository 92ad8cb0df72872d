# The classes of a default install, so that manifests from the manual work in the playground too.
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: rendergate
spec:
  controller: rendergate.dev/haproxy
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: rendergate
spec:
  controllerName: rendergate.dev/haproxy
