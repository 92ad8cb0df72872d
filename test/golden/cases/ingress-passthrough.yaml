extends: base
extraContext: { bind: { options: [accept-proxy, ssl-min-ver, TLSv1.3] }, defaults: { timeout tunnel: 2h } }
tlsSecrets:
  site: { certificate: terminated.example.com }
ingresses:
  terminated: { tls: [{ secretName: site }] }
  own: { rendergate: { ssl-passthrough: true, allow-source-range: 10.0.0.0/8, deny-source-range: 10.1.0.0/16 } }
  nginx: { nginx: { ssl-passthrough: true, backend-protocol: HTTPS }, hosts: [a.example.com, "*.b.example.com"] }
  hidden: { hosts: [a.example.com], paths: [/docs] }
  no-root: { rendergate: { ssl-passthrough: true }, paths: [/api] }
  "off": { nginx: { ssl-passthrough: false } }
