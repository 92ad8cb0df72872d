{{- $haproxy := .Values.haproxy }}
{{- if ($haproxy.autoscaling).enabled }}
{{- $autoscaling := $haproxy.autoscaling }}
{{- $min := $autoscaling.minReplicas | default 2 | int }}
{{- $max := $autoscaling.maxReplicas | default 10 | int }}
{{- $targets := dict "cpu" (dig "targetCPUUtilizationPercentage" 80 $autoscaling) "memory" $autoscaling.targetMemoryUtilizationPercentage }}
{{- if eq (toString $haproxy.kind) "DaemonSet" }}
{{- fail "haproxy.autoscaling cannot scale a DaemonSet; turn it off, or set haproxy.kind to Deployment" }}
{{- else if gt $min $max }}
{{- fail (printf "haproxy.autoscaling.minReplicas (%d) is above maxReplicas (%d); lower it, or raise maxReplicas" $min $max) }}
{{- else if not (or $targets.cpu $targets.memory) }}
{{- fail "haproxy.autoscaling has no target; set targetCPUUtilizationPercentage or targetMemoryUtilizationPercentage" }}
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
    {{- fail (printf "haproxy.autoscaling has a %s target, which is a percentage of haproxy.resources.requests.%s; set that request" $name $name) }}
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
