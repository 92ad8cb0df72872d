{{- include "rendergate.init" . -}}
{{- /*
Checks the settings with the release's image before Helm changes anything. The webhook cannot, because it runs the old image
or does not exist yet. The lookup finds nothing without a cluster, before a first install, and after one that this check failed.
*/}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace "rendergate-config" }}
{{- $isSkipped := eq (dig "metadata" "annotations" "rendergate.dev/skip-check" "" $installed) "true" }}
{{- $hasSettings := or .Values.extraContext .Values.extraIngressClasses .Values.config .Values.ownConfig }}
{{- $hook := "" }}
{{- if include "rendergate.hasPreSyncCheck" . }}
  {{- $hook = "PreSync" }}
{{- else if $installed }}
  {{- $hook = "pre-upgrade" }}
{{- else if and $hasSettings (include "rendergate.hasImage" .) (include "rendergate.hasCluster" .) }}
  {{- $hook = "pre-install,pre-upgrade" }}
{{- end }}
{{- if and .Values.upgradeCheck $hook (not $isSkipped) (not .Values.renderConfig) }}
{{- $name := "rendergate-upgrade-check" }}
{{- $check := dict "root" . "name" $name "hook" $hook "account" "rendergate" "configMap" $name }}
{{- if eq $hook "PreSync" }}
{{- /* The hook gets the servers' permissions from the sync before. Without them, it passes only if nothing is installed. */}}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "rendergate.hookMetadata" $check }}
rules:
  - { apiGroups: [apps], resources: [deployments], resourceNames: [rendergate], verbs: [get] }
---
{{- $_ := set $check "role" $name }}
{{- end }}
{{- if ne $hook "pre-upgrade" }}
{{- /* Before a first install or sync, the servers' account does not exist. */}}
{{ set $check "account" $name | include "rendergate.hookAccount" }}
---
{{- end }}
apiVersion: v1
kind: ConfigMap
{{ include "rendergate.hookMetadata" $check }}
data:
  {{- include "rendergate.configData" . | nindent 2 }}
  {{- $objects := list (include "rendergate.ingressClass" .) (include "rendergate.gatewayClass" .) (include "rendergate.sharedGateway" .) }}
  objects.yaml: {{ compact $objects | join "\n---\n" | quote }}
---
{{ include "rendergate.configCheckSpec" $check | set $check "spec" | include "rendergate.hook" }}
{{- if not (hasPrefix "pre-install" $hook) }}
{{- include "rendergate.hookNetworkPolicy" $check }}
{{- $_ := set $check "name" "rendergate-upgrade-objects" }}
---
{{ include "rendergate.objectsCheckSpec" $check | set $check "spec" | include "rendergate.hook" }}
{{- end }}
{{- end }}

{{- /* Checks that the new image accepts the configuration in use, and that no object would lose routes. It has a Pod of its
own, because it needs a token. */}}
{{- define "rendergate.objectsCheckSpec" -}}
{{- $program := include "rendergate.checkerProgram" .root | fromYaml }}
{{- $socket := include "rendergate.checkerSocket" .root }}
{{- $command := list "upgrade-check" "--kube" "--config" "/etc/rendergate" "--install-namespace" .root.Release.Namespace }}
{{- $command = concat $command (list "--checker-socket" $socket "--chart-objects" "/etc/rendergate-chart/objects.yaml") -}}
initContainers:
  {{- include "rendergate.items" (list $program.initContainers 2) }}
  {{- include "rendergate.checkerSidecar" .root | nindent 2 }}
    startupProbe:
      exec:
        command: [node, /app/dist/bin/rendergate.js, checker, --socket, {{ $socket }}, --probe]
      periodSeconds: 1
      timeoutSeconds: 30
      failureThreshold: 120
containers:
  {{- include "rendergate.hookContainer" (dict "root" .root "hook" .hook "command" $command) | nindent 2 }}
    volumeMounts:
      - { name: config, mountPath: /etc/rendergate, readOnly: true }
      - { name: objects, mountPath: /etc/rendergate-chart, readOnly: true }
      - { name: tmp, mountPath: /tmp }
      - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      - { name: checker-socket, mountPath: {{ dir $socket }}, readOnly: true }
volumes:
  - name: config
    configMap:
      name: {{ .configMap }}
      items: [{ key: rendergate.yaml, path: rendergate.yaml }]
  - name: objects
    configMap:
      name: {{ .configMap }}
      items: [{ key: objects.yaml, path: objects.yaml }]
  - { name: tmp, emptyDir: { medium: Memory } }
  {{- include "rendergate.tokenVolume" .root | nindent 2 }}
  - { name: checker-socket, emptyDir: { medium: Memory } }
  - { name: checker-tmp, emptyDir: { medium: Memory } }
  {{- include "rendergate.items" (list $program.volumes 2) }}
{{- end }}
