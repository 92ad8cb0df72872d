{{- include "rendergate.init" . -}}
{{- include "rendergate.checkServerPorts" . }}
{{- $spec := include "rendergate.spec" . | fromJson }}
{{- $digest := dict "rendergate.dev/check-digest" (toJson $spec.check | sha256sum) }}
{{- $server := dict "root" . "name" "rendergate" "component" "server" "annotations" $digest }}
{{- $socket := include "rendergate.checkerSocket" . }}
{{- $program := include "rendergate.checkerProgram" . | fromYaml }}
{{- $credentials := false }}
{{- range ($spec.http).origins }}{{ if and . .credentials }}{{ $credentials = true }}{{ end }}{{ end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "rendergate.metadata" $server | nindent 2 }}
spec:
  {{- include "rendergate.deploymentSpec" $server | nindent 2 }}
    spec:
      {{- include "rendergate.podSettings" $server | nindent 6 }}
      terminationGracePeriodSeconds: {{ include "rendergate.gracePeriod" $server }}
      {{- if .Values.server.hostNetwork }}
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- end }}
      initContainers:
        {{- include "rendergate.items" (list $program.initContainers 8) }}
        {{- include "rendergate.checkerSidecar" . | nindent 8 }}
      containers:
        - name: rendergate
          {{- include "rendergate.container" (dict "root" . "resources" .Values.server.resources) | nindent 10 }}
          args:
            - serve
            - --kube
            - --namespace
            - {{ .Release.Namespace | quote }}
            - --service
            - rendergate
            - --publish-secret
            - {{ include "rendergate.publishedNamespace" . }}/rendergate-published
            {{- if include "rendergate.hasProxy" . }}
            - --followers
            - rendergate-haproxy-followers
            {{- end }}
            - --secret-only
            - --stream-port
            - {{ quote .Values.server.ports.stream }}
            - --stream-address
            - rendergate-servers.{{ .Release.Namespace }}.svc:{{ .Values.server.ports.stream }}
            - --leader-elect
            - --webhook-configuration
            - {{ include "rendergate.fullname" . | quote }}
            - --checker-socket
            - {{ $socket }}
            {{- if .Values.certManager.enabled }}
            - --tls-cert
            - /var/run/rendergate-tls/tls.crt
            - --tls-key
            - /var/run/rendergate-tls/tls.key
            {{- else }}
            - --tls-secret
            - rendergate-tls
            {{- end }}
            {{- if .Values.routeReports.enabled }}
            - --route-reports
            - {{ include "rendergate.fullname" . | printf "%s:view-routes" | quote }}
            {{- end }}
            {{- if include "rendergate.generatesCertificate" . }}
            - --generate-certificate
            - rendergate-default-tls
            {{- end }}
            {{- with .Values.renderConfig }}
            - --render-config
            - {{ quote . }}
            {{- else }}
            - --config
            - /etc/rendergate
            - --config-map
            - rendergate-config
            {{- end }}
            - --output
            - /var/run/rendergate/output
            - --certs
            - /var/run/rendergate/certs
            - --port
            - {{ quote .Values.server.ports.webhook }}
            - --health-port
            - {{ quote .Values.server.ports.health }}
            - --propagation
            - {{ quote .Values.server.drainSeconds }}
            {{- with include "rendergate.logArguments" . }}{{ nindent 12 . }}{{ end }}
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.name } }
            - name: POD_UID
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.uid } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.namespace } }
            - name: POD_IP
              valueFrom: { fieldRef: { apiVersion: v1, fieldPath: status.podIP } }
            {{- include "rendergate.items" (list .Values.server.extraEnv 12) }}
          ports:
            - { name: https, containerPort: {{ .Values.server.ports.webhook }}, protocol: TCP }
            - { name: health, containerPort: {{ .Values.server.ports.health }}, protocol: TCP }
            - { name: stream, containerPort: {{ .Values.server.ports.stream }}, protocol: TCP }
          {{- include "rendergate.probes" (dict "port" "health" "live" "/livez" "ready" "/readyz") | nindent 10 }}
          volumeMounts:
            {{- if not .Values.renderConfig }}
            - { name: config, mountPath: /etc/rendergate, readOnly: true }
            {{- end }}
            - { name: run, mountPath: /var/run/rendergate }
            - { name: tmp, mountPath: /tmp }
            - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
            - { name: checker-socket, mountPath: /var/run/rendergate-checker, readOnly: true }
            {{- if .Values.certManager.enabled }}
            - { name: tls, mountPath: /var/run/rendergate-tls, readOnly: true }
            {{- end }}
            {{- if $credentials }}
            - { name: credentials, mountPath: /etc/rendergate/credentials, readOnly: true }
            {{- end }}
            {{- include "rendergate.items" (list .Values.server.extraVolumeMounts 12) }}
        {{- include "rendergate.items" (list .Values.server.extraContainers 8) }}
      volumes:
        - name: config
          configMap:
            name: rendergate-config
            items: [{ key: rendergate.yaml, path: rendergate.yaml }]
        - { name: run, emptyDir: { medium: Memory } }
        - { name: tmp, emptyDir: { medium: Memory } }
        {{- include "rendergate.tokenVolume" . | nindent 8 }}
        - { name: checker-socket, emptyDir: { medium: Memory } }
        - { name: checker-tmp, emptyDir: { medium: Memory } }
        {{- include "rendergate.items" (list $program.volumes 8) }}
        {{- if .Values.certManager.enabled }}
        - { name: tls, secret: { secretName: rendergate-webhook-tls } }
        {{- end }}
        {{- if $credentials }}
        - { name: credentials, secret: { secretName: rendergate-credentials, optional: true } }
        {{- end }}
        {{- include "rendergate.items" (list .Values.server.extraVolumes 8) }}
