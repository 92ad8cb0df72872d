{{- include "rendergate.init" . -}}
{{- if .Values.certManager.enabled }}
{{- if not .Values.certManager.issuerRef }}
# A long-lived CA, so that renewing the serving certificate does not change what the API server trusts.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-selfsigned") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-ca") | nindent 2 }}
spec:
  isCA: true
  commonName: rendergate-ca
  secretName: rendergate-ca
  duration: 87600h0m0s
  privateKey: { rotationPolicy: Never }
  issuerRef: { name: rendergate-selfsigned }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-ca") | nindent 2 }}
spec:
  ca: { secretName: rendergate-ca }
{{- end }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate") | nindent 2 }}
spec:
  secretName: rendergate-webhook-tls
  dnsNames:
    - rendergate.{{ .Release.Namespace }}.svc
  issuerRef:
    {{- .Values.certManager.issuerRef | default (dict "name" "rendergate-ca") | toYaml | nindent 4 }}
{{- end }}
