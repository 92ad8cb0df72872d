extends: base-tls
ingresses:
  required: { rendergate: { auth-tls-secret: ca }, tls: &tls [{ secretName: wildcard }] }
  all:
    tls: *tls
    rendergate: &all
      auth-tls-secret: shop/ca-with-crl
      auth-tls-verify-client: "on"
      auth-tls-verify-depth: 2
      auth-tls-match-cn: CN=(billing|orders)(,|$)
      auth-tls-error-page: https://help.example.com/certificate%20error
      auth-tls-pass-certificate-to-upstream: true
  nginx-all: { nginx: *all, tls: *tls }
  nginx-inherits: { nginx: {}, hosts: [nginx-all.example.com], paths: [/inherits] }
  optional: { rendergate: { auth-tls-secret: ca, auth-tls-verify-client: optional }, tls: *tls }
  optional-no-ca: { rendergate: { auth-tls-secret: ca, auth-tls-verify-client: optional_no_ca }, tls: *tls }
  "off": { rendergate: { auth-tls-secret: ca, auth-tls-verify-client: "off" }, tls: *tls }
  wildcard: { rendergate: { auth-tls-secret: ca }, hosts: ["*.example.com"], tls: [{ hosts: ["*.example.com"], secretName: wildcard }] }
  taken: { rendergate: { auth-tls-secret: ca-with-crl }, hosts: [required.example.com], paths: [/taken], tls: *tls }
  without-tls: { rendergate: { auth-tls-secret: ca }, hosts: [plain.example.org] }
  without-host: { rendergate: { auth-tls-secret: ca }, hosts: [""] }
  without-ca: { rendergate: { auth-tls-verify-client: "on" }, tls: *tls }
  missing-ca: { rendergate: { auth-tls-secret: missing }, tls: *tls }
  ca-elsewhere: { rendergate: { auth-tls-secret: other/ca }, tls: *tls }
