extends: base-gateway
extraContext:
  gateway:
    staticAddresses: [203.0.113.16/28]
    infrastructureKeys: [example.com/*]
    service:
      selector: { app: haproxy }
      labels: { tier: edge }
      annotations: { example.org/scheme: public }
      externalTrafficPolicy: Local
      ipFamilyPolicy: PreferDualStack
      loadBalancerClass: example.com/balancer
      loadBalancerSourceRanges: [192.0.2.0/24]
gateways:
  static:
    addresses: [{ type: IPAddress, value: 203.0.113.17 }]
    infrastructure: { labels: { team: shop, tier: other }, annotations: { example.com/size: large } }
  bad-addresses: { addresses: [{ value: 198.51.100.1 }] }
  address-type: { addresses: [{ type: Hostname, value: shop.example.com }] }
  bad-infrastructure: { infrastructure: { annotations: { example.net/size: large } } }
objects:
  - { apiVersion: v1, kind: ConfigMap, metadata: { namespace: rendergate, name: rendergate-gateways, uid: 00000000-0000-4000-8000-000000000001 } }
  - apiVersion: v1
    kind: Service
    metadata: { namespace: rendergate, name: gateway-shop-edge-3788f37ae5fba254, labels: { gateway.rendergate.dev/namespace: shop } }
    spec: { type: LoadBalancer, ports: [{ name: port-80, port: 80, targetPort: 20080 }] }
    status: { loadBalancer: { ingress: [{ ip: 203.0.113.7 }, { hostname: edge.example.net }] } }
