extraIngressClasses:
  internal:
    compatibility: ingress-nginx
    defaultAnnotations: { rendergate.dev/allow-source-range: 10.0.0.0/8 }
    service:
      annotations: { networking.gke.io/load-balancer-type: Internal }
      targetPorts: { https: offloaded }
  partners: { internal: false, defaultCertificate: pki/partners, sharedGateway: infra/partners }
  legacy: { create: false, service: { type: ClusterIP } }
extraContext:
  extraIngressClasses:
    partners: { controller: example.org/partners, bind: { http: ["*:9080"] } }
