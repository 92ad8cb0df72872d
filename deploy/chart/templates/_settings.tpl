{{/* Names the mistakes in settings and values that values.schema.json cannot. On a first install there is no webhook to do that. */}}

{{/* Takes the root. Fails for a mistake that the servers would refuse, and prints a line for each other one. */}}
{{- define "rendergate.settingWarnings" -}}
{{- $settings := .Shipped.settings }}
{{- range .Install.nginxValues }}
  {{- if kindIs "map" (get $.Values .) }}{{ fail (printf "%s %s" . $.Install.refusals.nginxValue) }}{{ end }}
  {{- if and (hasKey $.Values .) (not (has . $settings.notValues)) }}{{ fail (printf "%s is not a value of the chart" .) }}{{ end }}
{{- end }}
{{- range $settings.notValues }}
  {{- if hasKey $.Values . }}{{ fail (printf "%s is not a value of the chart; did you mean extraContext.%s?" . .) }}{{ end }}
{{- end }}
{{- include "rendergate.misplacedValueWarnings" . }}
{{- include "rendergate.valueSwitchWarnings" . }}
{{- if not (or .Values.renderConfig .Values.ownConfig) }}
  {{- include "rendergate.redirectLoopWarning" . }}
  {{- include "rendergate.proxyAnnotationWarnings" . }}
  {{- $place := dict "root" . "path" "extraContext" "value" .Values.extraContext "outline" $settings.outline }}
  {{- include "rendergate.checkSetting" $place }}
  {{- include "rendergate.doubtfulSettingWarnings" . }}
  {{- include "rendergate.unusedSnippetWarnings" . }}
{{- end }}
{{- end }}

{{- define "rendergate.checkSetting" -}}
{{- $types := dict "map" "object" "slice" "array" "string" "string" "bool" "boolean" "invalid" "null" }}
{{- $type := get $types (kindOf .value) | default "number" }}
{{- if and .outline.types (ne $type "null") (not (has $type .outline.types)) }}
  {{- printf "WARNING: %s has the type %s; give it the type %s\n" .path $type (join " or " .outline.types) }}
{{- else if has $type (list "object" "array") }}
  {{- range $key, $value := .value }}
    {{- $name := toString $key }}
    {{- $path := printf (eq $type "array" | ternary "%s[%s]" "%s.%s") $.path $name }}
    {{- $fields := $.outline.fields | default dict }}
    {{- if or (not $fields) (hasKey $fields $name) }}
      {{- $outline := get $fields $name | default $.outline.entry | default dict }}
      {{- include "rendergate.checkSetting" (dict "root" $.root "path" $path "value" $value "outline" $outline) }}
    {{- else if not (kindIs "invalid" $value) }}
      {{- include "rendergate.unknownSetting" (dict "root" $.root "path" $path "name" $name "parent" $) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* A name that the value `config` mentions belongs to the user's own templates or schema. */}}
{{- define "rendergate.unknownSetting" -}}
{{- $config := .root.Values.config }}
{{- if not (regexMatch (printf `(\b|\\n)%s\b` (regexQuoteMeta .name)) (toJson $config)) }}
  {{- $similar := include "rendergate.similarNames" .name }}
  {{- $siblings := list }}
  {{- range $name, $_ := .parent.outline.fields }}
    {{- if regexMatch (printf "(?i)^(%s)$" $similar) $name }}{{ $siblings = append $siblings (quote $name) }}{{ end }}
  {{- end }}
  {{- $moved := list }}
  {{- range .root.Shipped.settings.paths }}
    {{- if hasSuffix (printf ".%s" $.name | lower) (lower .) }}{{ $moved = append $moved . }}{{ end }}
  {{- end }}
  {{- $fix := "see docs/reference/settings.md" }}
  {{- with concat $siblings $moved }}{{ $fix = printf "did you mean %s?" (join " or " .) }}{{ end }}
  {{- $message := printf "%s is unknown; %s" .path $fix }}
  {{- $isRefused := or .parent.outline.isClosed (and $siblings (eq .parent.path "extraContext")) }}
  {{- if and $isRefused (not $config) }}{{ fail $message }}{{ end }}
  {{- printf "WARNING: %s\n" $message }}
{{- end }}
{{- end }}

{{/* Takes a name. A regular expression for the names that differ from it in up to two adjacent letters. */}}
{{- define "rendergate.similarNames" -}}
{{- $name := regexReplaceAll `[^\w-]` . "_" | trunc 100 }}
{{- $patterns := list }}
{{- range $at := len $name | add1 | int | until }}
  {{- range $end := list $at (add $at 2) }}
    {{- $rest := substr (min $end (len $name) | int) -1 $name }}
    {{- $patterns = append $patterns (printf "%s.{0,2}%s" (substr 0 $at $name) $rest) }}
  {{- end }}
{{- end }}
{{- join "|" $patterns }}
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
