extends: base-gateway
tlsSecrets:
  ecdsa: { certificate: dual.example.com }
  rsa: { certificate: dual.example.com rsa }
  garbage: { certificate: garbage.example.com, tls.crt: not a certificate }
  other/granted: { certificate: granted.example.com }
gateways:
  secure:
    listeners:
      - { name: any, port: 443, protocol: HTTPS, tls: { mode: Terminate, certificateRefs: [{ name: wildcard }] } }
      - { name: dual, port: 443, protocol: HTTPS, hostname: dual.example.com, tls: { certificateRefs: [{ name: ecdsa }, { name: rsa }] } }
      - { name: granted, port: 443, protocol: HTTPS, hostname: granted.example.com, tls: { certificateRefs: [{ namespace: other, name: granted }] } }
      - { name: missing, port: 443, protocol: HTTPS, hostname: missing.example.com, tls: { certificateRefs: [{ name: missing }] } }
      - { name: mismatch, port: 8443, protocol: HTTPS, hostname: shop.example.org, tls: { certificateRefs: [{ name: wildcard }], options: { example.com/ciphers: all } } }
  invalid:
    listeners:
      - { name: passthrough, port: 443, protocol: HTTPS, tls: { mode: Passthrough } }
      - { name: not-granted, port: 444, protocol: HTTPS, tls: { certificateRefs: [{ namespace: other, name: private }] } }
      - { name: wrong-kind, port: 445, protocol: HTTPS, tls: { certificateRefs: [{ kind: ConfigMap, name: wildcard }] } }
      - { name: garbage, port: 446, protocol: HTTPS, tls: { certificateRefs: [{ name: garbage }] } }
routes:
  dual: { parentRefs: [{ name: secure }], rules: [{ backendRefs: [{ name: web, port: 80 }] }] }
objects:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: ReferenceGrant
    metadata: { namespace: other, name: certificate }
    spec: { from: [{ group: gateway.networking.k8s.io, kind: Gateway, namespace: shop }], to: [{ group: "", kind: Secret, name: granted }] }
