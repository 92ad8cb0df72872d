{{/* The rules that the configuration needs, as JSON by namespace. The key "*" holds the cluster-wide rules. */}}
{{- define "rendergate.configRules" -}}
{{- $spec := include "rendergate.spec" . | fromJson }}
{{- $read := .Install.verbs.read }}
{{- $rules := dict }}
{{- $patched := list }}
{{- range $spec.components }}
  {{- if has "statusPatch" (.effects | default list) }}
    {{- $patched = concat $patched (empty .source | ternary (.sources | default list) (list .source)) }}
  {{- end }}
{{- end }}
{{- range $alias, $_ := $spec.watchedResources }}
  {{- $where := .namespaces | default (list "*") }}
  {{- include "rendergate.grant" (dict "rules" $rules "on" . "namespaces" $where "verbs" $read) }}
  {{- if has $alias $patched }}
    {{- include "rendergate.grant" (dict "rules" $rules "on" . "namespaces" $where "verbs" (list "patch") "suffix" "/status") }}
  {{- end }}
{{- end }}
{{- range $spec.controllerResources }}
  {{- $where := .namespaces | default (has .kind $.Shipped.clusterScopedKinds | ternary "*" $.Release.Namespace | list) }}
  {{- include "rendergate.grant" (dict "rules" $rules "on" . "namespaces" $where "verbs" $read) }}
{{- end }}
{{- range ($spec.apply).kinds }}
  {{- $where := append ($spec.apply.namespaces | default list) $.Release.Namespace }}
  {{- include "rendergate.grant" (dict "rules" $rules "on" . "namespaces" $where "verbs" $.Install.verbs.apply) }}
{{- end }}
{{- toJson $rules }}
{{- end }}

{{/* Adds a rule for the resource "on" to "rules". A watch of a single name gets access to that name only. */}}
{{- define "rendergate.grant" -}}
{{- $group := regexFind "^.*/" .on.apiVersion | trimSuffix "/" }}
{{- $rule := dict "apiGroups" (list $group) "resources" (list (print .on.resource (.suffix | default ""))) "verbs" .verbs }}
{{- with .on.fieldSelector | default "" | nospace | regexFind "(^|,)metadata\\.name==?[^,]+" }}
  {{- $_ := set $rule "resourceNames" (splitList "=" . | last | list) }}
{{- end }}
{{- range .namespaces }}
  {{- $_ := set $.rules . (append (get $.rules . | default list) $rule | uniq) }}
{{- end }}
{{- end }}

{{/* Binds a Role to a service account of the release. Takes root, name, namespace and account. */}}
{{- define "rendergate.roleBinding" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "rendergate.metadata" . | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote .name }} }
subjects:
  - { kind: ServiceAccount, name: {{ .account }}, namespace: {{ quote .root.Release.Namespace }} }
{{- end }}

{{/* Takes the root. A further subject of the servers' bindings, because the PreSync hook reads what they read. */}}
{{- define "rendergate.preSyncSubject" -}}
{{- if include "rendergate.hasPreSyncCheck" . }}
  - { kind: ServiceAccount, name: rendergate-upgrade-check, namespace: {{ quote .Release.Namespace }} }
{{- end }}
{{- end }}
