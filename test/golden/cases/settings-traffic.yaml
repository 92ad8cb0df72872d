extends: base-tls
extraContext:
  requestHeaders: { set: { X-Cluster: 100% eu }, remove: [X-Internal-*] }
  responseHeaders: { add: { Vary: Origin }, remove: [Server] }
  hsts: { enabled: true }
  tlsProfile: { name: intermediate, maxVersion: TLSv1.2 }
  compression: { enabled: true, types: [text/html] }
  errorPages: { 401: { body: Sign in }, 404: { body: "<h1>100% not found</h1>\n" } }
  proxyProtocol: { enabled: true, networks: [10.0.7.0/28] }
ingresses:
  web: { rendergate: { hsts: "false", auth-url: "https://auth.example.com/check" } }
