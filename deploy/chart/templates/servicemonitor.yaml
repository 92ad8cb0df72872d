{{- include "rendergate.init" . -}}
{{- if .Values.serviceMonitor.enabled }}
{{- $scraped := dict "rendergate.dev/metrics" "true" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-metrics" "component" "server" "labels" $scraped) | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "rendergate.selectorLabels" "server" | nindent 4 }}
  ports:
    - { name: health, port: {{ .Values.server.ports.health }}, targetPort: health, protocol: TCP }
{{- if include "rendergate.hasProxy" . }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-haproxy-metrics" "component" "haproxy" "labels" $scraped) | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "rendergate.selectorLabels" "haproxy" | nindent 4 }}
  ports:
    - { name: status, port: {{ .Install.ports.haproxy.status }}, targetPort: status, protocol: TCP }
    - { name: follow, port: {{ .Install.ports.health }}, targetPort: follow, protocol: TCP }
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate" "labels" .Values.serviceMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- toYaml $scraped | nindent 6 }}
  endpoints:
    - { port: health, path: /metrics, interval: {{ .Values.serviceMonitor.interval }} }
    {{- if include "rendergate.hasProxy" . }}
    - port: follow
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      # Prometheus renames the application's namespace in ingress-nginx's series. Queries expect it under either name.
      metricRelabelings:
        - { action: replace, sourceLabels: [exported_namespace], regex: (.+), targetLabel: namespace }
    - port: status
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      # Leaves out HAProxy's per-server series, which grow with the number of Pods.
      params: { scope: [global, frontend, backend, sticktable] }
    {{- end }}
{{- end }}
