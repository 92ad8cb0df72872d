extends: base
extraContext: { defaultCertificate: shop/wildcard, deferClientCertificateErrors: true, opensslSecurityLevel: 3 }
tlsSecrets:
  weak: { certificate: weak.example.com rsa }
ingresses:
  default-certificate: { nginx: {}, tls: [{ hosts: [default-certificate.example.com] }] }
  weak: { tls: [{ secretName: weak }] }
  optional-no-ca: { rendergate: { auth-tls-secret: ca, auth-tls-verify-client: optional_no_ca }, tls: [{ secretName: wildcard }] }
  error-page: { rendergate: { auth-tls-secret: ca, auth-tls-error-page: "https://help.example.com/" }, tls: [{ hosts: [error-page.example.com] }] }
