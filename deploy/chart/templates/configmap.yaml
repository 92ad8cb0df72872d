apiVersion: v1
kind: ConfigMap
meta  annotations:
    rendergate.dev/image: {{ include "rendergate.image" . | quote }}
data:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-config" "component" "server") | nindent 2 }}
data:
  {{- $spec := include "rendergate.overrides" . | fromJson }}
  {{- $document := dict "apiVersion" "rendergate.dev/v1alpha1" "kind" "RenderConfig" "metadata" (dict "name" "haproxy") "spec" $spec }}
  rendergate.yaml: |
    {{- toYaml $document | nindent 4 }}
