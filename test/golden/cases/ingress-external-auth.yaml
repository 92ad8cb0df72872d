extends: base
ingresses:
  oauth2-proxy:
    nginx:
      auth-url: https://$host/oauth2/auth?allowed_groups=a%2Fb
      auth-signin: https://$host/oauth2/start?rd=$escaped_request_uri
      auth-snippet: proxy_set_header X-Forwarded-Uri $request_uri;
      auth-response-headers: X-Auth-Request-User, Authorization
      auth-method: HEAD
      auth-signin-redirect-param: rd
      auth-request-redirect: /welcome
      auth-always-set-cookie: "false"
  authelia:
    rendergate:
      auth-url: http://authelia.auth.svc:9091/api/authz/auth-request
      auth-method: POST
      auth-signin: https://auth.example.com?rm=$request_method
      auth-signin-redirect-param: next
      auth-request-redirect: https://$best_http_host$request_uri
      auth-request-headers: Cookie
      auth-always-set-cookie: "true"
      auth-timeout: 3s
      auth-response-headers: Remote-User
      enable-global-auth: "false"
  loopback:
    rendergate: { auth-url: "http://127.0.0.1:8404/healthz" }
  no-global-url:
    nginx: { enable-global-auth: "true" }
