extends: base
ingresses:
  default: { rendergate: { affinity: cookie }, paths: [/, /shop/cart, /shop, /api -> api] }
  all:
    paths: [/shop]
    rendergate: &all
      affinity: cookie
      affinity-mode: persistent
      session-cookie-name: my.route
      session-cookie-path: /app
      session-cookie-domain: example.com
      session-cookie-max-age: 3600
      session-cookie-expires: 7200
      session-cookie-secure: true
      session-cookie-samesite: None
      session-cookie-conditional-samesite-none: true
      session-cookie-change-on-failure: false
  nginx-all: { nginx: *all }
  lax: { rendergate: { affinity: cookie, session-cookie-samesite: Lax, session-cookie-conditional-samesite-none: true, session-cookie-change-on-failure: true } }
  none: { rendergate: { affinity: cookie, session-cookie-samesite: None, affinity-mode: balanced } }
  host-prefix: { rendergate: { affinity: cookie, session-cookie-name: __Host-route }, paths: [/shop] }
  without-affinity: { rendergate: { session-cookie-name: route } }
