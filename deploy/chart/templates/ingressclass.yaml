{{- $controller := (include "rendergate.spec" . | fromJson).extraContext.controller }}
{{- if and .Values.ingressClass.create $controller -}}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ include "rendergate.className" . | quote }}
  labels:
    {{- include "rendergate.labels" . | nindent 4 }}
  {{- if include "rendergate.isDefaultClass" . }}
  annotations:
    ingressclass.kubernetes.io/is-default-class: "true"
  {{- end }}
spec:
  controller: {{ quote $controller }}
{{- end }}
