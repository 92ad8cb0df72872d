{{/* Mistakes in the values that do not go into the RenderConfig, and misspelled settings. The hook in upgrade-check.yaml checks the rest. */}}

{{/* Takes the root. Fails for a name that values.schema.json lets through to get a hint, and prints a line for each warning. */}}
{{- define "rendergate.valueWarnings" -}}
{{- range .Install.nginxValues }}
  {{- if kindIs "map" (get $.Values .) }}{{ fail (printf "%s %s" . $.Install.refusals.nginxValue) }}{{ end }}
  {{- if and (hasKey $.Values .) (not (has . $.Shipped.notValues)) }}{{ fail (printf "%s is not a value of the chart" .) }}{{ end }}
{{- end }}
{{- range .Shipped.notValues }}
  {{- if hasKey $.Values . }}{{ fail (printf "%s is not a value of the chart; did you mean extraContext.%s?" . .) }}{{ end }}
{{- end }}
{{- include "rendergate.misplacedValueWarnings" . }}
{{- include "rendergate.valueSwitchWarnings" . }}
{{- if not (or .Values.renderConfig .Values.ownConfig) }}
  {{- include "rendergate.refuseMisspelledSettings" . }}
  {{- include "rendergate.redirectLoopWarning" . }}
  {{- include "rendergate.proxyAnnotationWarnings" . }}
{{- end }}
{{- end }}

{{/* Takes a mapping and a path. The value there as JSON, or null. */}}
{{- define "rendergate.jsonAt" -}}
{{- $value := first . }}
{{- range last . }}
  {{- $value = index (kindIs "map" $value | ternary $value dict) . }}
{{- end }}
{{- toJson $value }}
{{- end }}

{{/* Takes a path. Its name in a message. */}}
{{- define "rendergate.fieldName" -}}
{{- range $at, $step := . }}
  {{- if not (regexMatch `^[A-Za-z_][\w-]*$` $step) }}[{{ quote $step }}]{{ else if $at }}.{{ $step }}{{ else }}{{ $step }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes the root. It follows src/config/settings/switches.ts. Helm has merged values.yaml into the values, so a `false`
may be the default. */}}
{{- define "rendergate.valueSwitchWarnings" -}}
{{- $given := include "rendergate.hasProxy" . | empty | ternary (omit .Values "haproxy") .Values }}
{{- range $rule := .Install.switches }}
  {{- $switch := include "rendergate.jsonAt" (list $given $rule.switch.path) }}
  {{- if eq $switch "null" }}{{ $switch = toJson $rule.switch.default }}{{ end }}
  {{- $isDecided := not (has $switch (list "null" `""` "false")) }}
  {{- with $rule.values }}{{ $isDecided = has (trimAll `"` $switch) . }}{{ end }}
  {{- range $isDecided | ternary list $rule.fields }}
    {{- $value := include "rendergate.jsonAt" (list $given .path) }}
    {{- if not (has $value (list "null" "false" `""` "[]" "{}" (toJson .default))) }}
      {{- printf "WARNING: %s %s\n" (include "rendergate.fieldName" .path) $rule.message }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes the root. It follows src/install/misplaced-values.ts. */}}
{{- define "rendergate.misplacedValueWarnings" -}}
{{- range $level := .Install.valueLevels }}
  {{- $values := $.Values }}
  {{- $prefix := "" }}
  {{- range $level.path }}
    {{- $values = get $values . | default dict }}
    {{- $prefix = printf "%s%s." $prefix . }}
  {{- end }}
  {{- range $mapping := $level.mappings }}
    {{- range $name, $_ := get $values $mapping | default dict }}
      {{- if has $name $level.names }}
        {{- printf "WARNING: %s%s.%s has the name of another value; did you mean %s%s?\n" $prefix $mapping $name $prefix $name }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes the root. "true" if HAProxy expects the PROXY protocol. */}}
{{- define "rendergate.acceptsProxyProtocol" -}}
{{- $context := (include "rendergate.spec" . | fromJson).extraContext }}
{{- $isEnabled := include "rendergate.jsonAt" (list $context (list "proxyProtocol" "enabled")) | eq "true" }}
{{- $hasOption := include "rendergate.jsonAt" (list $context (list "bind" "options")) | contains "accept-proxy" }}
{{- if or $isEnabled $hasOption }}true{{ end }}
{{- end }}

{{/* Takes the root. It follows src/install/proxy-annotations.ts. */}}
{{- define "rendergate.proxyAnnotationWarnings" -}}
{{- $services := dict "service" .Values.service }}
{{- if .Values.service.internal.enabled }}{{ $_ := set $services "service.internal" .Values.service.internal }}{{ end }}
{{- range $path, $service := $services }}
  {{- range $key, $value := $service.annotations }}
    {{- if printf "%s=%v" $key $value | lower | regexMatch $.Install.proxyAnnotation.pattern }}
      {{- if not (include "rendergate.acceptsProxyProtocol" $) }}
        {{- $field := concat (splitList "." $path) (list "annotations" $key) | include "rendergate.fieldName" }}
        {{- printf "WARNING: %s %s\n" $field $.Install.proxyAnnotation.message }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
