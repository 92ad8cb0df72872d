# Routes on HTTPS listeners, one of which has no certificate yet.
extends: base-gateway
tlsSecrets:
  second: { certificate: "*.example.com second" }
gateways:
  secure:
    listeners:
      - { name: issued, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: wildcard }, { name: second }] } }
      - { name: pending, port: 8443, protocol: HTTPS, tls: { certificateRefs: [{ name: missing }] } }
routes:
  issued: { parentRefs: [{ name: secure, sectionName: issued }], rules: &rules [{ backendRefs: [{ name: web, port: 80 }] }] }
  pending: { parentRefs: [{ name: secure, sectionName: pending }], rules: *rules }
