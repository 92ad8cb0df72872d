certManager: { enabled: true }
serviceMonitor: { enabled: true, interval: 1m, labels: { release: prometheus } }
prometheusRule: { enabled: true, labels: { release: prometheus } }
dashboard: { enabled: true }
service: { type: NodePort }
