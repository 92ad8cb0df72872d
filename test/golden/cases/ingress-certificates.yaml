extends: base
tlsSecrets:
  ecdsa: { certificate: dual.example.com }
  rsa: { certificate: dual.example.com rsa }
  exact: { certificate: exact.example.com }
  chain: { certificate: chain.example.com, tls.crt: <certificate chain.example.com><certificate ca.example.com> }
  wrong-key: { certificate: wrong-key.example.com, tls.key: <key exact.example.com> }
  garbage: { certificate: garbage.example.com, tls.crt: not a certificate }
  other/exact: { certificate: exact.example.com other }
ingresses:
  dual: { tls: [{ hosts: [dual.example.com], secretName: ecdsa }, { hosts: [dual.example.com], secretName: rsa }] }
  exact: { tls: [{ secretName: exact }], metadata: { creationTimestamp: "2020-01-01T00:00:00Z" } }
  other/taken: { hosts: [exact.example.com], paths: [/other], tls: [{ hosts: [exact.example.com], secretName: exact }], metadata: { creationTimestamp: "2021-01-01T00:00:00Z" } }
  wildcard: { hosts: ["*.example.com"], tls: [{ hosts: ["*.example.com"], secretName: wildcard }] }
  chain: { tls: [{ hosts: [chain.example.com], secretName: chain }], rendergate: { server-alias: alias.example.com, from-to-www-redirect: true } }
  mismatch: { hosts: [mismatch.example.org], tls: [{ hosts: [mismatch.example.org], secretName: exact }] }
  missing: { tls: [{ hosts: [missing.example.com], secretName: missing }] }
  no-secret: { tls: [{ hosts: [no-secret.example.com] }] }
  wrong-key: { tls: [{ hosts: [wrong-key.example.com], secretName: wrong-key }] }
  garbage: { tls: [{ hosts: [garbage.example.com], secretName: garbage }] }
