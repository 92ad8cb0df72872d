{{- include "rendergate.init" . -}}
{{- if .Values.dashboard.enabled -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-dashboard" "labels" .Values.dashboard.labels) | nindent 2 }}
data:
  rendergate.json: {{ .Files.Get "files/dashboard.json" | toJson }}
  rendergate-traffic.json: {{ .Files.Get "files/traffic-dashboard.json" | toJson }}
{{- end }}
