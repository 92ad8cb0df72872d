{{/* Takes the root and the values of a Service. Its port for HTTP/3, as JSON. */}}
{{- define "rendergate.udpPort" -}}
{{- $service := last . }}
{{- $port := dict "name" "http3" "port" (first .).Install.ports.service.https "targetPort" (dig "podPorts" "https" "http3" $service) "protocol" "UDP" }}
{{- with and (ne $service.type "ClusterIP") (dig "nodePorts" "https" 0 $service) }}{{ $_ := set $port "nodePort" . }}{{ end }}
{{- toJson $port }}
{{- end }}

{{/* Takes the root, and the name and values of a Service. Not empty if its manifest has the UDP port.
A client-side patch merges ports by their number: it cannot add the UDP port, and removes the TCP port together with it.
So such a release keeps what its first manifest had, which an annotation records. */}}
{{- define "rendergate.listsUdpPort" -}}
{{- $root := first . }}
{{- $name := index . 1 }}
{{- $live := lookup "v1" "Service" $root.Release.Namespace $name }}
{{- $isPatched := not (empty $live) }}
{{- range dig "metadata" "managedFields" list $live }}
  {{- if and (eq .operation "Apply") (hasPrefix "helm" .manager) }}{{ $isPatched = false }}{{ end }}
{{- end }}
{{- if $isPatched }}
  {{- $hasPort := false }}
  {{- range $live.spec.ports }}{{ if eq .protocol "UDP" }}{{ $hasPort = true }}{{ end }}{{ end }}
  {{- if and $root.Values.http3.enabled (not $hasPort) }}
    {{- $patch := printf `[{"op":"add","path":"/spec/ports/-","value":%s}]` (include "rendergate.udpPort" (list $root (last .))) }}
    {{- fail (printf $root.Install.refusals.udpPortNeedsPatch $name $root.Release.Namespace $patch) }}
  {{- end }}
  {{- dig "metadata" "annotations" "rendergate.dev/lists-udp-port" "" $live }}
{{- else if $root.Values.http3.enabled }}true
{{- end }}
{{- end }}
