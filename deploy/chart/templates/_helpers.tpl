{{/* Name of the cluster-scoped objects. Namespaced objects have fixed names: one install per namespace. */}}
{{- define "rendergate.fullname" -}}
{{- $derived := eq .Release.Namespace "rendergate" | ternary "rendergate" (printf "rendergate-%s" .Release.Namespace) -}}
{{- .Values.fullnameOverride | default $derived -}}
{{- end }}

{{- define "rendergate.className" -}}
{{- .Values.ingressClass.name | default (include "rendergate.fullname" .) -}}
{{- end }}

{{- define "rendergate.publishedNamespace" -}}
{{- if gt (len .Release.Namespace) 53 }}
{{- fail "the namespace name may have at most 53 characters, because NAMESPACE-published is created too" }}
{{- end }}
{{- .Release.Namespace }}-published
{{- end }}

{{/* No version label and no commonLabels: an upgrade during an outage must not need to write a class, which is reviewed. */}}
{{- define "rendergate.fixedLabels" -}}
app.kubernetes.io/name: rendergate
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "rendergate.labels" -}}
{{- merge (include "rendergate.fixedLabels" . | fromYaml) (.Values.commonLabels | default dict) | toYaml }}
{{- end }}

{{/* Takes the component. The selector of a Deployment is immutable, so these must never change. */}}
{{- define "rendergate.selectorLabels" -}}
app.kubernetes.io/name: rendergate
app.kubernetes.io/component: {{ . }}
{{- end }}

{{/* Takes root and name, and optionally namespace, component and labels. */}}
{{- define "rendergate.metadata" -}}
{{- $labels := include "rendergate.fixedLabels" .root | fromYaml }}
{{- with .component }}{{ $_ := set $labels "app.kubernetes.io/component" . }}{{ end -}}
name: {{ .name | quote }}
namespace: {{ .namespace | default .root.Release.Namespace | quote }}
labels:
  {{- merge $labels (.labels | default dict) (.root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- end }}

{{- define "rendergate.image" -}}
{{- with .Values.image }}
{{- .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end }}
{{- end }}

{{/* "true" or empty. Without a cluster, lookup does not find kube-system either. */}}
{{- define "rendergate.isDefaultClass" -}}
{{- $wanted := toString .Values.ingressClass.default }}
{{- if eq $wanted "true" }}true
{{- else if and (eq $wanted "auto") (lookup "v1" "Namespace" "" "kube-system") }}
  {{- $own := lookup "networking.k8s.io/v1" "IngressClass" "" (include "rendergate.className" .) }}
  {{- if $own }}
    {{- if eq (dig "metadata" "annotations" "ingressclass.kubernetes.io/is-default-class" "" $own) "true" }}true{{ end }}
  {{- else if not (lookup "networking.k8s.io/v1" "IngressClass" "" "").items }}true
  {{- end }}
{{- end }}
{{- end }}

{{/* The name of the GatewayClass to create, or empty. */}}
{{- define "rendergate.gatewayClassName" -}}
{{- $class := .Values.gatewayClass | default dict }}
{{- $wanted := dig "create" "auto" $class | toString }}
{{- if or (eq $wanted "true") (and (eq $wanted "auto") (.Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/GatewayClass")) }}
  {{- $class.name | default (include "rendergate.fullname" .) }}
{{- end }}
{{- end }}

{{/* The arguments that set the log level, as list items. */}}
{{- define "rendergate.logArguments" -}}
{{- if ne (.Values.logLevel | default "info") "info" }}{{ list "--log-level" .Values.logLevel | toYaml }}{{ end }}
{{- end }}

{{/* The entries of the value tcp, as a JSON list. It follows src/install/tcp-ports.ts. */}}
{{- define "rendergate.tcpPorts" -}}
{{- $ports := list }}
{{- $used := list 8081 }}
{{- range $key, $target := .Values.tcp }}
  {{- $port := atoi $key }}
  {{- $isMoved := and (not $.Values.haproxy.hostNetwork) (or (lt $port 1024) (has $port (list 8080 8081 8404 8443))) }}
  {{- $podPort := $isMoved | ternary (add $port 10000 | int) $port }}
  {{- if or (has $port (list 80 443)) (gt $port 65535) (has $podPort $used) }}
    {{- fail (printf "tcp.%s needs a port that is already in use or above 65535; choose another" $key) }}
  {{- end }}
  {{- $used = append $used $podPort }}
  {{- $namespace := splitList "/" $target | first }}
  {{- if and $.Values.watchNamespaces (not (has $namespace $.Values.watchNamespaces)) }}
    {{- fail (printf "tcp.%s is in the namespace %s, which is not watched: add it to watchNamespaces" $key $namespace) }}
  {{- end }}
  {{- $ports = append $ports (dict "port" $key "podPort" (toString $podPort) "target" $target) }}
{{- end }}
{{- toJson $ports }}
{{- end }}
