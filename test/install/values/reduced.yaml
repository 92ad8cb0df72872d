image: { digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef" }
fullnameOverride: inner
renderConfig: live
ingressClass: { create: false }
networkPolicy: { enabled: false }
service: { type: ClusterIP }
certManager: { issuerRef: { kind: ClusterIssuer, name: internal } }
server:
  nodeSelector:
  resources: { limits: null }
haproxy: { image: "example.com/haproxy:3.0", followerResources: null }
