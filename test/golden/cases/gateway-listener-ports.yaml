extends: base-gateway
extraContext:
  publishedAddresses: [{ ip: 203.0.113.7 }, { hostname: lb.example.com }]
  bind: { options: [accept-proxy] }
  global: { tune.bufsize: 65536 }
  gateway: { useListenerPorts: true, bindAddresses: [0.0.0.0, "::"] }
gateways:
  port-taken:
  port-of-ingresses: { listeners: [{ name: http, port: 8080, protocol: HTTP }] }
