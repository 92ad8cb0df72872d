{{- $published := include "rendergate.publishedNamespace" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-haproxy") | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-haproxy" "namespace" $published) | nindent 2 }}
rules:
  - { apiGroups: [""], resources: [secrets], verbs: [get, list, watch] }
---
{{ include "rendergate.roleBinding" (dict "root" $ "name" "rendergate-haproxy" "namespace" $published "account" "rendergate-haproxy") }}
