extends: base-gateway
routes:
  defaults:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: {} }]
  scheme:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { scheme: https, statusCode: 301 } }]
  hostname:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { hostname: new.example.com, statusCode: 303 } }]
  port:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { port: 8443, statusCode: 307 } }]
  port-80:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { port: 80 } }]
  port-443:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { port: 443 } }]
  scheme-default-port:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { scheme: https, port: 443, statusCode: 308 } }]
  all:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { scheme: http, hostname: new.example.com, port: 8080, path: { type: ReplaceFullPath, replaceFullPath: /new } } }]
  prefix:
    rules:
      - matches: [{ path: { value: /old } }]
        filters: [{ type: RequestRedirect, requestRedirect: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } } }]
  prefix-removed:
    rules:
      - matches: [{ path: { value: /old } }]
        filters: [{ type: RequestRedirect, requestRedirect: { path: { type: ReplacePrefixMatch, replacePrefixMatch: / } } }]
  invalid-code:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { statusCode: 200 } }]
  invalid-scheme:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { scheme: ftp } }]
  wildcard-host:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { hostname: "*.example.com" } }]
  with-backend:
    rules:
      - filters: [{ type: RequestRedirect, requestRedirect: { scheme: https } }]
        backendRefs: [{ name: web, port: 80 }]
  on-backend-ref:
    rules:
      - backendRefs:
          - { name: web, port: 80, filters: [{ type: RequestRedirect, requestRedirect: { scheme: https } }] }
          - { name: api, port: 80 }
