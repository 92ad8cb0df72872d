networkPolicy:
  haproxy:
    enabled: true
    to: [{ namespaceSelector: {} }]
extraContext:
  jwtProviders:
    staff: { issuer: "https://login.example.com/staff" }
    inside: { issuer: "https://id.example.com:9443", jwksUri: "http://keycloak.auth:8080/certs" }
