{{/* Settings and values that are valid and probably wrong. The rules are generated from the schemas. */}}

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

{{/* Takes `given`, its `prefix` in messages, `rules`, and the JSON values of a switch that count as `undecided`.
It follows src/config/settings/switches.ts. */}}
{{- define "rendergate.switchWarnings" -}}
{{- range $rule := .rules }}
  {{- $switch := include "rendergate.jsonAt" (list $.given $rule.switch.path) }}
  {{- if eq $switch "null" }}{{ $switch = toJson $rule.switch.default }}{{ end }}
  {{- $isDecided := not (has $switch $.undecided) }}
  {{- with $rule.values }}{{ $isDecided = has (trimAll `"` $switch) . }}{{ end }}
  {{- range $isDecided | ternary list $rule.fields }}
    {{- $value := include "rendergate.jsonAt" (list $.given .path) }}
    {{- if not (has $value (list "null" "false" `""` "[]" "{}" (toJson .default))) }}
      {{- printf "WARNING: %s %s\n" (concat $.prefix .path | include "rendergate.fieldName") $rule.message }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes the root. Helm has merged values.yaml into the values, so a `false` may be the default. */}}
{{- define "rendergate.valueSwitchWarnings" -}}
{{- $given := include "rendergate.hasProxy" . | empty | ternary (omit .Values "haproxy") .Values }}
{{- $undecided := list "null" `""` "false" }}
{{- include "rendergate.switchWarnings" (dict "given" $given "prefix" list "rules" .Install.switches "undecided" $undecided) }}
{{- end }}

{{/* Takes the root. The settings include those that other values set, such as http3.enabled. */}}
{{- define "rendergate.doubtfulSettingWarnings" -}}
{{- $given := (include "rendergate.overrides" . | fromJson).extraContext }}
{{- $settings := .Shipped.settings }}
{{- $prefix := list "extraContext" }}
{{- include "rendergate.switchWarnings" (dict "given" $given "prefix" $prefix "rules" $settings.switches "undecided" (list "null" `""`)) }}
{{- range $rule := $settings.formats }}
  {{- $paths := list }}
  {{- if $rule.names }}
    {{- range $name, $_ := include "rendergate.jsonAt" (list $given $rule.path) | fromJson }}
      {{- if regexMatch $rule.names $name }}{{ $paths = append $paths (append $rule.path $name) }}{{ end }}
    {{- end }}
  {{- else }}
    {{- $paths = list $rule.path }}
  {{- end }}
  {{- range $path := $paths }}
    {{- $json := include "rendergate.jsonAt" (list $given $path) }}
    {{- range include (printf "rendergate.doubtful.%s" $rule.format) $json | splitList " " | compact }}
      {{- printf "WARNING: %s %s\n" (concat $prefix $path | include "rendergate.fieldName") (printf (get $settings.doubts $rule.format) .) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* These two take a value as JSON, and print its doubtful words. They follow src/config/settings/doubtful-values.ts. */}}
{{- define "rendergate.doubtful.duration" -}}
{{- trimAll `" ` . | regexFind `^[1-9]\d*$` }}
{{- end }}

{{/* Only IPv4, because templates have no arithmetic for 128 bits. */}}
{{- define "rendergate.doubtful.networks" -}}
{{- range $network := regexFindAll `[\w.:/]+` (replace `\n` " " .) -1 }}
  {{- if regexMatch `^(\d{1,3}\.){3}\d{1,3}/\d{1,2}$` $network }}
    {{- $bits := "" }}
    {{- range dir $network | splitList "." }}{{ $bits = printf "%s%08b" $bits (atoi .) }}{{ end }}
    {{- $length := base $network | atoi }}
    {{- if and (lt $length 32) (substr $length 32 $bits | contains "1") }}{{ printf "%s " $network }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes the root. It follows src/config/checks/unused-snippets.ts, but searches the text of the templates. */}}
{{- define "rendergate.unusedSnippetWarnings" -}}
{{- $known := .Shipped.snippets }}
{{- $text := toJson .Values.config }}
{{- $computesNames := regexMatch `\bsnippet\(( *[^'\\ ]|[^,)]*\+)` $text }}
{{- range $name, $snippet := .Values.config.snippets }}
  {{- $mentions := regexFindAll (printf "['\"`]%s\\\\?['\"`]" (regexQuoteMeta $name)) $text -1 }}
  {{- if and $snippet (not (has $name $known.names)) (le (len $mentions) 1) }}
    {{- $similar := printf "(?i)^(%s)$" (include "rendergate.similarNames" $name) }}
    {{- $fix := $computesNames | ternary "" (printf "call snippet('%s') in one, or remove it" $name) }}
    {{- range $known.extensionPoints }}
      {{- if regexMatch $similar . }}{{ $fix = printf "did you mean %q?" . }}{{ end }}
    {{- end }}
    {{- with $fix }}{{ printf "WARNING: %s %s; %s\n" (list "snippets" $name | include "rendergate.fieldName") $known.unused . }}{{ end }}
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
