extends: base-gateway
configMaps:
  bundle: { ca.crt: <certificate ca.example.com bundle> }
gateways:
  mutual:
    listeners:
      - { name: required, port: 443, protocol: HTTPS, tls: &tls { certificateRefs: [{ name: wildcard }] } }
      - { name: optional, port: 444, protocol: HTTPS, tls: *tls }
      - { name: none, port: 445, protocol: HTTPS, tls: *tls }
      - { name: no-ca, port: 446, protocol: HTTPS, tls: *tls }
    tls:
      frontend:
        default: { validation: { mode: AllowValidOnly, caCertificateRefs: [{ kind: ConfigMap, name: bundle }, { kind: Secret, name: ca }] } }
        perPort:
          - { port: 444, tls: { validation: { mode: AllowInsecureFallback, caCertificateRefs: [{ kind: ConfigMap, name: bundle }] } } }
          - { port: 445, tls: {} }
          - { port: 446, tls: { validation: { caCertificateRefs: [{ kind: ConfigMap, name: missing }, { kind: Service, name: web }] } } }
