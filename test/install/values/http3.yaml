http3: { enabled: true }
haproxy:
  hostPort: { enabled: true }
service:
  nodePorts: { https: 30443 }
extraContext:
  http3: { maxAge: 600 }
  bind: { https: ["*:9443"] }
