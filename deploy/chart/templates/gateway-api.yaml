{{- include "rendergate.init" . -}}
{{- $spec := include "rendergate.spec" . | fromJson }}
{{- if $spec.controllerResources.gatewayOwner -}}
# Owns the Services of all Gateways. Deleting it deletes them and releases their addresses.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-gateways") | nindent 2 }}
{{- with and $spec.extraContext.controller (include "rendergate.gatewayClassName" .) }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ quote . }}
  labels:
    {{- include "rendergate.fixedLabels" $ | nindent 4 }}
spec:
  controllerName: {{ quote $spec.extraContext.controller }}
{{- end }}
{{- end }}
