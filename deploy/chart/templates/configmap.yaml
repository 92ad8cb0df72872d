{{- include "rendergate.init" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-config" "component" "server") | nindent 2 }}
  annotations:
    rendergate.dev/image: {{ include "rendergate.image" . | quote }}
data:
  {{- $spec := include "rendergate.overrides" . | fromJson }}
  {{- $document := dict "apiVersion" "rendergate.dev/v1alpha1" "kind" "RenderConfig" "metadata" (dict "name" "haproxy") "spec" $spec }}
  rendergate.yaml: |
    {{- toYaml $document | nindent 4 }}
