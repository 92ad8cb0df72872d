{{/* The hooks that run a container (docs/guides/upgrade.md#when-a-hook-fails). Each template takes root, name and hook, which is
a list of Helm's events or Argo CD's PreSync. */}}

{{/* Also takes account, the containers and volumes as the YAML text spec, and optionally isJob.
The Pod has the server's labels and annotations, which policies and sidecar injectors read. A failed one is kept.
A Pod's deadline starts once it has a node. Until then Helm's timeout applies. Argo CD has none, so it gets a Job. */}}
{{- define "rendergate.hook" -}}
{{- $server := .root.Values.server }}
{{- $named := dict "root" .root "name" .name "component" "test" "labels" $server.podLabels }}
{{- $metadata := include "rendergate.metadata" $named | fromYaml }}
{{- $annotations := include "rendergate.hookAnnotations" . | fromYaml }}
{{- if include "rendergate.printsLog" . }}
  {{- $_ := set $annotations "helm.sh/hook-output-log-policy" "hook-succeeded,hook-failed" }}
{{- end }}
{{- $settings := include "rendergate.podSettings" (dict "root" .root "name" .account "component" "server") }}
{{- $spec := printf "restartPolicy: Never\n%s\n%s" $settings .spec | fromYaml }}
{{- /* Six minutes are for a new node and the image. */}}
{{- $deadline := add .root.Values.hookTimeoutSeconds 360 }}
{{- $object := dict "metadata" (merge (dict "annotations" $annotations) $metadata) }}
{{- if or .isJob (eq .hook "PreSync") }}
  {{- $pod := dict "metadata" (dict "labels" $metadata.labels "annotations" $server.podAnnotations) "spec" $spec }}
  {{- $job := dict "backoffLimit" 0 "activeDeadlineSeconds" $deadline "template" $pod }}
  {{- $_ := merge $object (dict "apiVersion" "batch/v1" "kind" "Job") }}
  {{- $_ = set $object "spec" $job }}
{{- else }}
  {{- $_ := merge $object (dict "apiVersion" "v1" "kind" "Pod" "metadata" (dict "annotations" $server.podAnnotations)) }}
  {{- $_ = set $object "spec" (set $spec "activeDeadlineSeconds" $deadline) }}
{{- end }}
{{- toYaml $object }}
{{- end }}

{{/* "true" if the program helm renders this hook, which alone prints its log. Only its builds have a commit. A program that
embeds Helm discards the log, or crashes for lack of a writer, as Flux's helm-controller before 1.7 does. */}}
{{- define "rendergate.printsLog" -}}
{{- if and (ne .hook "PreSync") .root.Capabilities.HelmVersion.GitCommit }}true{{ end }}
{{- end }}

{{/* Optionally takes weight. */}}
{{- define "rendergate.hookAnnotations" -}}
{{- if eq .hook "PreSync" -}}
argocd.argoproj.io/hook: PreSync
argocd.argoproj.io/hook-delete-policy: BeforeHookCreation,HookSucceeded
{{- with .weight }}
argocd.argoproj.io/sync-wave: {{ quote . }}
{{- end }}
{{- else -}}
helm.sh/hook: {{ .hook }}
helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- with .weight }}
helm.sh/hook-weight: {{ quote . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The metadata of an object that a hook's Pod needs, and which is created before it. */}}
{{- define "rendergate.hookMetadata" -}}
metadata:
  {{- include "rendergate.metadata" (dict "root" .root "name" .name "component" "test") | nindent 2 }}
  annotations:
    {{- include "rendergate.hookAnnotations" (dict "hook" .hook "weight" "-1") | nindent 4 }}
{{- end }}

{{/* A service account. With role, it is bound to that Role. */}}
{{- define "rendergate.hookAccount" -}}
apiVersion: v1
kind: ServiceAccount
{{ include "rendergate.hookMetadata" . }}
automountServiceAccountToken: false
{{- with .role }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "rendergate.hookMetadata" $ }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ . }} }
subjects:
  - { kind: ServiceAccount, name: {{ $.name }}, namespace: {{ quote $.root.Release.Namespace }} }
{{- end }}
{{- end }}

{{/* Lets the hooks reach the API server and the install's Pods in a namespace that denies traffic by default. */}}
{{- define "rendergate.hookNetworkPolicy" -}}
{{- $values := .root.Values }}
{{- if $values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "rendergate.hookMetadata" . }}
spec:
  podSelector:
    matchLabels:
      {{- include "rendergate.selectorLabels" "test" | nindent 6 }}
  policyTypes: [Egress]
  egress:
    {{- include "rendergate.dnsEgress" .root | nindent 4 }}
    {{- /* No selector matches a Pod in the node's network. */}}
    - ports:
        {{- range list $values.server.ports.health .root.Install.ports.health | concat $values.networkPolicy.apiServerPorts | toStrings | uniq }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
    - to: [{ podSelector: { matchLabels: { app.kubernetes.io/name: rendergate } } }]
    {{- include "rendergate.items" (list $values.networkPolicy.extraEgress 4) }}
{{- end }}
{{- end }}

{{/* The start of an item of containers. Also takes the list command, and optionally advice for a user of helm. */}}
{{- define "rendergate.hookContainer" -}}
{{- $hook := list "hook" "--timeout" (int .root.Values.hookTimeoutSeconds | toString) }}
{{- if include "rendergate.printsLog" . }}
  {{- $hook = concat $hook (list "--one-line" "--namespace" .root.Release.Namespace) }}
  {{- with .advice }}{{ $hook = concat $hook (list "--advice" .) }}{{ end }}
{{- end -}}
- name: check
  {{- include "rendergate.container" (dict "root" .root "resources" .root.Values.server.resources) | nindent 2 }}
  args: {{ concat $hook (list "--") .command | toJson }}
  {{- /* For policies that require a probe of each container. No Service selects this Pod, so the result has no effect. */}}
  readinessProbe:
    exec:
      command: ["true"]
    periodSeconds: 60
  terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{/* The spec of a hook that checks the RenderConfig in a ConfigMap with the release's image. Also takes configMap. */}}
{{- define "rendergate.configCheckSpec" -}}
{{- $program := include "rendergate.checkerProgram" .root | fromYaml }}
{{- /* Without --quiet the log would have the configuration, which can hold credentials. */}}
{{- $command := list "config" "--check" "--quiet" "--config" "/etc/rendergate" }}
{{- with $program.initContainers }}
initContainers:
  {{- toYaml . | nindent 2 }}
{{- end }}
containers:
  {{- include "rendergate.hookContainer" (dict "root" .root "hook" .hook "command" $command) | nindent 2 }}
    {{- with $program.env }}
    env: {{ toJson . }}
    {{- end }}
    volumeMounts:
      - { name: config, mountPath: /etc/rendergate, readOnly: true }
      - { name: tmp, mountPath: /tmp }
      {{- include "rendergate.items" (list $program.mounts 6) }}
volumes:
  - name: config
    configMap:
      name: {{ .configMap }}
      items: [{ key: rendergate.yaml, path: rendergate.yaml }]
  - { name: tmp, emptyDir: { medium: Memory } }
  {{- include "rendergate.items" (list $program.volumes 2) }}
{{- end }}
