# One Ingress and no Gateway, with the default settings. The other cases add to these objects.
ingresses:
  base:
services:
  web: { endpoints: [192.0.2.10] }
  api: { endpoints: [192.0.2.21, 192.0.2.20], ports: [{ name: http, port: 80 }, { name: admin, port: 81 }] }
  h2c: { endpoints: [192.0.2.30], appProtocol: kubernetes.io/h2c }
  https: { endpoints: [192.0.2.40], appProtocol: https }
  external: { type: ExternalName, externalName: origin.example.net. }
  other/web: { endpoints: [192.0.2.50] }
tlsSecrets:
  wildcard: { certificate: "*.example.com" }
secrets:
  ca: { ca.crt: <certificate ca.example.com> }
  ca-with-crl: { ca.crt: <certificate ca.example.com second>, ca.crl: <crl> }
  upstream: { ca.crt: <certificate ca.example.com>, tls.crt: <certificate client.example.com>, tls.key: <key client.example.com> }
  # The password is "example".
  staff: { auth: "admin:$5$example$1hZnQUwDdT66BvmsTC03JIhrKEzAutYDOw0l7rh467/" }
  staff-map: { ann: $5$example$1hZnQUwDdT66BvmsTC03JIhrKEzAutYDOw0l7rh467/, bob: $5$example$1hZnQUwDdT66BvmsTC03JIhrKEzAutYDOw0l7rh467/ }
objects:
  - { apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: { name: haproxy }, spec: { controller: rendergate.dev/haproxy } }
  - apiVersion: networking.k8s.io/v1
    kind: IngressClass
    metadata: { name: nginx, annotations: { rendergate.dev/compatibility: ingress-nginx } }
    spec: { controller: rendergate.dev/haproxy }
