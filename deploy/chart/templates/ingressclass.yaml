{{- include "rendergate.init" . -}}
{{- $controller := (include "rendergate.spec" . | fromJson).extraContext.controller }}
{{- if and .Values.ingressClass.create $controller -}}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ include "rendergate.className" . | quote }}
  labels:
    {{- include "rendergate.fixedLabels" . | nindent 4 }}
  {{- $isDefault := include "rendergate.isDefaultClass" . }}
  {{- if or $isDefault .Values.ingressClass.compatibility }}
  annotations:
    {{- if $isDefault }}
    ingressclass.kubernetes.io/is-default-class: "true"
    {{- end }}
    {{- with .Values.ingressClass.compatibility }}
    rendergate.dev/compatibility: {{ quote . }}
    {{- end }}
  {{- end }}
spec:
  controller: {{ quote $controller }}
{{- end }}
