extends: base-gateway
extraContext: { unsupportedAccessRules: warn }
ingresses:
  foreign: { nginx: { enable-modsecurity: "true" } }
routes:
  foreign: { metadata: { annotations: { nginx.ingress.kubernetes.io/auth-url: "https://auth.example.com" } }, rules: [{ backendRefs: [{ name: web, port: 80 }] }] }
