extends: base-gateway
services:
  default/kubernetes: { ipFamilies: [IPv6] }
ingresses:
  external: { paths: [/ -> external], tls: [{ secretName: wildcard }] }
