{{- include "rendergate.init" . -}}
{{- $spec := include "rendergate.spec" . | fromJson }}
{{- if $spec.controllerResources.hostDelegates -}}
# If this is created again, as after a rollback to 0.7.0, the hosts that are shared by then are adopted.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $labels := dict "hosts.rendergate.dev/delegate" "install" }}
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-hosts" "labels" $labels) | nindent 2 }}
{{- end }}
