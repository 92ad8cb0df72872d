{{/* Takes the root and a name. The first port of that list in extraContext.bind, or of status.bind. Empty if there is none. */}}
{{- define "rendergate.boundPort" -}}
{{- $context := (include "rendergate.spec" (first .) | fromJson).extraContext }}
{{- if eq (last .) "status" }}{{ dig "status" "bind" "" $context | include "rendergate.port" }}
{{- else }}{{ dig "bind" (last .) list $context | first | include "rendergate.port" }}
{{- end }}
{{- end }}

{{/* Takes the root and a value of targetPorts.https. "true" if a Service has it. It follows src/install/target-ports.ts. */}}
{{- define "rendergate.leadsTo" -}}
{{- $service := (first .).Values.service }}
{{- $isInternal := and $service.internal.enabled (eq $service.internal.targetPorts.https (last .)) }}
{{- if or (eq $service.targetPorts.https (last .)) $isInternal }}true{{ end }}
{{- end }}

{{/* Takes the root and an entry of targetPorts. The targetPort of the Service's port. */}}
{{- define "rendergate.targetPort" -}}
{{- if eq (last .) "offloaded" }}
  {{- include "rendergate.boundPort" . | required (first .).Install.refusals.noOffloadedPort }}
{{- else }}
  {{- last . }}
{{- end }}
{{- end }}

{{/* Takes the root. On the HTTP port, only a PROXY header or a trusted proxy can say that a request was HTTPS. */}}
{{- define "rendergate.redirectLoopWarning" -}}
{{- $leadsToHttp := include "rendergate.leadsTo" (list . "http") }}
{{- range .Values.extraIngressClasses }}{{ $leadsToHttp = or $leadsToHttp (eq .service.targetPorts.https "http") }}{{ end }}
{{- if $leadsToHttp }}
  {{- $context := (include "rendergate.spec" . | fromJson).extraContext }}
  {{- if not (or (include "rendergate.acceptsProxyProtocol" .) $context.trustedProxies) }}
    {{- printf "WARNING: %s\n" .Install.refusals.redirectLoop }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes the root. The ports of the node that an HAProxy Pod takes, as a JSON list of strings. */}}
{{- define "rendergate.portsOnNode" -}}
{{- $ports := list }}
{{- if .Values.haproxy.hostNetwork }}
  {{- range $name, $default := omit .Install.ports.haproxy "offloaded" }}
    {{- $ports = append $ports (include "rendergate.boundPort" (list $ $name) | default $default) }}
  {{- end }}
  {{- $ports = concat $ports (list (include "rendergate.boundPort" (list . "offloaded")) .Install.ports.health) }}
{{- else if .Values.haproxy.hostPort.enabled }}
  {{- $ports = values .Values.haproxy.hostPort.ports }}
{{- end }}
{{- if include "rendergate.usesNodePorts" .Values.haproxy }}{{ $ports = concat $ports (keys .Values.tcp) }}{{ end }}
{{- toStrings $ports | toJson }}
{{- end }}

{{/* Takes the root. Fails for a port of the server that is taken. It follows src/install/server-node.ts. */}}
{{- define "rendergate.checkServerPorts" -}}
{{- $proxyPorts := list }}
{{- if .Values.server.hostNetwork }}{{ $proxyPorts = include "rendergate.portsOnNode" . | fromJsonArray }}{{ end }}
{{- $seen := list }}
{{- range $name, $number := .Values.server.ports }}
  {{- $port := toString $number }}
  {{- if has $port $seen }}{{ fail (printf $.Install.refusals.serverPortTwice $name $port) }}{{ end }}
  {{- if has $port $proxyPorts }}{{ fail (printf $.Install.refusals.serverPortOnNode $name $port) }}{{ end }}
  {{- $seen = append $seen $port }}
{{- end }}
{{- end }}

{{/* Egress rules of a NetworkPolicy. It sees the port of the Pod behind a Service, and OpenShift's DNS Pods listen on 5353. */}}
{{- define "rendergate.dnsEgress" -}}
- ports: [{ port: 53, protocol: UDP }, { port: 53, protocol: TCP }]
- to:
    - namespaceSelector:
        matchLabels: { kubernetes.io/metadata.name: openshift-dns }
  ports: [{ port: 5353, protocol: UDP }, { port: 5353, protocol: TCP }]
{{- end }}
