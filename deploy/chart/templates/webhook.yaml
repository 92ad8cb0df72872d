{{- include "rendergate.init" . -}}
{{- define "rendergate.webhook" -}}
admissionReviewVersions: [v1]
clientConfig:
  service:
    namespace: {{ .namespace | quote }}
    name: rendergate
    path: /validate
    port: 443
sideEffects: NoneOnDryRun
timeoutSeconds: {{ .timeout }}
matchPolicy: Equivalent
namespaceSelector:
  matchExpressions:
    - key: kubernetes.io/metadata.name
      operator: {{ .operator }}
      values: {{ .names | uniq | toJson }}
    {{- with .watched }}
    - key: kubernetes.io/metadata.name
      operator: In
      values: {{ uniq . | toJson }}
    {{- end }}
{{- end }}
{{- $namespace := .Release.Namespace }}
{{- /* It follows autoTimeout in src/install/webhook.ts. */}}
{{- $isAuto := eq (toString .Values.admission.timeoutSeconds) "auto" }}
{{- $timeout := $isAuto | ternary 10 .Values.admission.timeoutSeconds }}
{{- $timeouts := dict "Ignore" $timeout "Fail" ($isAuto | ternary 29 $timeout) }}
{{- $exempt := list (include "rendergate.publishedNamespace" .) "kube-system" }}
{{- $own := dict "namespace" $namespace "timeout" $timeout "operator" "In" "names" (list $namespace) }}
{{- $others := dict "namespace" $namespace "timeout" $timeout "operator" "NotIn" "names" (prepend $exempt $namespace) }}
{{- $ownAndOthers := dict "namespace" $namespace "timeout" $timeout "operator" "NotIn" "names" $exempt }}
{{- with .Values.watchNamespaces }}
  {{- $_ := set $others "watched" . }}
  {{- $_ = set $ownAndOthers "watched" (append . $namespace) }}
{{- end }}
# The leader writes the missing rules and matchConditions once a replica can answer.
# Do not add them here, not even as empty lists: every upgrade would overwrite them.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "rendergate.fullname" . | quote }}
  labels:
    {{- include "rendergate.labels" . | nindent 4 }}
  annotations:
    # AKS would edit each namespaceSelector, and the next server-side apply would fail with conflicts.
    admissions.enforcer/disabled: "true"
    {{- if .Values.certManager.enabled }}
    cert-manager.io/inject-ca-from: {{ $namespace }}/rendergate
    {{- end }}
webhooks:
  - name: validate.rendergate.dev
    failurePolicy: Fail
    {{- include "rendergate.webhook" (set $others "timeout" $timeouts.Fail) | nindent 4 }}
  - name: renderconfigs.rendergate.dev
    failurePolicy: Ignore
    {{- include "rendergate.webhook" $own | nindent 4 }}
    {{- .Install.webhooks.renderConfigs | nindent 4 }}
  - name: dependencies.rendergate.dev
    failurePolicy: {{ .Values.admission.dependencyFailurePolicy }}
    {{- include "rendergate.webhook" (set $others "timeout" (get $timeouts .Values.admission.dependencyFailurePolicy)) | nindent 4 }}
  - name: best-effort.rendergate.dev
    failurePolicy: Ignore
    {{- include "rendergate.webhook" $ownAndOthers | nindent 4 }}
  - name: probe.rendergate.dev
    failurePolicy: Fail
    {{- include "rendergate.webhook" $own | nindent 4 }}
    {{- .Install.webhooks.probe | nindent 4 }}
