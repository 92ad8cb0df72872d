commonLabels: { team: edge, tier: "1", app.kubernetes.io/name: other }
logLevel: debug
service:
  labels: { tier: public }
  loadBalancerIP: 203.0.113.7
  ipFamilyPolicy: PreferDualStack
  ipFamilies: [IPv4, IPv6]
  internal:
    enabled: true
    annotations: { networking.gke.io/load-balancer-type: Internal }
    nodePorts: { http: 30081, tcp: { "22": 30022 } }
tcp: { "5432": "db/postgres:5432", "22": "git/ssh:ssh::PROXY", "8080": "shop/admin:80", "11211": "db/cache:11211" }
