image: { digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef" }
fullnameOverride: inner
renderConfig: live
ingressClass: { create: false }
networkPolicy:
  enabled: false
  haproxy: { enabled: true, from: [{ ipBlock: { cidr: 192.0.2.0/24 } }] }
service: { type: ClusterIP }
certManager: { issuerRef: { kind: ClusterIssuer, name: internal } }
server:
  nodeSelector:
  resources: { limits: null }
haproxy: { image: "example.com/haproxy:3.0", followerResources: null }
