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
{{- $service := .Values.service }}
apiVersion: v1
kind: Service
metadata:
  {{- include "rendergate.metadata" (dict "root" $ "name" "rendergate-haproxy" "component" "haproxy") | nindent 2 }}
  {{- with $service.annotations }}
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
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "rendergate.selectorLabels" "haproxy" | nindent 4 }}
  ports:
    {{- range $name, $port := dict "http" 80 "https" 443 }}
    - name: {{ $name }}
      port: {{ $port }}
      targetPort: {{ $name }}
      protocol: TCP
      {{- with and (ne $service.type "ClusterIP") (dig "nodePorts" $name 0 $service) }}
      nodePort: {{ . }}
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
    - { name: follow, port: 8081, targetPort: follow, protocol: TCP }
