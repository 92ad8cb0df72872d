extends: base
objects:
  - apiVersion: networking.k8s.io/v1
    kind: IngressClass
    metadata:
      name: strings
      annotations: { rendergate.dev/compatibility: ingress-nginx, rendergate.dev/implementation-specific: string-prefix }
    spec: { controller: rendergate.dev/haproxy }
ingresses:
  slash: { nginx: { ssl-redirect: "False" }, paths: [/docs/, Exact /one/, /taken/, Exact /taken -> api, ImplementationSpecific /elements] }
  strings: { ingressClassName: strings, paths: [ImplementationSpecific /admin, "ImplementationSpecific /doc -> api", ImplementationSpecific /doc/] }
  same-length: { nginx: { use-regex: true }, paths: ["ImplementationSpecific /(.*)", "/docs -> api", /a/] }
  root: { nginx: { app-root: /app$is_args$args } }
  away: { nginx: { rewrite-target: "$scheme://www.$host$1?from=$2" }, paths: ["ImplementationSpecific /old(/[a-z]*)(.*)"] }
