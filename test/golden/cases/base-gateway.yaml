# One Gateway with an HTTP listener, and no route.
extends: base
gateways:
  edge: { listeners: [{ name: http, port: 80, protocol: HTTP }] }
objects:
  - { apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: { name: haproxy, generation: 1 }, spec: { controllerName: rendergate.dev/haproxy } }
  - { apiVersion: v1, kind: Namespace, metadata: { name: shop, labels: { team: shop } } }
  - { apiVersion: v1, kind: Namespace, metadata: { name: other, labels: { team: other } } }
