{{- include "rendergate.init" . -}}
{{ include "rendergate.ingressClass" . }}
