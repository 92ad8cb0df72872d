# Chart values for a local cluster, which has no registry and no load balancer (docs/getting-started/first-ingress.md).
image:
  pullPolicy: Never
service:
  type: NodePort
  nodePorts: { http: 30080, https: 30443 }
  # The node that has the forwarded ports need not run a proxy.
  externalTrafficPolicy: Cluster
extraContext:
  publishedAddresses: [{ ip: 127.0.0.1 }]
# Small enough for a virtual machine with 2 CPUs.
server:
  resources: { requests: { cpu: 50m, memory: 256Mi } }
  checkerResources: { requests: { cpu: 20m } }
haproxy:
  resources: { requests: { cpu: 50m, memory: 128Mi } }
