{{- include "rendergate.init" . -}}
{{- $spec := include "rendergate.spec" . | fromJson }}
{{- if $spec.controllerResources.gatewayOwner -}}
# Owns the Services of all Gateways. Deleting it deletes them and releases their addresses.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-gateways") | nindent 2 }}
{{- with include "rendergate.gatewayClass" . }}
---
{{ . }}
{{- end }}
{{- end }}
