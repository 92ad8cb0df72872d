{{- include "rendergate.init" . -}}
{{ include "rendergate.sharedGateway" . }}
