extends: base
ingresses:
  fixed: { rendergate: { path-rewrite: /new } }
  groups: { rendergate: { path-rewrite: '^/old(/.*)?$ /new\1' } }
  group-first: { rendergate: { path-rewrite: '^/old(.*) \1' } }
  regex: { rendergate: { use-regex: true }, paths: ["ImplementationSpecific /items/[0-9]+$", "ImplementationSpecific /api/.* -> api", Exact /exact, /plain] }
  regex-neighbour: { hosts: [regex.example.com], paths: [/neighbour] }
  regex-prefixes-only: { nginx: { use-regex: true }, paths: [ImplementationSpecific /Shop, "ImplementationSpecific /files/.*"] }
  regex-invalid: { rendergate: { use-regex: true }, paths: ["ImplementationSpecific /a(b"] }
  target: { rendergate: { rewrite-target: /$2 }, paths: ["ImplementationSpecific /shop(/|$)(.*)", "ImplementationSpecific /store(/|$)(.*)"] }
  target-fixed: { nginx: { rewrite-target: / }, paths: [/app, Exact /exact], defaultBackend: { service: { name: api, port: { number: 80 } } } }
  target-same: { rendergate: { rewrite-target: /same }, paths: [/same] }
  target-relative: { rendergate: { rewrite-target: $1 }, paths: &files ["ImplementationSpecific /files/(.*)"] }
  target-query: { rendergate: { rewrite-target: "/index.php?file=$1" }, paths: *files }
  target-drops-query: { rendergate: { rewrite-target: "/$1?" }, paths: *files }
  target-replaces-query: { rendergate: { rewrite-target: "/get?file=$1?" }, paths: *files }
  target-url: { rendergate: { rewrite-target: "https://files.example.com/$1" }, paths: *files }
  prefix: { rendergate: { x-forwarded-prefix: /shop } }
  prefix-group: { nginx: { x-forwarded-prefix: /$1, rewrite-target: /$2 }, paths: ["ImplementationSpecific /(de|en)/(.*)"] }
  prefix-group-only: { rendergate: { x-forwarded-prefix: $1, use-regex: true }, paths: ["ImplementationSpecific /(de|en)/.*"] }
  prefix-group-no-regex: { rendergate: { x-forwarded-prefix: /$1 } }
  target-and-path-rewrite: { rendergate: { rewrite-target: /$1, path-rewrite: /new }, paths: *files }
