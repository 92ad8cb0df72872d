extends: base-tls
# Every part of a backend at once, which fixes their order.
extraContext: { configBackend: true }
ingresses:
  own:
    paths: ["ImplementationSpecific /shop/(.*)"]
    tls: [{ secretName: wildcard }]
    rendergate:
      load-balance: leastconn
      timeout-server: 30s
      timeout-connect: 2s
      ssl-redirect: true
      hsts: true
      auth-tls-secret: ca
      allow-source-range: 192.0.2.0/24
      deny-source-range: 192.0.2.128/25
      enable-cors: true
      cors-allow-origin: https://app.example.com
      rate-limit-rps: 10
      limit-connections: 5
      body-size-max: 1m
      auth-secret: staff
      app-root: /shop/
      permanent-redirect: https://new.example.com
      upstream-hash-by: $uri
      affinity: cookie
      rewrite-target: /$1
      x-forwarded-prefix: /shop
      path-rewrite: ^/v1/(.*) /v2/\1
      proxy-read-timeout: 120
      upstream-vhost: internal.example.com
      config-backend: |
        http-response set-header X-Frame-Options DENY
        http-request set-header X-Tenant shop
      backend-protocol: h2-tls
      proxy-ssl-secret: upstream
      proxy-ssl-verify: "on"
  own-canary: { hosts: [own.example.com], paths: ["ImplementationSpecific /shop/(.*) -> api"], rendergate: { canary: true, canary-weight: 10, canary-by-header: X-Canary } }
  nginx:
    hosts: [nginx.example.com, plain.example.org]
    tls: [{ hosts: [nginx.example.com], secretName: wildcard }]
    nginx: { whitelist-source-range: 192.0.2.0/24, enable-cors: true, limit-rpm: 60, proxy-body-size: 1m, auth-secret: staff, affinity: cookie, proxy-connect-timeout: 2, proxy-read-timeout: 120, upstream-vhost: $host }
  header-and-raw-lines: { rendergate: { cors-allow-origin: "*", body-size-max: 1k, hsts: true, config-backend: timeout queue 3s } }
  raw-lines-refused: { rendergate: { config-backend: errorfile 503 /etc/passwd } }
