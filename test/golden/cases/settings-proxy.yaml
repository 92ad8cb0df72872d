extends: base-tls
extraContext:
  bind: { http: ["127.0.0.1:80", "[::1]:80"], https: ["*:443"], options: [accept-proxy] }
  status: { bind: "127.0.0.1:1024", page: true, metrics: false }
  nbthread: 2
  nameservers: ["127.0.0.1:53", "127.0.0.2:53"]
  trustedProxies: [10.0.7.0/28, "2001:db8:7::/64"]
  keepRateLimits: false
  global: { maxconn: 1000, hard-stop-after: false }
  defaults: { timeout server: 5m, option httplog: false, option http-buffer-request: true, default-server: sni req.hdr(host) }
ingresses:
  limited: { rendergate: { rate-limit-rps: 5 } }
  inherits-sni: { paths: [/ -> https] }
