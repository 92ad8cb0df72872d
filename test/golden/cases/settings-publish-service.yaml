extends: base-gateway
extraContext: { publishService: haproxy }
objects:
  - apiVersion: v1
    kind: Service
    metadata: { namespace: rendergate, name: haproxy }
    spec: { type: LoadBalancer, externalIPs: [203.0.113.8] }
    status: { loadBalancer: { ingress: [{ ip: 203.0.113.7 }, { hostname: lb.example.com }] } }
