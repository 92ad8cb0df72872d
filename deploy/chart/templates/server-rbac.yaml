{{- include "rendergate.init" . -}}
{{- $fullname := include "rendergate.fullname" . }}
{{- $own := .Release.Namespace }}
{{- $published := include "rendergate.publishedNamespace" . }}
{{- $hasReports := .Values.routeReports.enabled }}
{{- $rules := include "rendergate.configRules" . | fromJson -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate") | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $fullname }}
  labels:
    {{- include "rendergate.labels" . | nindent 4 }}
rules:
  {{- if not .Values.watchNamespaces }}
  {{- $.Install.rules.writeEvents | nindent 2 }}
  {{- if $hasReports }}{{ $.Install.rules.writeReports | nindent 2 }}{{ end }}
  {{- end }}
  {{- if $hasReports }}{{ $.Install.rules.reportOwner | replace "FULLNAME:view-routes" (printf "%s:view-routes" $fullname | quote) | nindent 2 }}{{ end }}
  # No create: a webhook that an administrator deleted stays deleted.
  {{- $.Install.rules.webhook | replace "FULLNAME" (quote $fullname) | nindent 2 }}
  {{- with get $rules "*" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ quote $fullname }}
  labels:
    {{- include "rendergate.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $fullname }} }
subjects:
  - { kind: ServiceAccount, name: rendergate, namespace: {{ quote $own }} }
{{- include "rendergate.preSyncSubject" . }}
{{- range $namespace := omit $rules "*" | keys | concat (list $own $published) | uniq | sortAlpha }}
{{- $name := has $namespace (list $own $published) | ternary "rendergate" $fullname }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" $name "namespace" $namespace) | nindent 2 }}
rules:
  {{- if eq $namespace $own }}
  {{- $.Install.rules.ownNamespace | nindent 2 }}
  {{- if $hasReports }}{{ $.Install.rules.watchDenials | nindent 2 }}{{ end }}
  {{- if ((include "rendergate.spec" $ | fromJson).apply).kinds }}
  {{- $.Install.rules.recordApplied | nindent 2 }}
  {{- end }}
  {{- else if eq $namespace $published }}
  {{- $.Install.rules.publishSecrets | nindent 2 }}
  {{- end }}
  {{- if and $.Values.watchNamespaces (ne $namespace $published) }}
  {{- $.Install.rules.writeEvents | nindent 2 }}
  {{- end }}
  {{- if and $.Values.watchNamespaces $hasReports }}{{ $.Install.rules.writeReports | nindent 2 }}{{ end }}
  {{- with get $rules $namespace }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
---
{{ include "rendergate.roleBinding" (dict "root" $ "name" $name "namespace" $namespace "account" "rendergate") }}
{{- include "rendergate.preSyncSubject" $ }}
{{- end }}
