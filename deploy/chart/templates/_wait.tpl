{{/* Takes the name of a namespace, and waits for up to a minute while it terminates, because nothing can be created in it.
`helm uninstall` returns some seconds before the namespace is gone, and Helm 4 does not wait for deleted hooks either. */}}
{{- define "rendergate.awaitTermination" -}}
{{- $name := . }}
{{- $deadline := now | dateModify "60s" }}
{{- $isTerminating := true }}
{{- range until 5000 }}
  {{- if and $isTerminating ($deadline.After now) }}
    {{- $isTerminating = lookup "v1" "Namespace" "" $name | dig "status" "phase" "" | eq "Terminating" }}
    {{- /* Templates cannot sleep. This hash takes about 60 ms, which spares the API server. */}}
    {{- if $isTerminating }}{{ $_ := bcrypt "pause" }}{{ end }}
  {{- end }}
{{- end }}
{{- if $isTerminating }}
  {{- fail (printf "the namespace %s is still being deleted; `kubectl describe namespace %s` shows what holds it" $name $name) }}
{{- end }}
{{- end }}
