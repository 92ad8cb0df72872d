extends: base
ingresses:
  permanent: { rendergate: { permanent-redirect: "https://new.example.com$request_uri" } }
  permanent-code: { rendergate: &permanent { permanent-redirect: "https://$host/a%20b$uri?$args", permanent-redirect-code: 308 } }
  temporal: { rendergate: { temporal-redirect: "https://status.example.com/" } }
  temporal-wins: { rendergate: &both { <<: *permanent, temporal-redirect: "http://status.example.com/", temporal-redirect-code: 307, app-root: /app } }
  nginx: { nginx: *both }
  app-root: { rendergate: { app-root: /app }, paths: [/ -> api] }
  app-root-below: { rendergate: { app-root: /app }, paths: [/app] }
  unknown-variable: { rendergate: { permanent-redirect: "https://new.example.com/$1" } }
  www: { rendergate: { from-to-www-redirect: true }, hosts: [bare.example.com, www.prefixed.example.com] }
  nginx-www: { nginx: { from-to-www-redirect: true, server-alias: nginx.example.net } }
  alias: { rendergate: { server-alias: "shop.example.net, *.shop.example.net base.example.com" } }
