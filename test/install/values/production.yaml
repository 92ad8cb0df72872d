image: { repository: "example.com:5000/rendergate", tag: 2026-01-31, pullPolicy: Always }
imagePullSecrets:
  - name: login
ingressClass:
  name: public
  default: yes
  compatibility: ingress-nginx
admission:
  mode: warn
  dependencyFailurePolicy: Fail
  timeoutSeconds: 20
server:
  replicas: 3
  resources:
    limits: { memory: 4Gi, cpu: 2 }
  checkerResources:
    limits: { memory: 3Gi }
  podAnnotations: { example.com/window: 12:30 }
  podLabels: { team: edge, app.kubernetes.io/name: other }
  priorityClassName: system-cluster-critical
  nodeSelector: &pool
    pool: edge
  topologySpreadConstraints:
    - { maxSkew: 2, topologyKey: rack, whenUnsatisfiable: DoNotSchedule }
haproxy:
  replicas: 5
  nbthread: 2
  followerEnv: [{ name: OTEL_EXPORTER_OTLP_CERTIFICATE, value: /etc/collector/ca.crt }]
  followerVolumeMounts: [{ name: collector, mountPath: /etc/collector }]
  extraVolumes: [{ name: collector, configMap: { name: collector-ca } }]
  reloadIntervalSeconds: 0.5
  startupTimeoutSeconds: 601
  nodeSelector:
    <<: *pool
  tolerations:
    - { key: edge, operator: Exists }
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions: [{ key: public, operator: Exists }]
service:
  annotations:
    example.com/internal: "false"
  externalTrafficPolicy: Cluster
  loadBalancerClass: example.com/balancer
  loadBalancerSourceRanges: [192.0.2.0/24]
  nodePorts: { https: 30443 }
networkPolicy:
  apiServerPorts: [7443]
  extraEgress:
    - ports: [{ port: 3128 }]
acceptLoss: sha256-0123456789abcdef
