extends: base-gateway
routes:
  hostname:
    rules:
      - filters: [{ type: URLRewrite, urlRewrite: { hostname: internal.example.com } }]
        backendRefs: [{ name: web, port: 80 }]
  full-path:
    rules:
      - filters: [{ type: URLRewrite, urlRewrite: { path: { type: ReplaceFullPath, replaceFullPath: "/new path/100%" } } }]
        backendRefs: [{ name: web, port: 80 }]
  prefix:
    rules:
      - matches: [{ path: { value: /old } }]
        filters: [{ type: URLRewrite, urlRewrite: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /new/ } } }]
        backendRefs: [{ name: web, port: 80 }]
  prefix-removed:
    rules:
      - matches: [{ path: { value: /old } }]
        filters: [{ type: URLRewrite, urlRewrite: { path: { type: ReplacePrefixMatch, replacePrefixMatch: / } } }]
        backendRefs: [{ name: web, port: 80 }]
  prefix-of-root:
    rules:
      - filters: [{ type: URLRewrite, urlRewrite: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } } }]
        backendRefs: [{ name: web, port: 80 }]
  both:
    rules:
      - matches: [{ path: { value: /old } }]
        filters: [{ type: URLRewrite, urlRewrite: { hostname: internal.example.com, path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } } }]
        backendRefs: [{ name: web, port: 80 }]
  on-backend-ref:
    rules:
      - matches: [{ path: { value: /old } }]
        backendRefs:
          - { name: web, port: 80, filters: [{ type: URLRewrite, urlRewrite: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } } }] }
  prefix-of-exact:
    rules:
      - matches: [{ path: { type: Exact, value: /old } }]
        filters: [{ type: URLRewrite, urlRewrite: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /new } } }]
        backendRefs: [{ name: web, port: 80 }]
  unknown-type:
    rules:
      - filters: [{ type: URLRewrite, urlRewrite: { path: { type: ReplaceRegex } } }]
        backendRefs: [{ name: web, port: 80 }]
