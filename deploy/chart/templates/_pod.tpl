{{/* The spec of a Deployment or DaemonSet without the Pod spec. Takes root and component, and optionally annotations. */}}
{{- define "rendergate.deploymentSpec" -}}
{{- $values := get .root.Values .component }}
{{- $selector := include "rendergate.selectorLabels" .component -}}
{{ eq (toString $values.kind) "DaemonSet" | ternary "updateStrategy" "strategy" }}:
  {{- include "rendergate.usesNodePorts" $values | empty | ternary "rolling" "stopFirst" | get .root.Install.strategies | nindent 2 }}
{{- if ($values.autoscaling).enabled }}
{{- with include "rendergate.replicasToKeep" .root }}
replicas: {{ . }}
{{- end }}
{{- else if ne (toString $values.kind) "DaemonSet" }}
replicas: {{ $values.replicas }}
{{- end }}
selector:
  matchLabels:
    {{- $selector | nindent 4 }}
template:
  metadata:
    labels:
      {{- merge (fromYaml $selector) $values.podLabels .root.Values.commonLabels | toYaml | nindent 6 }}
    {{- with merge (.annotations | default dict) $values.podAnnotations }}
    annotations:
      {{- toYaml . | nindent 6 }}
    {{- end }}
{{- end }}

{{/* The current replicas of an autoscaled Deployment, if leaving the field out would reset it to 1. That is so with
client-side apply, and with server-side apply until the first scaling takes the field from Helm. */}}
{{- define "rendergate.replicasToKeep" -}}
{{- with lookup "apps/v1" "Deployment" .Release.Namespace "rendergate-haproxy" }}
  {{- $isServerSide := false }}
  {{- $isApplied := false }}
  {{- range .metadata.managedFields }}
    {{- $fields := dig "fieldsV1" "f:spec" dict . }}
    {{- if and (eq .operation "Apply") (hasKey $fields "f:selector") }}
      {{- $isServerSide = true }}
      {{- $isApplied = or $isApplied (hasKey $fields "f:replicas") }}
    {{- end }}
  {{- end }}
  {{- if or $isApplied (not $isServerSide) }}{{ .spec.replicas }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes the values of a component. "true" or empty. */}}
{{- define "rendergate.usesNodePorts" -}}
{{- if or .hostNetwork (.hostPort).enabled }}true{{ end }}
{{- end }}

{{/* Takes a RenderConfig's spec and root. Adds what publishes the addresses of HAProxy's nodes, below the spec's own fields. */}}
{{- define "rendergate.addNodeAddresses" -}}
{{- $root := last . }}
{{- $wanted := toString $root.Values.haproxy.publishNodeAddresses }}
{{- if or (eq $wanted "true") (and (eq $wanted "auto") (include "rendergate.usesNodePorts" $root.Values.haproxy)) }}
  {{- $added := $root.Files.Get "files/node-addresses.yaml" | fromYaml }}
  {{- $_ := set $added.watchedResources.haproxyPods "namespaces" (list $root.Release.Namespace) }}
  {{- include "rendergate.overlay" (list $added (first .)) }}
  {{- include "rendergate.overlay" (list (first .) $added) }}
{{- end }}
{{- end }}

{{/* Takes root and component. */}}
{{- define "rendergate.gracePeriod" -}}
{{- $values := get .root.Values .component }}
{{- $drain := int $values.drainSeconds }}
{{- $grace := $values.terminationGracePeriodSeconds | default (get .root.Install.secondsToFinish .component | add $drain) | int }}
{{- if le $grace $drain }}
{{- fail (printf .root.Install.refusals.shortGracePeriod .component $grace $drain) }}
{{- end }}
{{- $grace }}
{{- end }}

{{/* Takes a list and an indentation. Continues a YAML list with its items. */}}
{{- define "rendergate.items" -}}
{{- with first . }}{{ toYaml . | nindent (last $) }}{{ end }}
{{- end }}

{{/* Security and scheduling fields of a Pod. Takes root, name and component. */}}
{{- define "rendergate.podSettings" -}}
{{- $values := get .root.Values .component }}
{{- $selector := include "rendergate.selectorLabels" .component -}}
serviceAccountName: {{ .name }}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  {{- .root.Install.security.pod | nindent 2 }}
  {{- if .root.Values.fixedUserIds }}
  {{- .root.Install.security.user | nindent 2 }}
  {{- end }}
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
{{- /* src/install/spreading.ts explains which field gets which key. */}}
{{- $node := "kubernetes.io/hostname" }}
{{- $zone := "topology.kubernetes.io/zone" }}
{{- $hasDefaults := and (empty $values.affinity) (empty $values.topologySpreadConstraints) }}
affinity:
  {{- with $values.affinity }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: {{ ternary $zone $node $hasDefaults }}
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              {{- $selector | nindent 14 }}
  {{- end }}
topologySpreadConstraints:
  {{- with $values.topologySpreadConstraints }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  - maxSkew: 1
    topologyKey: {{ ternary $node $zone $hasDefaults }}
    matchLabelKeys: [pod-template-hash]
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
  {{- toYaml .resources | nindent 2 }}
securityContext:
  {{- .root.Install.security.container | nindent 2 }}
  {{- with and .root.Values.fixedUserIds .user }}
  runAsUser: {{ . }}
  runAsGroup: {{ . }}
  {{- end }}
{{- end }}

{{/* Takes port, the paths live and ready, and optionally startupSeconds and the shell command hasStarted. */}}
{{- define "rendergate.probes" -}}
startupProbe:
  {{- if .hasStarted }}
  exec:
    command: [sh, -c, {{ quote .hasStarted }}]
  {{- else }}
  httpGet: { path: {{ .live }}, port: {{ .port }} }
  {{- end }}
  periodSeconds: 1
  timeoutSeconds: 5
  failureThreshold: {{ .startupSeconds | default 120 }}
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
  {{- if .root.Values.haproxy.confirmEndpoints }}
  - --confirm-endpoints
  {{- end }}
  {{- toYaml .args | nindent 2 }}
  {{- with include "rendergate.logArguments" .root }}{{ nindent 2 . }}{{ end }}
volumeMounts:
  - { name: config, mountPath: /var/run/haproxy-config }
  - { name: master, mountPath: /var/run/haproxy-master }
  - { name: tmp, mountPath: /tmp }
  - { name: token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
  {{- include "rendergate.items" (list .root.Values.haproxy.followerVolumeMounts 2) }}
{{- end }}
