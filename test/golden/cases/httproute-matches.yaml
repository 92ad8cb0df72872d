extends: base-gateway
routes:
  paths:
    rules:
      - { matches: [{ path: { type: Exact, value: /exact } }, { path: { type: PathPrefix, value: /prefix/ } }, { path: { value: /caf%C3%A9 } }], backendRefs: &web [{ name: web, port: 80 }] }
      - { backendRefs: &api [{ name: api, port: 80 }] }
  conditions:
    rules:
      - { matches: [{ method: POST }], backendRefs: *web }
      - { matches: [{ headers: [{ name: X-Version, value: v1.0 }, { type: Exact, name: X-Colour, value: dark blue }] }], backendRefs: *api }
      - { matches: [{ queryParams: [{ name: q, value: a&b }] }], backendRefs: *web }
      - { matches: [{ path: { type: Exact, value: /all }, method: GET, headers: [{ name: A, value: "1" }], queryParams: [{ name: b, value: "2" }] }], backendRefs: *api }
  hosts: { hostnames: [a.example.com, "*.wild.example.com"], rules: [{ matches: [{ path: { value: /hosts } }, { method: PUT }], backendRefs: *web }] }
  any-host: { hostnames: [], rules: [{ matches: [{ path: { value: /any } }, { method: DELETE }], backendRefs: *web }] }
  no-rules:
  older: { hostnames: [shared.example.com], rules: [{ backendRefs: *web }], metadata: { creationTimestamp: "2020-01-01T00:00:00Z" } }
  newer: { hostnames: [shared.example.com], rules: [{ backendRefs: *api }], metadata: { creationTimestamp: "2021-01-01T00:00:00Z" } }
  regex-path: { rules: [{ matches: [{ path: { type: RegularExpression, value: /a.* } }], backendRefs: *web }] }
  regex-lookahead: { rules: [{ matches: [{ path: { type: RegularExpression, value: "/(?!a).*" } }], backendRefs: *web }] }
  regex-conditions:
    rules:
      - { matches: [{ headers: [{ type: RegularExpression, name: A, value: b.* }] }], backendRefs: *web }
      - { name: query, matches: [{ queryParams: [{ type: RegularExpression, name: a, value: b.* }] }], backendRefs: *web }
      - { backendRefs: *api }
  warnings: { rules: [{ name: same, matches: [{ path: { value: /a;b } }], backendRefs: *web }, { name: same, backendRefs: *web }] }
  invalid-path: { rules: [{ matches: [{ path: { value: relative } }], backendRefs: *web }] }
