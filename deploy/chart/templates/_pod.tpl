{{/* The spec of a Deployment without the Pod spec. Takes root and component, and optionally annotations. */}}
{{- define "rendergate.deploymentSpec" -}}
{{- $values := get .root.Values .component }}
{{- $selector := include "rendergate.selectorLabels" .component -}}
replicas: {{ $values.replicas }}
strategy:
  type: RollingUpdate
  rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
selector:
  matchLabels:
    {{- $selector | nindent 4 }}
template:
  metadata:
    labels:
      {{- merge (fromYaml $selector) ($values.podLabels | default dict) (.root.Values.commonLabels | default dict) | toYaml | nindent 6 }}
    {{- with merge (.annotations | default dict) ($values.podAnnotations | default dict) }}
    annotations:
      {{- toYaml . | nindent 6 }}
    {{- end }}
{{- end }}

{{/* Security and scheduling fields of a Pod. Takes root, name and component. */}}
{{- define "rendergate.podSettings" -}}
{{- $values := get .root.Values .component }}
{{- $selector := include "rendergate.selectorLabels" .component -}}
serviceAccountName: {{ .name }}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile: { type: RuntimeDefault }
{{- with .root.Values.imagePullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with $values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
affinity:
  {{- with $values.affinity }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- $selector | nindent 14 }}
  {{- end }}
topologySpreadConstraints:
  {{- with $values.topologySpreadConstraints }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        {{- $selector | nindent 8 }}
  {{- end }}
{{- end }}

{{/* Fields of every container. Takes root and resources, and optionally image and user. */}}
{{- define "rendergate.container" -}}
image: {{ .image | default (include "rendergate.image" .root) | quote }}
{{- with .root.Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
resources:
  {{- .resources | default dict | toYaml | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
  {{- with .user }}
  runAsUser: {{ . }}
  runAsGroup: {{ . }}
  {{- end }}
{{- end }}

{{/* Takes port, the paths live and ready, and optionally startupSeconds. */}}
{{- define "rendergate.probes" -}}
startupProbe:
  httpGet: { path: {{ .live }}, port: {{ .port }} }
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: {{ div (add (.startupSeconds | default 120) 1) 2 }}
readinessProbe:
  httpGet: { path: {{ .ready }}, port: {{ .port }} }
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 2
livenessProbe:
  httpGet: { path: {{ .live }}, port: {{ .port }} }
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
{{- end }}

{{/* Only containers that call the API server mount this. HAProxy and the checker get no token. */}}
{{- define "rendergate.tokenVolume" -}}
- name: token
  projected:
    sources:
      - serviceAccountToken: { path: token, expirationSeconds: 3607 }
      - configMap:
          name: kube-root-ca.crt
          items: [{ key: ca.crt, path: ca.crt }]
      - downwardAPI:
          items:
            - path: namespace
              fieldRef: { apiVersion: v1, fieldPath: metadata.namespace }
{{- end }}

{{/* A container that runs `rendergate follow`. Takes root and further args. */}}
{{- define "rendergate.follower" -}}
{{ include "rendergate.container" (dict "root" .root "resources" .root.Values.haproxy.followerResources) }}
args:
  - follow
  - --kube
  - --namespace
  - {{ include "rendergate.publishedNamespace" .root }}
  - --secret
  - rendergate-published
  - --output
  - /var/run/haproxy-config
  {{- toYaml .args | nindent 2 }}
  {{- with include "rendergate.logArguments" .root }}{{ nindent 2 . }}{{ end }}
volumeMounts:
  - { name: config, mountPath: /var/run/haproxy-config }
  - { name: master, mountPath: /var/run/haproxy-master }
  - { name: tmp, mountPath: /tmp }
  - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
{{- end }}
