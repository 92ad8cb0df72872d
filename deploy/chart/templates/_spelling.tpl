{{/* Takes the root. Fails for a key of extraContext that the servers would refuse as a misspelled setting. values.schema.json
cannot, because other keys are allowed. It follows asExtension in src/config/settings/check-settings.ts. */}}
{{- define "rendergate.refuseMisspelledSettings" -}}
{{- $own := omit (include "rendergate.overrides" . | fromJson) "extraContext" | toJson }}
{{- range $key, $value := .Values.extraContext }}
  {{- if not (or (has $key $.Shipped.settings) (kindIs "invalid" $value) (contains $key $own)) }}
    {{- $meant := "" }}
    {{- $most := div (len $key) 3 | max 2 }}
    {{- range $.Shipped.settings }}
      {{- if and (le (sub (len .) (len $key)) $most) (le (sub (len $key) (len .)) $most) }}
        {{- $steps := include "rendergate.editDistance" (list (lower $key) (lower .)) | int64 }}
        {{- if le $steps $most }}{{ $meant = . }}{{ $most = sub $steps 1 }}{{ end }}
      {{- end }}
    {{- end }}
    {{- with $meant }}{{ fail (printf "extraContext.%s is unknown; did you mean %q?" $key .) }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes two texts. Their Levenshtein distance. */}}
{{- define "rendergate.editDistance" -}}
{{- $letters := splitList "" (last .) }}
{{- $above := len $letters | add1 | int | until }}
{{- range $done, $letter := splitList "" (first .) }}
  {{- $row := list (add1 $done) }}
  {{- range $at, $other := $letters }}
    {{- $replaced := eq $letter $other | ternary 0 1 | add (index $above $at) }}
    {{- $row = min (last $row) (add1 $at | index $above) | add1 | min $replaced | append $row }}
  {{- end }}
  {{- $above = $row }}
{{- end }}
{{- last $above }}
{{- end }}
