# Defaults of both `helm install` and `rendergate manifests --values FILE`. See docs/reference/chart-values.md.

# No public registry has the image. Build it from deploy/Dockerfile and push it to your own.
image:
  repository: rendergate
  # Default: the version of rendergate.
  tag: ""
  # sha256:... Takes precedence over the tag.
  digest: ""
  # Always, IfNotPresent or Never. Default: chosen by Kubernetes.
  pullPolicy: ""
imagePullSecrets: [] # [{ name: registry-login }]

# Name of the cluster-scoped objects. It also determines the controller name.
# Default: "rendergate" in the namespace rendergate, otherwise "rendergate-NAMESPACE".
fullnameOverride: ""

# Stops `rendergate manifests` from creating, labelling and deleting the namespace. The chart never does.
existingNamespace: false

# Labels of the installed objects and Pods, except the IngressClass, the GatewayClass and the CRD.
commonLabels: {}

# Of the server and the follower: debug, info, warn or error.
logLevel: info

# Limits the watches, the webhook and RBAC to these namespaces, which must exist. Default: all.
watchNamespaces: [] # [shop, blog]

ingressClass:
  create: true
  # Default: the name of the cluster-scoped objects.
  name: ""
  # Whether to serve Ingresses that name no class: true, false or auto.
  # auto is true if `helm install` finds no other IngressClass. Upgrades keep that choice.
  # It is false for `helm template` and `rendergate manifests`, which do not read the cluster.
  default: auto
  # ingress-nginx makes the class follow the annotations and defaults of ingress-nginx. See docs/reference/ingress-nginx.md.
  # It also generates a default certificate, so set it even if you create the class yourself.
  compatibility: ""

gatewayAPI:
  # Serves Gateways and their routes once the cluster has their CRDs. false also removes their RBAC rules and Services.
  enabled: true

gatewayClass:
  # true, false or auto. auto is true if Helm finds the GatewayClass CRD.
  # It is false for `helm template` and `rendergate manifests`, which do not read the cluster.
  create: auto
  # Default: the name of the cluster-scoped objects.
  name: ""

admission:
  # enforce denies a change that breaks the configuration. warn admits it with a warning.
  mode: enforce
  # What happens to Service and Secret writes while no replica answers: Ignore or Fail.
  dependencyFailurePolicy: Ignore
  # How long the API server waits for a review, at most 30.
  timeoutSeconds: 10

# Settings of the shipped templates, merged into their defaults.
# A Gateway can request any address, and add labels and annotations to its Service. To limit that, set
# gateway.staticAddresses and gateway.infrastructureKeys to a list, or to none. An empty list is no limit.
extraContext: {} # { defaults: { timeout server: 5m } }

# Other RenderConfig fields, merged into the shipped configuration: components, outputs, modules, snippets,
# watchedResources and so on. Templates must be inline. RBAC rules follow the result.
config: {}

# Name of a RenderConfig object that the server follows instead of the ConfigMap.
renderConfig: ""

# The Pods that answer admission reviews and render the configuration.
server:
  replicas: 2
  # The render thread uses up to half of the memory limit as its heap.
  resources:
    requests: { cpu: 250m, memory: 512Mi }
    limits: { memory: 2Gi }
  # The sidecar that runs `haproxy -c`. Its default memory limit is computed from config.check.
  checkerResources:
    requests: { cpu: 100m, memory: 128Mi }
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  # Default: prefer different nodes.
  affinity: {}
  # Default: prefer different zones.
  topologySpreadConstraints: []
  # Variables and mounts are added to the container "rendergate".
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  # Add minAvailable or maxUnavailable, as a number or a percentage. Default: maxUnavailable is 1.
  podDisruptionBudget:
    enabled: true
  # How long a terminating Pod still accepts reviews.
  drainSeconds: 10
  # When a terminating Pod is killed. It must be above drainSeconds. 0 is drainSeconds + 40.
  terminationGracePeriodSeconds: 0

