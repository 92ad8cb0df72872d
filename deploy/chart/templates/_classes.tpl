{{/* The value extraIngressClasses. It follows src/install/extra-classes.ts. */}}

{{/* Takes the root. The setting of the same name, as JSON. */}}
{{- define "rendergate.classSettings" -}}
{{- $settings := dict }}
{{- $rules := .Install.extraClasses }}
{{- range $name, $class := .Values.extraIngressClasses }}
  {{- $slot := mod (sha256sum $name | trunc 4 | print "0x" | int) (int $rules.slots) }}
  {{- $bind := dict }}
  {{- range $offset, $port := list "http" "https" "offloaded" }}
    {{- if or (ne $port "offloaded") (eq $class.service.targetPorts.https $port) }}
      {{- $_ := set $bind $port (list (add (int $rules.first) (mul 3 $slot) $offset | printf "*:%d")) }}
    {{- end }}
  {{- end }}
  {{- $own := dict "bind" $bind "publishService" (print $rules.servicePrefix $name) "internal" $class.internal }}
  {{- if $class.compatibility }}{{ $_ := set $own "defaultCertificate" (printf "%s/rendergate-default-tls" $.Release.Namespace) }}{{ end }}
  {{- range $key, $value := pick $class "defaultCertificate" "defaultAnnotations" "sharedGateway" }}
    {{- if $value }}{{ $_ := set $own $key $value }}{{ end }}
  {{- end }}
  {{- $_ := set $settings $name $own }}
{{- end }}
{{- toJson $settings }}
{{- end }}

{{/* Takes the root. "true" if the servers generate a default certificate. */}}
{{- define "rendergate.generatesCertificate" -}}
{{- $isCompatible := .Values.ingressClass.compatibility }}
{{- range .Values.extraIngressClasses }}{{ $isCompatible = or $isCompatible .compatibility }}{{ end }}
{{- if $isCompatible }}true{{ end }}
{{- end }}

{{/* Takes the root. The Pod ports of each class after the operator's overrides, as JSON. Fails for a class that would not be apart. */}}
{{- define "rendergate.classPorts" -}}
{{- $all := dict }}
{{- if .Values.extraIngressClasses }}
  {{- $settings := (include "rendergate.spec" . | fromJson).extraContext.extraIngressClasses | default dict }}
  {{- $used := list (include "rendergate.boundPort" (list . "offloaded")) }}
  {{- range $name, $default := omit .Install.ports.haproxy "offloaded" }}
    {{- $used = append $used (include "rendergate.boundPort" (list $ $name) | default $default | toString) }}
  {{- end }}
  {{- range include "rendergate.tcpPorts" . | fromJsonArray }}{{ $used = append $used .podPort }}{{ end }}
  {{- range $name, $class := .Values.extraIngressClasses }}
    {{- if and $class.internal (include "rendergate.isPublicByDefault" $class.service) }}
      {{- fail (printf "extraIngressClasses.%s.service %s" $name $.Install.refusals.publicClassService) }}
    {{- end }}
    {{- if eq $name (include "rendergate.className" $) }}{{ fail (printf $.Install.refusals.classNameTaken $name) }}{{ end }}
    {{- $ports := dict }}
    {{- range $which := list "http" "https" "offloaded" }}
      {{- $addresses := dig $name "bind" $which list $settings }}
      {{- $_ := set $ports $which (first $addresses | include "rendergate.port" | int) }}
      {{- range $addresses }}
        {{- if hasPrefix "*:" . }}
          {{- $port := trimPrefix "*:" . }}
          {{- if and $.Values.haproxy.hostNetwork $class.internal }}{{ fail (printf $.Install.refusals.classOnNodes $name $name) }}{{ end }}
          {{- if has $port $used }}{{ fail (printf $.Install.refusals.classPortInUse $name $port $name) }}{{ end }}
          {{- $used = append $used $port }}
        {{- end }}
      {{- end }}
    {{- end }}
    {{- $_ := set $all $name $ports }}
  {{- end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* Takes the values of a Service. "true" if nothing could keep a cloud from giving it a public address. */}}
{{- define "rendergate.isPublicByDefault" -}}
{{- if and (eq .type "LoadBalancer") (not (or .annotations .loadBalancerClass .loadBalancerIP)) }}true{{ end }}
{{- end }}
