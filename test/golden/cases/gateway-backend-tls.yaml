extends: base-gateway
services:
  api: { endpoints: [192.0.2.31] }
  spiffe: { endpoints: [192.0.2.32] }
configMaps:
  internal-ca: { ca.crt: <certificate ca.example.com> }
tlsSecrets:
  client: { certificate: client.example.com }
gateways:
  mutual:
    listeners: [{ name: http, port: 80, protocol: HTTP }]
    tls: { backend: { clientCertificateRef: { name: client } } }
routes:
  api:
    parentRefs: [{ name: edge }, { name: mutual }]
    rules:
      - backendRefs: [{ name: api, port: 80 }]
      - { matches: [{ path: { value: /spiffe } }], backendRefs: [{ name: spiffe, port: 80 }] }
objects:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: BackendTLSPolicy
    metadata: { namespace: shop, name: api }
    spec:
      targetRefs: [{ group: "", kind: Service, name: api }]
      validation: { hostname: api.example.com, caCertificateRefs: [{ group: "", kind: ConfigMap, name: internal-ca }] }
  - apiVersion: gateway.networking.k8s.io/v1
    kind: BackendTLSPolicy
    metadata: { namespace: shop, name: spiffe }
    spec:
      targetRefs: [{ group: "", kind: Service, name: spiffe }]
      validation:
        hostname: spiffe.example.com
        caCertificateRefs: [{ group: "", kind: ConfigMap, name: internal-ca }]
        subjectAltNames: [{ type: URI, uri: "spiffe://example.com/ns/shop/sa/api" }]