# The Pods that carry traffic.
haproxy:
  # Deployment or DaemonSet. See docs/guides/bare-metal.md for this and the next three values.
  kind: Deployment
  # Opens all of the Pod's ports on the node, including 8404 and 8081, which have no authentication.
  hostNetwork: false
  # Forwards only these ports of the node to HAProxy.
  hostPort:
    enabled: false
    ports: { http: 80, https: 443 }
  # Writes the addresses of the nodes with ready Pods to the Ingress status, instead of the Service's.
  # true, false or auto. auto is true with hostNetwork or hostPort.
  publishNodeAddresses: auto
  # Ignored with a DaemonSet or autoscaling.
  replicas: 2
  # A HorizontalPodAutoscaler. Read docs/guides/sizing.md#autoscaling before you turn it on in a running install.
  autoscaling:
    enabled: false
    minReplicas: 2
    maxReplicas: 10
    # Percentages of the requests in haproxy.resources. 0 is no target.
    targetCPUUtilizationPercentage: 80
    targetMemoryUtilizationPercentage: 0
    behavior: {} # { scaleDown: { stabilizationWindowSeconds: 600 } }
  # Full reference of another HAProxy image. Default: the rendergate image, so that one build checks and serves.
  image: ""
  # Threads per worker. 0 keeps the default of the shipped configuration, which is at most 4.
  nbthread: 0
  # Minimum time between reloads. Endpoint changes need no reload and do not wait for it.
  reloadIntervalSeconds: 3
  # How long HAProxy may take to load its configuration when its container starts.
  startupTimeoutSeconds: 1800
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 2Gi }
  # The sidecar that fetches the configuration and reloads HAProxy.
  followerResources:
    requests: { cpu: 20m, memory: 128Mi }
    limits: { memory: 1Gi }
  podAnnotations: {}
  podLabels: {}
  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []
  # Variables and mounts are added to the container "haproxy".
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  # Add minAvailable or maxUnavailable, as a number or a percentage. Default: maxUnavailable is 1.
  podDisruptionBudget:
    enabled: true
  # How long a terminating Pod still accepts connections, so that load balancers can remove it first.
  drainSeconds: 40
  # When a terminating Pod is killed. It must be above drainSeconds. 0 is drainSeconds + 50.
  terminationGracePeriodSeconds: 0

# The Service in front of HAProxy. Its address is written to the status of each Ingress.
# The Service of each Gateway gets the same settings, except nodePorts, loadBalancerIP and internal.
# extraContext.gateway.service overrides them.
service:
  type: LoadBalancer
  labels: {}
  annotations: {}
  # Local preserves client addresses, which allow lists and rate limits need.
  externalTrafficPolicy: Local
  # SingleStack, PreferDualStack or RequireDualStack. HAProxy listens on IPv6 if the Service gets that family.
  ipFamilyPolicy: ""
  ipFamilies: [] # [IPv4, IPv6]
  loadBalancerClass: ""
  loadBalancerIP: ""
  loadBalancerSourceRanges: []
  nodePorts: {} # { http: 30080, https: 30443 }
  # A second Service with the same routes. It inherits none of the values above.
  # A LoadBalancer needs the annotations, class or address that make it internal.
  internal:
    enabled: false
    type: LoadBalancer
    labels: {}
    annotations: {}
    externalTrafficPolicy: Local
    ipFamilyPolicy: ""
    ipFamilies: []
    loadBalancerClass: ""
    loadBalancerIP: ""
    loadBalancerSourceRanges: []
    nodePorts: {}

# Further ports of those Services, each forwarded to a Service. See docs/guides/tcp-services.md.
tcp: {} # { "5432": db/postgres:5432, "22": git/ssh:ssh }

# Lets cert-manager issue the webhook certificate. By default the server issues and rotates it.
certManager:
  enabled: false
  # An issuer that fills in ca.crt. Default: a CA created for this install.
  issuerRef: {} # { kind: ClusterIssuer, name: internal-ca }

# Restricts the traffic of the server Pods.
networkPolicy:
  enabled: true
  # Must include the port shown by `kubectl get endpointslice kubernetes -n default`.
  apiServerPorts: [443, 6443, 8443, 16443]
  extraEgress: []

# The next two need the CRDs of the Prometheus Operator.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 30s
prometheusRule:
  enabled: false
  labels: {}

# A ConfigMap for the dashboard sidecar of Grafana.
dashboard:
  enabled: false
  labels: { grafana_dashboard: "1" }
