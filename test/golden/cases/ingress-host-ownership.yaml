extends: base
extraContext:
  hostOwnership: { mode: first }
ingresses:
  owner:
    hosts: [store.example.com]
    rendergate: { delegate-hosts: store.example.com/blog=blog }
    metadata: { creationTimestamp: "2026-01-01T00:00:00Z" }
  blog/delegate: { hosts: [store.example.com], paths: [/blog] }
  blog/intruder: { hosts: [store.example.com, blog.example.com], paths: [/login] }
