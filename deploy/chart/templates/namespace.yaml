{{- include "rendergate.init" . -}}
# Holds only the published configuration, so that the HAProxy Pods can read no other Secret.
{{ include "rendergate.publishedNamespaceObject" . }}
