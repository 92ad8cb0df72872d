extends: base
ingresses:
  own: { rendergate: { enable-access-log: "false" } }
  compatible: { nginx: { enable-access-log: "false" } }
  needs-compatibility: { annotations: { nginx.ingress.kubernetes.io/enable-access-log: "false" } }
  neutral: { nginx: { enable-opentelemetry: "false", enable-rewrite-log: "false", enable-modsecurity: "false" } }
