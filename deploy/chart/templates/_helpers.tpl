{{/* Every template starts with this. It loads the generated files as .Install and .Shipped, and fills in absent values:
null removes a default, and `helm upgrade --reuse-values` passes none for a value that the old chart lacked. */}}
{{- define "rendergate.init" -}}
{{- if not .Install }}
  {{- $_ := set . "Install" (.Files.Get "files/install.yaml" | fromYaml) }}
  {{- $_ = set . "Shipped" (.Files.Get "files/shipped.yaml" | fromYaml) }}
  {{- include "rendergate.fillAbsent" (list .Values .Install.fallbacks) }}
  {{- range $name, $class := .Values.extraIngressClasses }}
    {{- if or (kindIs "invalid" $class) $.Values.ownConfig }}{{ $_ := unset $.Values.extraIngressClasses $name }}
    {{- else }}{{ include "rendergate.fillAbsent" (list $class (deepCopy $.Install.extraClasses.fallbacks)) }}
    {{- end }}
  {{- end }}
  {{- if not (include "rendergate.hasProxy" .) }}{{ include "rendergate.overlay" (list .Values .Install.withoutProxy) }}{{ end }}
{{- end }}
{{- end }}

{{/* "true", or empty for an install of the webhook alone. It follows src/install/proxy.ts. */}}
{{- define "rendergate.hasProxy" -}}
{{- if not .Values.ownConfig }}true{{ end }}
{{- end }}

{{/* Takes a target and its defaults, and changes the target. Unlike `merge`, it keeps false and 0. */}}
{{- define "rendergate.fillAbsent" -}}
{{- $target := first . }}
{{- range $key, $value := last . }}
  {{- if not (hasKey $target $key) }}{{ $_ := set $target $key $value }}
  {{- else if kindIs "map" $value }}{{ include "rendergate.fillAbsent" (list (get $target $key) $value) }}
  {{- end }}
{{- end }}
{{- end }}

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
{{- merge (include "rendergate.fixedLabels" . | fromYaml) .Values.commonLabels | toYaml }}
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
  {{- merge $labels (.labels | default dict) .root.Values.commonLabels | toYaml | nindent 2 }}
{{- end }}

{{- define "rendergate.image" -}}
{{- with .Values.image }}
{{- .repository }}{{ if .digest }}@{{ .digest }}{{ else }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end }}
{{- end }}

{{/* "true" if Helm can read the cluster, and empty for `helm template` and Argo CD. Helm stores releases in Secrets, so
every installer may list them. A list is returned even if it is empty, or if the namespace does not exist yet. */}}
{{- define "rendergate.hasCluster" -}}
{{- if lookup "v1" "Secret" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{/* "true", or empty for the default image, which no registry has. */}}
{{- define "rendergate.hasImage" -}}
{{- with .Values.image }}{{ if or (ne .repository "rendergate") .tag .digest }}true{{ end }}{{ end }}
{{- end }}

{{/* "true" if the upgrade check is a hook of Argo CD unless it is turned off, or empty. */}}
{{- define "rendergate.hasPreSyncCheck" -}}
{{- if and .Values.preSyncCheck (not (include "rendergate.hasCluster" .)) }}true{{ end }}
{{- end }}

{{/* "true" or empty. */}}
{{- define "rendergate.isDefaultClass" -}}
{{- $wanted := toString .Values.ingressClass.default }}
{{- if eq $wanted "true" }}true
{{- else if and (eq $wanted "auto") (include "rendergate.hasCluster" .) }}
  {{- $own := lookup "networking.k8s.io/v1" "IngressClass" "" (include "rendergate.className" .) }}
  {{- if $own }}
    {{- if eq (dig "metadata" "annotations" "ingressclass.kubernetes.io/is-default-class" "" $own) "true" }}true{{ end }}
  {{- else if not (lookup "networking.k8s.io/v1" "IngressClass" "" "").items }}true
  {{- end }}
{{- end }}
{{- end }}

{{/* The name of the GatewayClass to create, or empty. */}}
{{- define "rendergate.gatewayClassName" -}}
{{- $wanted := toString .Values.gatewayClass.create }}
{{- $hasCrd := or .Values.sharedGateway.create (.Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/GatewayClass") }}
{{- if or (eq $wanted "true") (and (eq $wanted "auto") $hasCrd) }}
  {{- .Values.gatewayClass.name | default (include "rendergate.fullname" .) }}
{{- end }}
{{- end }}

{{/* The value of the setting sharedGateway for the Gateway that the chart creates. */}}
{{- define "rendergate.sharedGatewayKey" -}}
{{- .Release.Namespace }}/rendergate
{{- end }}

{{/* The arguments that set the log level, as list items. */}}
{{- define "rendergate.logArguments" -}}
{{- if ne .Values.logLevel "info" }}{{ list "--log-level" .Values.logLevel | toYaml }}{{ end }}
{{- end }}

{{/* The entries of the value tcp, as a JSON list. It follows src/install/tcp-ports.ts. */}}
{{- define "rendergate.tcpPorts" -}}
{{- $ports := list }}
{{- $rules := .Install.ports.tcp }}
{{- $used := list (int .Install.ports.health) }}
{{- range $key, $target := .Values.tcp }}
  {{- $port := atoi $key }}
  {{- $isMoved := and (not $.Values.haproxy.hostNetwork) (or (lt $port 1024) (has (float64 $port) $rules.podPorts)) }}
  {{- $podPort := $isMoved | ternary (add $port $rules.offset | int) $port }}
  {{- if or (has (float64 $port) $rules.servicePorts) (gt $port 65535) (has $podPort $used) }}
    {{- fail (printf $.Install.refusals.tcpPortInUse $key) }}
  {{- end }}
  {{- $used = append $used $podPort }}
  {{- $namespace := splitList "/" $target | first }}
  {{- if and $.Values.watchNamespaces (not (has $namespace $.Values.watchNamespaces)) }}
    {{- fail (printf $.Install.refusals.tcpUnwatched $key $namespace) }}
  {{- end }}
  {{- $ports = append $ports (dict "port" $key "podPort" (toString $podPort) "target" $target) }}
{{- end }}
{{- toJson $ports }}
{{- end }}
