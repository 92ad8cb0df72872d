{{- include "rendergate.init" . -}}
{{- /*
`helm test` checks the installed configuration with the installed image. Without a cluster the Pod is left out, because
kubectl would apply it as an ordinary object and could not update it.
*/}}
{{- if and (not .Values.renderConfig) (include "rendergate.hasCluster" .) }}
{{- $check := dict "root" . "name" "rendergate-config-test" "hook" "test" "account" "rendergate" "configMap" "rendergate-config" }}
{{ include "rendergate.configCheckSpec" $check | set $check "spec" | include "rendergate.hook" }}
{{- end }}
