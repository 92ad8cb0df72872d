{{/* The RenderConfig of the value ownConfig as JSON, with the other values applied. It follows src/install/installed-config.ts. */}}
{{- define "rendergate.ownDocument" -}}
{{- $document := fromYaml .Values.ownConfig }}
{{- with $document.Error }}{{ fail (printf "ownConfig is not a YAML mapping (%s); pass the file of a RenderConfig with --set-file" .) }}{{ end }}
{{- $spec := $document.spec }}
{{- if not (and (eq (toString $document.kind) "RenderConfig") (kindIs "map" $spec)) }}
  {{- fail "ownConfig is not a RenderConfig; give it \"kind: RenderConfig\" and a spec" }}
{{- end }}
{{- if or $spec.extends (hasKey ($spec.outputs | default dict) "haproxy.cfg") }}{{ fail .Install.refusals.ownConfigWithProxy }}{{ end }}
{{- $files := list }}
{{- range $section := pick $spec "components" "outputs" "snippets" "modules" }}
  {{- range $section }}{{ if kindIs "map" . }}{{ $files = concat $files (pick . "templateFile" "file" "directory" | values) }}{{ end }}{{ end }}
{{- end }}
{{- with $files }}
  {{- fail (printf "ownConfig names %v, which is not part of the value; write it inline, or make the value with rendergate config --as-values" (first .)) }}
{{- end }}
{{- include "rendergate.mergePatch" (list $spec (deepCopy .Values.config)) }}
{{- with .Values.extraContext }}{{ include "rendergate.mergePatch" (list $spec (dict "extraContext" (deepCopy .))) }}{{ end }}
{{- if eq .Values.admission.mode "warn" }}{{ include "rendergate.mergePatch" (list $spec (fromYaml "admission: { mode: warn }")) }}{{ end }}
{{- if .Values.watchNamespaces }}{{ include "rendergate.limitWatches" (list . $spec) }}{{ end }}
{{- include "rendergate.addAcceptance" (list . $document) }}
{{- toJson $document }}
{{- end }}

{{/* Its text is kept where the values change nothing, so that messages have the user's line numbers. */}}
{{- define "rendergate.ownText" -}}
{{- $document := include "rendergate.ownDocument" . }}
{{- if eq $document (fromYaml .Values.ownConfig | toJson) }}{{ .Values.ownConfig }}{{ else }}{{ fromJson $document | toYaml }}{{ end }}
{{- end }}
