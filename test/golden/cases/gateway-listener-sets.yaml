extends: base-gateway
tlsSecrets:
  other/team: { certificate: team.example.org }
gateways:
  shared:
    allowedListeners: { namespaces: { from: Selector, selector: { matchLabels: { team: other } } } }
    listeners: [{ name: http, port: 80, protocol: HTTP, hostname: shop.example.com }]
routes:
  team: { parentRefs: [{ kind: ListenerSet, namespace: other, name: team }], hostnames: [team.example.org], rules: [{ backendRefs: [{ name: web, port: 80 }] }] }
objects:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: ListenerSet
    metadata: { namespace: other, name: team, generation: 1 }
    spec:
      parentRef: { namespace: shop, name: shared }
      listeners:
        - { name: https, port: 443, protocol: HTTPS, hostname: team.example.org, tls: { certificateRefs: [{ name: team }] }, allowedRoutes: { namespaces: { from: All } } }
        - { name: taken, port: 80, protocol: HTTP, hostname: shop.example.com }
  - apiVersion: gateway.networking.k8s.io/v1
    kind: ListenerSet
    metadata: { namespace: shop, name: not-allowed, generation: 1 }
    spec: { parentRef: { name: shared }, listeners: [{ name: http, port: 80, protocol: HTTP }] }
