{{- range $component, $name := dict "server" "rendergate" "haproxy" "rendergate-haproxy" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" $name "component" $component) | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "rendergate.selectorLabels" $component | nindent 6 }}
{{- end }}
