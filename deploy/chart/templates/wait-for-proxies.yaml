{{- include "rendergate.init" . -}}
{{- /*
Makes Helm fail unless the proxies serve the configuration. Its own --wait sees only Pods, and a new configuration changes none.
A rollback runs the hooks that were stored with its target, so a first install has this one too. It needs none itself, because
its proxies get Ready only with the configuration.
*/}}
{{- if and .Values.waitForProxies (not .Values.renderConfig) (include "rendergate.hasCluster" .) }}
{{- $wait := dict "root" . "name" "rendergate-wait" "hook" "post-upgrade,post-rollback" "account" "rendergate-wait" "role" "rendergate-operator" }}
{{- /* The Pods that still drain can fill a quota. A Job creates its Pod once there is room. */}}
{{- $_ := set $wait "isJob" true }}
{{ include "rendergate.hookAccount" $wait }}
{{- include "rendergate.hookNetworkPolicy" $wait }}
---
{{ include "rendergate.waitSpec" $wait | set $wait "spec" | include "rendergate.hook" }}
{{- end }}

{{- define "rendergate.waitSpec" -}}
{{- /* It ends before the hook's deadline, to say what it was waiting for. */}}
{{- $seconds := sub .root.Values.hookTimeoutSeconds 30 | toString }}
{{- $command := list "wait" "--in-cluster" "--install-namespace" .root.Release.Namespace "--timeout" $seconds }}
{{- /* An upgrade without --wait must work during an outage. With --wait, a server is Ready before this hook starts. */}}
{{- with lookup "apps/v1" "Deployment" .root.Release.Namespace "rendergate" }}
  {{- if not (dig "status" "readyReplicas" 0 .) }}{{ $command = append $command "--unless-down" }}{{ end }}
{{- end }}
{{- /* Helm 3, and Helm 4 up to 4.3, leave the release pending if a hook of a rollback fails. */}}
{{- $advice := "After a failed rollback, Helm may refuse upgrades until a helm rollback has succeeded" -}}
containers:
  {{- include "rendergate.hookContainer" (dict "root" .root "hook" .hook "command" $command "advice" $advice) | nindent 2 }}
    volumeMounts:
      - { name: tmp, mountPath: /tmp }
      - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
volumes:
  - { name: tmp, emptyDir: { medium: Memory } }
  {{- include "rendergate.tokenVolume" .root | nindent 2 }}
{{- end }}
