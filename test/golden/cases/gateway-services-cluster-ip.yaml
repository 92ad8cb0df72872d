extends: base-gateway
extraContext:
  gateway:
    staticAddresses: [203.0.113.16/28]
    podPorts: { min: 21000, max: 21001 }
    service: { type: ClusterIP, selector: { app: haproxy }, externalTrafficPolicy: Local }
gateways:
  static: { addresses: [{ value: 203.0.113.17 }, { value: 203.0.113.18 }] }
  without-pod-port:
