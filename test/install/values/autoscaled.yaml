server:
  extraEnv: [{ name: TZ, value: UTC }]
  extraVolumes: [{ name: cas, configMap: { name: cas } }]
  extraVolumeMounts: [{ name: cas, mountPath: /etc/cas }]
  extraContainers: [{ name: agent, image: example.com/agent:1 }]
  podDisruptionBudget: { minAvailable: 50% }
  drainSeconds: 20
haproxy:
  extraEnv: [{ name: REGION, value: "1" }]
  extraVolumes: [{ name: logs, emptyDir: {} }]
  extraVolumeMounts: [{ name: logs, mountPath: /var/log/haproxy }]
  extraContainers: [{ name: shipper, image: example.com/shipper:1 }]
  podDisruptionBudget: { maxUnavailable: 0 }
  drainSeconds: 5
  terminationGracePeriodSeconds: 600
  hostPort: { enabled: true, ports: { https: 4443 } }
  publishNodeAddresses: false
  autoscaling:
    enabled: true
    maxReplicas: 5
    targetMemoryUtilizationPercentage: 150
    behavior: { scaleDown: { stabilizationWindowSeconds: 600 } }
