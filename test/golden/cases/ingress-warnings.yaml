# Conflicts between Ingresses, and values that are served with a warning.
extends: base-tls
secrets:
  damaged: { ca.crt: "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n" }
  other/ca: { ca.crt: <certificate ca.example.com other> }
tlsSecrets:
  second: { certificate: "*.example.com second" }
  other/wildcard: { certificate: "*.example.com other" }
ingresses:
  main: { metadata: &old { creationTimestamp: "2020-01-01T00:00:00Z" } }
  main-canary: { hosts: [main.example.com], paths: [/ -> api], rendergate: { canary: true, canary-weight: 10, timeout-server: 5s } }
  main-canary-second: { hosts: [main.example.com], paths: [/ -> h2c], rendergate: { canary: true, canary-weight: 20 } }
  open:
  open-canary: { hosts: [open.example.com], paths: [/ -> api], rendergate: { canary: true, canary-weight: 10, allow-source-range: 192.0.2.0/24 } }
  wildcard: { hosts: ["*.example.com"], tls: [{ hosts: ["*.example.com"], secretName: wildcard }], metadata: *old }
  inherits: { nginx: {}, metadata: *old }
  other/certificate:
    hosts: [inherits.example.com]
    paths: [/other]
    tls: [{ hosts: [inherits.example.com], secretName: wildcard }]
    rendergate: { auth-tls-secret: ca }
    metadata: { creationTimestamp: "2021-01-01T00:00:00Z" }
  unused-certificate: { tls: [{ hosts: [unused-certificate.example.com], secretName: wildcard }, { hosts: [unused-certificate.example.com], secretName: second }] }
  damaged-ca: { rendergate: { auth-tls-secret: damaged }, tls: [{ secretName: wildcard }] }
  missing-group: { rendergate: { rewrite-target: /$2 }, paths: ["ImplementationSpecific /a/(.*)"] }
  literal-path: { paths: ["ImplementationSpecific /a(/|$)(.*)"] }
  long-timeout: { rendergate: { proxy-read-timeout: 99999999 } }
  restricted-invalid-regex: { rendergate: { use-regex: true, allow-source-range: 192.0.2.0/24 }, paths: ["ImplementationSpecific /admin/a(b"] }
