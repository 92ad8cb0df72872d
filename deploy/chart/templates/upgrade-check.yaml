{{- include "rendergate.init" . -}}
{{- /*
Checks the new settings with the new image before `helm upgrade` changes anything. The webhook cannot, because it runs the
old image. The lookup finds nothing without a cluster, or if a failed install did not get as far as the service account.
*/}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace "rendergate-config" }}
{{- $isSkipped := eq (dig "metadata" "annotations" "rendergate.dev/skip-check" "" $installed) "true" }}
{{- if and .Values.upgradeCheck $installed (not $isSkipped) (not .Values.renderConfig) }}
{{- $name := "rendergate-upgrade-check" }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "rendergate.metadata" (dict "root" . "name" $name "component" "test") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "-1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
data:
  {{- include "rendergate.configData" . | nindent 2 }}
---
{{ include "rendergate.checkPod" (dict "root" . "name" $name "hook" "pre-upgrade" "configMap" $name) }}
{{- /*
Names the routes whose annotations the new image begins to apply. It has a Pod of its own, because Helm is to print only its log.
A policy may keep it from the API server, which must not prevent the upgrade.
*/}}
{{- $apis := .Capabilities.APIVersions }}
{{- $hasRoutes := or ($apis.Has "gateway.networking.k8s.io/v1/HTTPRoute") ($apis.Has "gateway.networking.k8s.io/v1/GRPCRoute") }}
{{- if and $hasRoutes (include "rendergate.hasProxy" .) }}
---
{{ include "rendergate.hookPod" (dict "root" . "name" "rendergate-upgrade-objects" "hook" "pre-upgrade" "logs" "hook-succeeded,hook-failed") }}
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
      args:
        - upgrade-check
        - --kube
        - --config
        - /etc/rendergate
        - --install-namespace
        - {{ quote .Release.Namespace }}
        - --checker-socket
        - {{ $socket }}
        - --best-effort
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - { name: config, mountPath: /etc/rendergate, readOnly: true }
        - { name: tmp, mountPath: /tmp }
        - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
        - { name: checker-socket, mountPath: {{ dir $socket }}, readOnly: true }
  volumes:
    - name: config
      configMap:
        name: {{ $name }}
        items: [{ key: rendergate.yaml, path: rendergate.yaml }]
    - { name: tmp, emptyDir: { medium: Memory } }
    {{- include "rendergate.tokenVolume" . | nindent 4 }}
    - { name: checker-socket, emptyDir: { medium: Memory } }
    - { name: checker-tmp, emptyDir: { medium: Memory } }
    {{- include "rendergate.items" (list $program.volumes 4) }}
{{- end }}
{{- end }}
