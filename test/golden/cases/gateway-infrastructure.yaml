extends: base-gateway
extraContext:
  publishedAddresses: [{ ip: 203.0.113.1 }]
  gateway: { service: { selector: { app: haproxy } } }
gateways:
  annotated:
    addresses: [{ value: 203.0.113.17 }]
    infrastructure:
      labels: { example.com/team: shop }
      annotations: { metallb.io/address-pool: public, metallb.io/allow-shared-ip: shop }
  dual-stack: { infrastructure: { annotations: { lbipam.cilium.io/ips: "203.0.113.18,2001:db8::18" } } }
  ingress-address: { addresses: [{ value: 203.0.113.1 }] }
  unknown-fields:
    defaultScope: All
    listeners:
      - { name: http, port: 80, protocol: HTTP }
      - { name: admin, port: 80, protocol: HTTP, hostname: admin.example.com, filters: { requests: [{ type: ExternalAuth }] } }
