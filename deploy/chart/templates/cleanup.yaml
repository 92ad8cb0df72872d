{{- include "rendergate.init" . -}}
{{- /*
Removes the objects that the server and cert-manager create at run time. Helm deletes the object of a hook's name before
and after the hook, so no Job is needed and uninstalling works even if the image cannot be pulled.
Without a cluster they are left out, because kubectl would apply them as ordinary objects and compete with the server.
*/}}
{{- if include "rendergate.hasCluster" . }}
{{- $objects := dict "rendergate" "Lease" "rendergate-tls" "Secret" "rendergate-quarantine" "Secret" "rendergate-stream" "Secret" "rendergate-applied" "ConfigMap" "adopted-hosts" "ConfigMap" }}
{{- if include "rendergate.generatesCertificate" . }}{{ $_ := set $objects "rendergate-default-tls" "Secret" }}{{ end }}
{{- if .Values.certManager.enabled }}
{{- $_ := set $objects "rendergate-webhook-tls" "Secret" }}
{{- if not .Values.certManager.issuerRef }}{{ $_ = set $objects "rendergate-ca" "Secret" }}{{ end }}
{{- end }}
{{- range $name, $kind := $objects }}
---
apiVersion: {{ eq $kind "Lease" | ternary "coordination.k8s.io/v1" "v1" }}
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  {{- if has $name (list "rendergate-tls" "rendergate-default-tls") }}
  # Lets the server fill the Secret if a tool applies hooks as ordinary objects.
  labels:
    rendergate.dev/certificate: issued
  {{- end }}
  annotations:
    helm.sh/hook: post-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- if eq $name "rendergate-default-tls" }}
type: kubernetes.io/tls
data: { tls.crt: "", tls.key: "" }
{{- end }}
{{- end }}
{{- end }}
