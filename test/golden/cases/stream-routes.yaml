# A TCP port, and a port with HTTPS and both TLS modes.
extends: base-gateway
gateways:
  streams:
    listeners:
      - { name: tcp, port: 5432, protocol: TCP }
      - { name: passthrough, port: 443, protocol: TLS, tls: { mode: Passthrough } }
      - { name: terminate, port: 443, protocol: TLS, hostname: db.example.com, tls: { mode: Terminate, certificateRefs: [{ name: wildcard }] } }
      - { name: https, port: 443, protocol: HTTPS, hostname: shop.example.com, tls: { certificateRefs: [{ name: wildcard }] } }
objects:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: TCPRoute
    metadata: { namespace: shop, name: database, generation: 1, annotations: { rendergate.dev/allow-source-range: 10.0.0.0/8 } }
    spec:
      parentRefs: [{ name: streams }]
      rules: [{ backendRefs: [{ name: web, port: 80, weight: 3 }, { name: missing, port: 80 }] }]
  - apiVersion: gateway.networking.k8s.io/v1
    kind: TLSRoute
    metadata: { namespace: shop, name: secure, generation: 1 }
    spec:
      parentRefs: [{ name: streams }]
      hostnames: [db.example.com, "*.internal.example.com"]
      rules: [{ backendRefs: [{ name: web, port: 80 }] }]
