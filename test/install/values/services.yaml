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
    nodePorts: { http: 30081 }
