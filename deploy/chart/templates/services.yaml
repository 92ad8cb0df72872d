{{- include "rendergate.init" . -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate" "component" "server") | nindent 2 }}
spec:
  selector:
    {{- include "rendergate.selectorLabels" "server" | nindent 4 }}
  ports:
    - { name: https, port: 443, targetPort: https, protocol: TCP }
---
# The proxies find all servers through this Service. One that is not Ready can still confirm endpoints.
apiVersion: v1
kind: Service
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-servers" "component" "server") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "rendergate.selectorLabels" "server" | nindent 4 }}
  ports:
    - { name: stream, port: {{ .Values.server.ports.stream }}, targetPort: stream, protocol: TCP }
{{- if include "rendergate.hasProxy" . }}
{{- $services := dict "rendergate-haproxy" .Values.service }}
{{- if .Values.service.internal.enabled }}
  {{- $internal := .Values.service.internal }}
  {{- if include "rendergate.isPublicByDefault" $internal }}
    {{- fail (print "service.internal " .Install.refusals.publicInternalService) }}
  {{- end }}
  {{- $_ := set $services "rendergate-haproxy-internal" $internal }}
{{- end }}
{{- /* With numbers as its targets, a new class needs no new Pods. */}}
{{- range $name, $podPorts := include "rendergate.classPorts" . | fromJson }}
  {{- $service := deepCopy (get $.Values.extraIngressClasses $name).service }}
  {{- $_ := set $services (print $.Install.extraClasses.servicePrefix $name) (set $service "podPorts" $podPorts) }}
{{- end }}
{{- range $serviceName, $service := $services }}
{{- $listsUdp := include "rendergate.listsUdpPort" (list $ $serviceName $service) }}
{{- $annotations := deepCopy $service.annotations }}
{{- if and $listsUdp (include "rendergate.hasCluster" $) }}{{ $_ := set $annotations "rendergate.dev/lists-udp-port" "true" }}{{ end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" $serviceName "component" "haproxy" "labels" $service.labels) | nindent 2 }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  {{- if ne $service.type "ClusterIP" }}
  externalTrafficPolicy: {{ $service.externalTrafficPolicy }}
  {{- end }}
  {{- if eq $service.type "LoadBalancer" }}
  {{- with $service.loadBalancerClass }}
  loadBalancerClass: {{ quote . }}
  {{- end }}
  {{- with $service.loadBalancerIP }}
  loadBalancerIP: {{ quote . }}
  {{- end }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  {{- with $service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  {{- with $service.ipFamilies }}
  ipFamilies: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "rendergate.selectorLabels" "haproxy" | nindent 4 }}
  ports:
    {{- range $name, $port := $.Install.ports.service }}
    - name: {{ $name }}
      port: {{ $port }}
      {{- $target := get $service.targetPorts $name }}
      {{- with $service.podPorts }}
      targetPort: {{ get . $target }}
      {{- else }}
      targetPort: {{ include "rendergate.targetPort" (list $ $target) }}
      {{- end }}
      protocol: TCP
      {{- with and (ne $service.type "ClusterIP") (dig "nodePorts" $name 0 $service) }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
    {{- if $listsUdp }}
    - {{ include "rendergate.udpPort" (list $ $service) }}
    {{- end }}
    {{- range empty $service.podPorts | ternary (include "rendergate.tcpPorts" $ | fromJsonArray) list }}
    - name: {{ .port }}-tcp
      port: {{ .port }}
      targetPort: {{ .podPort }}
      protocol: TCP
      {{- with and (ne $service.type "ClusterIP") (dig "nodePorts" "tcp" .port 0 $service) }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
{{- end }}
---
# The server finds the HAProxy Pods through this Service and asks which configuration each one runs.
apiVersion: v1
kind: Service
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-haproxy-followers" "component" "haproxy") | nindent 2 }}
spec:
  clusterIP: None
  selector:
    {{- include "rendergate.selectorLabels" "haproxy" | nindent 4 }}
  ports:
    - { name: follow, port: {{ .Install.ports.health }}, targetPort: follow, protocol: TCP }
{{- end }}
