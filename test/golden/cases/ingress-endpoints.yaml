extends: base
ingresses:
  probed: { rendergate: { health-check-path: "/healthz?full=1", health-check-host: shop.example.com }, paths: [/ -> api, /external -> external] }
  connects: { rendergate: { health-check-interval: 10s } }
  limited: { rendergate: { endpoint-max-connections: "100", slow-start: 30s } }
  passed-through: { rendergate: { ssl-passthrough: "true", health-check-path: /healthz } }
  host-alone: { rendergate: { health-check-host: shop.example.com } }
  invalid-path: { rendergate: { health-check-path: "/a b" } }
  invalid-interval: { rendergate: { health-check-interval: 10ms } }
