{{- $fullname := include "rendergate.fullname" . }}
{{- $own := .Release.Namespace }}
{{- $published := include "rendergate.publishedNamespace" . }}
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
  - { apiGroups: [events.k8s.io], resources: [events], verbs: [create, patch] }
  {{- end }}
  # No create: a webhook that an administrator deleted stays deleted.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [validatingwebhookconfigurations]
    resourceNames: [{{ quote $fullname }}]
    verbs: [get, list, watch, patch]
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
{{- range $namespace := omit $rules "*" | keys | concat (list $own $published) | uniq | sortAlpha }}
{{- $name := has $namespace (list $own $published) | ternary "rendergate" $fullname }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" $name "namespace" $namespace) | nindent 2 }}
rules:
  {{- if eq $namespace $own }}
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create] }
  - { apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [rendergate], verbs: [get, update, patch] }
  - { apiGroups: [""], resources: [secrets], verbs: [create] }
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [rendergate-tls, rendergate-default-tls, rendergate-quarantine]
    verbs: [get, list, watch, patch]
  - { apiGroups: [rendergate.dev], resources: [renderconfigs], verbs: [get, list, watch] }
  - { apiGroups: [rendergate.dev], resources: [renderconfigs/status], verbs: [patch] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch] }
  {{- if ((include "rendergate.spec" $ | fromJson).apply).kinds }}
  - { apiGroups: [""], resources: [configmaps], verbs: [create] }
  - { apiGroups: [""], resources: [configmaps], resourceNames: [rendergate-applied], verbs: [get, update] }
  {{- end }}
  {{- else if eq $namespace $published }}
  - { apiGroups: [""], resources: [secrets], verbs: [get, list, create, update, delete] }
  {{- end }}
  {{- if and $.Values.watchNamespaces (ne $namespace $published) }}
  - { apiGroups: [events.k8s.io], resources: [events], verbs: [create, patch] }
  {{- end }}
  {{- with get $rules $namespace }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
---
{{ include "rendergate.roleBinding" (dict "root" $ "name" $name "namespace" $namespace "account" "rendergate") }}
{{- end }}
