extends: base
ingresses:
  defaults: { rendergate: { enable-cors: true } }
  all:
    rendergate: &all
      enable-cors: true
      cors-allow-origin: https://app.example.com, https://*.example.net:8443
      cors-allow-methods: GET, POST
      cors-allow-headers: Content-Type, X-Api-Key
      cors-expose-headers: X-Request-Id
      cors-allow-credentials: false
      cors-max-age: 600
  nginx-all: { nginx: *all }
  any-among-others: { rendergate: { enable-cors: true, cors-allow-origin: "https://app.example.com, *" } }
  header-only: { rendergate: { cors-allow-origin: "https://app.example.com/100%" } }
  nginx-not-enabled: { nginx: { cors-allow-origin: "https://app.example.com" } }
  disabled: { rendergate: { enable-cors: false, cors-max-age: 5 } }
  invalid-origin: { rendergate: { enable-cors: true, cors-allow-origin: app.example.com/path } }
  nginx-invalid-origin: { nginx: { enable-cors: true, cors-allow-origin: app.example.com/path } }
