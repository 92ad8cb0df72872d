{{- include "rendergate.init" . -}}
{{- /* `helm test` checks the installed configuration with the installed image. */}}
{{- if not .Values.renderConfig }}
apiVersion: v1
kind: Pod
metadata:
  {{- include "rendergate.metadata" (dict "root" . "name" "rendergate-config-test" "component" "test") | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  restartPolicy: Never
  {{- include "rendergate.podSettings" (dict "root" . "name" "rendergate" "component" "server") | nindent 2 }}
  containers:
    - name: check
      {{- include "rendergate.container" (dict "root" . "resources" .Values.server.resources) | nindent 6 }}
      args: [config, --check, --config, /etc/rendergate]
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - { name: config, mountPath: /etc/rendergate, readOnly: true }
        - { name: tmp, mountPath: /tmp }
  volumes:
    - name: config
      configMap:
        name: rendergate-config
        items: [{ key: rendergate.yaml, path: rendergate.yaml }]
    - { name: tmp, emptyDir: { medium: Memory } }
{{- end }}
