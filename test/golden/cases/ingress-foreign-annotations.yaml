extends: base
ingresses:
  unknown: { rendergate: { colour: blue } }
  one-ignored: { annotations: { nginx.ingress.kubernetes.io/ssl-redirect: "true" } }
  several-ignored: { annotations: { haproxy.org/server-proto: h2, nginx.org/hsts: "true", konghq.com/strip-path: "true" } }
  kong-plugin: { annotations: { konghq.com/plugins: auth } }
  access-rule: { nginx: { enable-modsecurity: "true" } }
  snippet: { nginx: { configuration-snippet: "auth_request /auth;" } }
  needs-compatibility: { annotations: { nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24 } }
  neutral: { annotations: { nginx.ingress.kubernetes.io/whitelist-source-range: "0.0.0.0/0,::/0", nginx.ingress.kubernetes.io/ssl-passthrough: "false" } }
  raw-lines-disabled: { rendergate: { config-backend: http-response set-header X-Frame-Options DENY } }
