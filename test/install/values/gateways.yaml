gatewayClass: { create: true, name: public }
service:
  annotations: { example.com/address: 192.0.2.1, example.com/scheme: internal }
extraContext:
  gateway:
    service:
      annotations: { example.com/address: null }
config:
  watchedResources:
    ingresses: { namespaces: [shop] }
    namespaces: { apiVersion: v1, kind: Namespace, resource: namespaces }
