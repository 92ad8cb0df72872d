{{- range $component, $name := dict "server" "rendergate" "haproxy" "rendergate-haproxy" }}
{{- $values := get $.Values $component }}
{{- $budget := $values.podDisruptionBudget | default dict }}
{{- $limit := pick $budget "minAvailable" "maxUnavailable" }}
{{- $isDaemonSet := eq (toString $values.kind) "DaemonSet" }}
{{- if and (dig "enabled" true $budget) (or $limit (not $isDaemonSet)) }}
{{- if eq (len $limit) 2 }}
{{- fail (printf "%s.podDisruptionBudget has both minAvailable and maxUnavailable; remove one" $component) }}
{{- end }}
{{- /* Kubernetes computes the other forms from a scale subresource, which a DaemonSet lacks. */}}
{{- if and $isDaemonSet (dig "minAvailable" "" $limit | kindIs "string") }}
{{- fail "haproxy.podDisruptionBudget of a DaemonSet supports only a number in minAvailable; set that, or remove the limit" }}
{{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" $name "component" $component) | nindent 2 }}
spec:
  {{- $limit | default (dict "maxUnavailable" 1) | toYaml | nindent 2 }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "rendergate.selectorLabels" $component | nindent 6 }}
{{- end }}
{{- end }}
