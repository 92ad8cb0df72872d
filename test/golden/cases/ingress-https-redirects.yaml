extends: base-tls
ingresses:
  redirect: { rendergate: { ssl-redirect: true }, tls: [{ hosts: [redirect.example.com], secretName: wildcard }] }
  no-certificate: { rendergate: { ssl-redirect: true } }
  forced: { rendergate: { force-ssl-redirect: true } }
  hsts: { rendergate: { hsts: true } }
  nginx-default: { nginx: {}, tls: [{ hosts: [nginx-default.example.com], secretName: wildcard }] }
  nginx-some-hosts: { nginx: { ssl-redirect: true }, hosts: [a.example.com, b.example.com, plain.example.org], tls: [{ hosts: [a.example.com, b.example.com], secretName: wildcard }] }
  nginx-off: { nginx: { ssl-redirect: false }, rendergate: { hsts: false }, tls: [{ hosts: [nginx-off.example.com], secretName: wildcard }] }
  nginx-forced: { nginx: { force-ssl-redirect: true } }
  solver-in-place:
    rendergate: { ssl-redirect: true, auth-secret: staff, auth-tls-secret: ca }
    paths: [/, ImplementationSpecific /.well-known/acme-challenge/token-1 -> api]
    tls: [{ hosts: [solver-in-place.example.com], secretName: wildcard }]
  solver-alone: { rendergate: { allow-source-range: 192.0.2.0/24 }, paths: [Exact /.well-known/acme-challenge/token-2 -> api] }
