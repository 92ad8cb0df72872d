watchNamespaces: [shop, edge]
gatewayClass: { create: false, name: public }
sharedGateway:
  create: true
  certificateRefs: [{ name: wildcard }, { namespace: shop, name: tls }]
  namespaceSelector: { matchLabels: { edge: public } }
  listenerSets: true
extraContext: { defaultCertificate: edge/fallback }
