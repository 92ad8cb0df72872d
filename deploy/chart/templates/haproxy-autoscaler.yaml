{{- include "rendergate.init" . -}}
{{- $haproxy := .Values.haproxy }}
{{- if $haproxy.autoscaling.enabled }}
{{- $autoscaling := $haproxy.autoscaling }}
{{- $min := int $autoscaling.minReplicas }}
{{- $max := int $autoscaling.maxReplicas }}
{{- $targets := dict "cpu" $autoscaling.targetCPUUtilizationPercentage "memory" $autoscaling.targetMemoryUtilizationPercentage }}
{{- if eq $haproxy.kind "DaemonSet" }}
{{- fail .Install.refusals.autoscaledDaemonSet }}
{{- else if gt $min $max }}
{{- fail (printf .Install.refusals.minAboveMaxReplicas $min $max) }}
{{- else if not (or $targets.cpu $targets.memory) }}
{{- fail .Install.refusals.noAutoscalingTarget }}
{{- end -}}
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  {{- include "rendergate.metadata" (dict "root" . "name" "rendergate-haproxy" "component" "haproxy") | nindent 2 }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: rendergate-haproxy }
  minReplicas: {{ $min }}
  maxReplicas: {{ $max }}
  metrics:
    {{- range $name, $percentage := $targets }}
    {{- if $percentage }}
    {{- if not (or (dig "resources" "requests" $name "" $haproxy) (dig "resources" "limits" $name "" $haproxy)) }}
    {{- fail (printf $.Install.refusals.targetWithoutRequest $name) }}
    {{- end }}
    - type: ContainerResource
      containerResource:
        name: {{ $name }}
        container: haproxy
        target: { type: Utilization, averageUtilization: {{ int $percentage }} }
    {{- end }}
    {{- end }}
  {{- with $autoscaling.behavior }}
  behavior:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
