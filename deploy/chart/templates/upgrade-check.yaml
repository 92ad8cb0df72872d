{{- include "rendergate.init" . -}}
{{- /*
Checks the settings with the release's image before Helm changes anything. The webhook cannot, because it runs the old image
or does not exist yet. The lookup finds nothing without a cluster, before a first install, and after one that this check failed.
*/}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace "rendergate-config" }}
{{- $isSkipped := eq (dig "metadata" "annotations" "rendergate.dev/skip-check" "" $installed) "true" }}
{{- $hasSettings := or .Values.extraContext .Values.config .Values.ownConfig }}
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
{{- if ne $hook "pre-upgrade" }}
{{- /* Before a first install or sync, the servers' account does not exist. This one has no permission then. */}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "rendergate.metadata" (dict "root" . "name" $name "component" "test") | nindent 2 }}
  annotations:
    {{- include "rendergate.hookAnnotations" (dict "hook" $hook "weight" "-1") | nindent 4 }}
automountServiceAccountToken: false
---
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rendergate.metadata" (dict "root" . "name" $name "component" "test") | nindent 2 }}
  annotations:
    {{- include "rendergate.hookAnnotations" (dict "hook" $hook "weight" "-1") | nindent 4 }}
data:
  {{- include "rendergate.configData" . | nindent 2 }}
  {{- $objects := list (include "rendergate.ingressClass" .) (include "rendergate.gatewayClass" .) (include "rendergate.sharedGateway" .) }}
  objects.yaml: {{ compact $objects | join "\n---\n" | quote }}
---
{{ include "rendergate.checkPod" (dict "root" . "name" $name "hook" $hook "configMap" $name) }}
{{- if not (hasPrefix "pre-install" $hook) }}
{{- /*
Checks that the new image accepts the configuration in use, and that no object would lose routes. It has a Pod of its
own, because it needs a token. A policy may keep it from the API server, which must not prevent the upgrade.
*/}}
---
{{ include "rendergate.hookPod" (dict "root" . "name" "rendergate-upgrade-objects" "hook" $hook) }}
  {{- $program := include "rendergate.checkerProgram" . | fromYaml }}
  {{- $socket := include "rendergate.checkerSocket" . }}
  initContainers:
    {{- include "rendergate.items" (list $program.initContainers 4) }}
    {{- include "rendergate.checkerSidecar" . | nindent 4 }}
      startupProbe:
        exec:
          command: [node, /app/dist/bin/rendergate.js, checker, --socket, {{ $socket }}, --probe]
        periodSeconds: 1
        timeoutSeconds: 30
        failureThreshold: 120
  containers:
    - name: check
      {{- include "rendergate.container" (dict "root" . "resources" .Values.server.resources) | nindent 6 }}
      {{- include "rendergate.hookProbe" . | nindent 6 }}
      args:
        - upgrade-check
        - --kube
        - --config
        - /etc/rendergate
        - --install-namespace
        - {{ quote .Release.Namespace }}
        - --checker-socket
        - {{ $socket }}
        - --chart-objects
        - /etc/rendergate-chart/objects.yaml
        - --best-effort
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - { name: config, mountPath: /etc/rendergate, readOnly: true }
        - { name: objects, mountPath: /etc/rendergate-chart, readOnly: true }
        - { name: tmp, mountPath: /tmp }
        - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
        - { name: checker-socket, mountPath: {{ dir $socket }}, readOnly: true }
  volumes:
    - name: config
      configMap:
        name: {{ $name }}
        items: [{ key: rendergate.yaml, path: rendergate.yaml }]
    - name: objects
      configMap:
        name: {{ $name }}
        items: [{ key: objects.yaml, path: objects.yaml }]
    - { name: tmp, emptyDir: { medium: Memory } }
    {{- include "rendergate.tokenVolume" . | nindent 4 }}
    - { name: checker-socket, emptyDir: { medium: Memory } }
    - { name: checker-tmp, emptyDir: { medium: Memory } }
    {{- include "rendergate.items" (list $program.volumes 4) }}
{{- end }}
{{- end }}
