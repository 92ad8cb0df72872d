watchNamespaces: [shop, "123", shop]
ingressClass: { compatibility: ingress-nginx }
config:
  watchedResources:
    pods: { apiVersion: v1, kind: Pod, resource: pods }
    nodes: { apiVersion: v1, kind: Node, resource: nodes }
    issuers: { apiVersion: cert-manager.io/v1, kind: ClusterIssuer, resource: clusterissuers, namespaces: null }
