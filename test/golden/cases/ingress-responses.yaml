extends: base
services:
  empty: {}
  meshed: { endpoints: [192.0.2.60], clusterIP: 192.0.2.61 }
ingresses:
  cluster-ip: { rendergate: &clusterIp { service-upstream: "true" }, paths: [/ -> meshed, /headless -> web] }
  nginx-cluster-ip: { nginx: { <<: *clusterIp, load-balance: ewma }, paths: [/ -> meshed, /app-protocol -> h2c] }
  fallback: { rendergate: &fallback { default-backend: api }, paths: [/, /empty -> empty, /missing -> missing] }
  nginx-fallback: { nginx: *fallback }
  fallback-missing: { rendergate: { default-backend: missing } }
  text: { rendergate: &text { proxy-redirect-from: http://$host/, proxy-redirect-to: https://$host/shop/, proxy-cookie-domain: localhost example.com, proxy-cookie-path: / /shop/ } }
  nginx-text: { nginx: *text }
  regex: { rendergate: { proxy-redirect-from: ~^http://(.*), proxy-redirect-to: https://$1, proxy-cookie-path: ~*^/user/(.*) /u/$1 } }
  errors: { rendergate: &errors { default-backend: api, custom-http-errors: "404,503" } }
  nginx-errors: { nginx: *errors }
  errors-without-pages: { rendergate: { custom-http-errors: "404" } }
