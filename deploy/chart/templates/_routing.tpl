{{/* The objects that decide which Ingresses and routes are served. The upgrade check gets them too. */}}

{{- define "rendergate.ingressClass" -}}
{{- $settings := (include "rendergate.spec" . | fromJson).extraContext }}
{{- $controller := $settings.controller }}
{{- if and .Values.ingressClass.create $controller -}}
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ include "rendergate.className" . | quote }}
  labels:
    {{- include "rendergate.fixedLabels" . | nindent 4 }}
  {{- $isDefault := include "rendergate.isDefaultClass" . }}
  {{- if or $isDefault .Values.ingressClass.compatibility }}
  annotations:
    {{- if $isDefault }}
    ingressclass.kubernetes.io/is-default-class: "true"
    {{- end }}
    {{- with .Values.ingressClass.compatibility }}
    rendergate.dev/compatibility: {{ quote . }}
    {{- end }}
  {{- end }}
spec:
  controller: {{ quote $controller }}
{{- end }}
{{- range $name, $class := .Values.extraIngressClasses }}
{{- if and $class.create $controller }}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ quote $name }}
  labels:
    {{- include "rendergate.fixedLabels" $ | nindent 4 }}
  {{- with $class.compatibility }}
  annotations:
    rendergate.dev/compatibility: {{ quote . }}
  {{- end }}
spec:
  controller: {{ dig "extraIngressClasses" $name "controller" (printf "%s/%s" $controller $name) $settings | quote }}
{{- end }}
{{- end }}
{{- end }}

{{- define "rendergate.gatewayClass" -}}
{{- $spec := include "rendergate.spec" . | fromJson }}
{{- with and $spec.controllerResources.gatewayOwner $spec.extraContext.controller (include "rendergate.gatewayClassName" .) -}}
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: {{ quote . }}
  labels:
    {{- include "rendergate.fixedLabels" $ | nindent 4 }}
spec:
  controllerName: {{ quote $spec.extraContext.controller }}
{{- end }}
{{- end }}

{{/* It follows src/install/shared-gateway.ts. */}}
{{- define "rendergate.sharedGateway" -}}
{{- if .Values.sharedGateway.create }}
{{- $values := .Values.sharedGateway }}
{{- $namespace := .Release.Namespace }}
{{- $spec := include "rendergate.spec" . | fromJson }}

{{- if not $spec.controllerResources.gatewayOwner }}{{ fail $.Install.refusals.sharedGatewayOff }}{{ end }}
{{- with $spec.watchedResources.gateways.namespaces }}
  {{- if not (has $namespace .) }}{{ fail (printf $.Install.refusals.sharedGatewayUnwatched $namespace) }}{{ end }}
{{- end }}
{{- $key := include "rendergate.sharedGatewayKey" . }}
{{- if ne (toString $spec.extraContext.sharedGateway) $key }}{{ fail (printf $.Install.refusals.otherSharedGateway $key) }}{{ end }}

{{- /* A Gateway CRD from before ListenerSets has no allowedListeners, and server-side apply refuses an unknown field. */}}
{{- $hasSetCrd := .Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/ListenerSet" }}
{{- $wantsSets := toString $values.listenerSets }}
{{- if include "rendergate.hasCluster" . }}
  {{- if not (.Capabilities.APIVersions.Has "gateway.networking.k8s.io/v1/Gateway") }}{{ fail $.Install.refusals.sharedGatewayWithoutCrds }}{{ end }}
  {{- if and (eq $wantsSets "true") (not $hasSetCrd) }}{{ fail $.Install.refusals.listenerSetsWithoutCrd }}{{ end }}
{{- end }}

{{- $allowed := dict "namespaces" (dict "from" "All") }}
{{- with $values.namespaceSelector }}{{ $allowed = dict "namespaces" (dict "from" "Selector" "selector" .) }}{{ end }}

{{- $certificateRefs := $values.certificateRefs }}
{{- $default := toString $spec.extraContext.defaultCertificate }}
{{- if and (not $certificateRefs) (eq (dir $default) $namespace) }}{{ $certificateRefs = list (dict "name" (base $default)) }}{{ end }}
# Routes that attach to this Gateway are served on the address of the Ingresses.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  {{- include "rendergate.metadata" (dict "root" . "name" "rendergate") | nindent 2 }}
  {{- with $values.annotations }}
  annotations:
    chart.rendergate.dev/annotations: {{ keys . | sortAlpha | join "," | quote }}
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  gatewayClassName: {{ .Values.gatewayClass.name | default (include "rendergate.fullname" .) | quote }}
  {{- if or (eq $wantsSets "true") (and (eq $wantsSets "auto") $hasSetCrd) }}
  allowedListeners: {{ toJson $allowed }}
  {{- end }}
  listeners:
    - name: http
      port: 80
      protocol: HTTP
      allowedRoutes: {{ toJson $allowed }}
    {{- with $certificateRefs }}
    - name: https
      port: 443
      protocol: HTTPS
      allowedRoutes: {{ toJson $allowed }}
      tls:
        certificateRefs:
          {{- /* The API server would add these defaults, which Argo CD then shows as a difference for ever. */}}
          {{- range . }}
          - {{ merge (dict "group" "" "kind" "Secret") . | toJson }}
          {{- end }}
    {{- end }}
{{- end }}
{{- end }}
