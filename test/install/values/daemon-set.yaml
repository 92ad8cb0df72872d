server:
  podDisruptionBudget: { enabled: false }
haproxy:
  kind: DaemonSet
  hostNetwork: true
extraContext:
  bind: { http: ["*:80"], https: ["*:443"] }
watchNamespaces: [shop]
tcp: { "22": "shop/ssh:22" }
