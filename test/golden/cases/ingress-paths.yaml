extends: base
ingresses:
  types: { paths: [/, /a/, Exact /a, Exact /a/, ImplementationSpecific /b, /caf%C3%A9, /api -> api, /admin -> api:admin, /named -> api:http] }
  hosts: { hosts: [one.example.com, two.example.com, "*.wild.example.com", ""], paths: [/hosts] }
  default-backend: { paths: [/app], defaultBackend: { service: { name: api, port: { number: 80 } } } }
  only-default: { rules: [], defaultBackend: { service: { name: web, port: { number: 80 } } } }
  only-default-too: { rules: [], defaultBackend: { service: { name: api, port: { number: 80 } } } }
  no-paths: { rules: [{ host: no-paths.example.com }] }
  older: { hosts: [shared.example.com], paths: [/, /old], metadata: { creationTimestamp: "2020-01-01T00:00:00Z" } }
  newer: { hosts: [shared.example.com], paths: [/ -> api, /new -> api], metadata: { creationTimestamp: "2021-01-01T00:00:00Z" } }
  other/newest: { hosts: [shared.example.com], paths: [/old, /other], metadata: { creationTimestamp: "2022-01-01T00:00:00Z" } }
  repeated-path: { paths: [/a, /a/ -> api] }
  resource-backend:
    rules: [{ host: resource.example.com, http: { paths: [{ path: /, pathType: Prefix, backend: { resource: { kind: Bucket, name: files } } }] } }]
  invalid-host: { hosts: [not a host] }
  dot-segments: { paths: [/a/../b] }
