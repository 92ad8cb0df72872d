extends: base
ingresses:
  weight: { paths: [/, /second, /third] }
  weight-canary: { hosts: [weight.example.com], paths: [/ -> api, /second -> api, /third -> h2c], rendergate: { canary: true, canary-weight: 10 } }
  header: { rendergate: { load-balance: source } }
  header-canary: { hosts: [header.example.com], paths: [/ -> api], rendergate: { canary: true, canary-by-header: X-Canary, canary-by-cookie: canary } }
  value:
  value-canary: { hosts: [value.example.com], paths: [/ -> external], rendergate: { canary: true, canary-by-header: X-Canary, canary-by-header-value: beta.1, canary-weight: 5, canary-weight-total: 1000 } }
  pattern:
  pattern-canary: { hosts: [pattern.example.com], paths: [/ -> https], rendergate: { canary: true, canary-by-header: X-Canary, canary-by-header-pattern: "^beta-[0-9]+$" } }
  nginx: { nginx: { rewrite-target: /$1 }, paths: ["ImplementationSpecific /app/(.*)"] }
  nginx-canary:
    hosts: [nginx.example.com]
    paths: ["ImplementationSpecific /app/(.*) -> api"]
    nginx: { canary: true, canary-by-header: X-Canary, canary-by-header-value: beta, canary-by-header-pattern: ^b, canary-by-cookie: canary, canary-weight: 1, canary-weight-total: 4 }
  alone: { rendergate: { canary: true, canary-weight: 10 } }
  other/foreign-canary: { hosts: [base.example.com], rendergate: { canary: true, canary-weight: 10 } }
  too-heavy: { hosts: [base.example.com], rendergate: { canary: true, canary-weight: 101 } }
  not-a-canary: { rendergate: { canary: false, canary-weight: 10 } }
