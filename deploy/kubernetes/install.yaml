# Printed by "rendergate manifests". Needs Kubernetes 1.30 or newer. To install or upgrade:
#
#     kubectl apply --server-side --force-conflicts -f install.yaml
#
# This overwrites edits made to these objects in the cluster. Keep your settings in a file for --values.
#
# If the webhook blocks writes in an emergency, delete it. Applying this file again restores it.
#
#     kubectl delete validatingwebhookconfiguration rendergate
---
# rendergate-published holds only the published configuration, so the HAProxy Pods can read no other Secret.
apiVersion: v1
kind: Namespace
metadata:
  name: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/audit: restricted
    pod-security.kubernetes.io/warn: restricted
---
apiVersion: v1
kind: Namespace
metadata:
  name: rendergate-published
  labels:
    app.kubernetes.io/name: rendergate
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/audit: restricted
    pod-security.kubernetes.io/warn: restricted
---
# The CRDs. All installs in the cluster share them.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: renderconfigs.rendergate.dev
  labels:
    app.kubernetes.io/name: rendergate
spec:
  group: rendergate.dev
  scope: Namespaced
  names:
    kind: RenderConfig
    listKind: RenderConfigList
    plural: renderconfigs
    singular: renderconfig
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Accepted
          type: string
          jsonPath: .status.conditions[?(@.type=="Accepted")].status
          description: The fields, templates and modules are valid
        - name: Programmed
          type: string
          jsonPath: .status.conditions[?(@.type=="Programmed")].status
          description: It is in use
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Message
          type: string
          jsonPath: .status.message
          description: Summary of the status
      schema:
        openAPIV3Schema:
          description: Which resources are watched, and which templates turn them into which files.
          type: object
          required:
            - spec
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                extends:
                  description: Inherit the shipped configuration. The other fields override it. Only shipped-current, or its alias shipped-0.2, can override internal parts. shipped-0.1 is refused.
                  enum:
                    - shipped
                    - shipped-current
                    - shipped-0.1
                    - shipped-0.2
                  type: string
                watchedResources:
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      apiVersion:
                        pattern: ^([a-z0-9.-]+\/)?v[a-z0-9]+$
                        type: string
                        nullable: true
                      kind:
                        pattern: ^[A-Z][A-Za-z0-9]{0,62}$
                        type: string
                        nullable: true
                      resource:
                        pattern: ^[a-z][a-z0-9]{0,62}$
                        type: string
                        nullable: true
                      indexBy:
                        nullable: true
                        maxItems: 8
                        type: array
                        items:
                          type: string
                      optional:
                        type: boolean
                        nullable: true
                      requires:
                        type: array
                        items:
                          type: string
                        nullable: true
                      otherVersions:
                        type: array
                        items:
                          pattern: ^v[a-z0-9]+$
                          type: string
                        nullable: true
                      store:
                        enum:
                          - full
                          - onDemand
                        type: string
                      ignoreFields:
                        nullable: true
                        type: array
                        items:
                          type: string
                      namespaces:
                        minItems: 1
                        type: array
                        items:
                          pattern: ^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$
                          type: string
                        nullable: true
                      labelSelector:
                        type: string
                        nullable: true
                      fieldSelector:
                        type: string
                        nullable: true
                      absentIfForbidden:
                        type: object
                        properties:
                          unlessApplied:
                            type: string
                            nullable: true
                        x-kubernetes-preserve-unknown-fields: true
                        nullable: true
                      enabled:
                        type: boolean
                        nullable: true
                      review:
                        type: boolean
                        nullable: true
                      ownership:
                        nullable: true
                        type: object
                        properties:
                          by:
                            enum:
                              - controller
                              - class
                              - parent
                              - shared
                            type: string
                          owners:
                            type: array
                            items:
                              type: string
                            nullable: true
                          paths:
                            maxItems: 8
                            type: array
                            items:
                              type: string
                            nullable: true
                          hasDefaultClass:
                            type: boolean
                            nullable: true
                          failOpen:
                            type: boolean
                            nullable: true
                        x-kubernetes-preserve-unknown-fields: true
                      statusLists:
                        type: object
                        additionalProperties:
                          type: object
                          properties:
                            keys:
                              minItems: 1
                              type: array
                              items:
                                pattern: ^[A-Za-z][A-Za-z0-9_-]{0,62}$
                                type: string
                            owner:
                              type: object
                              properties:
                                field:
                                  pattern: ^[A-Za-z][A-Za-z0-9_-]{0,62}$
                                  type: string
                                setting:
                                  type: string
                              required:
                                - field
                                - setting
                              x-kubernetes-preserve-unknown-fields: true
                            maxItems:
                              minimum: 1
                              maximum: 9007199254740991
                              type: integer
                          required:
                            - keys
                          x-kubernetes-preserve-unknown-fields: true
                        nullable: true
                      quarantineFallbacks:
                        type: object
                        properties:
                          module:
                            pattern: ^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?(\/[A-Za-z0-9_][A-Za-z0-9._-]{0,62}){0,8}$
                            type: string
                            nullable: true
                          function:
                            pattern: ^[A-Za-z_]\w*$
                            type: string
                            nullable: true
                        x-kubernetes-preserve-unknown-fields: true
                        nullable: true
                    x-kubernetes-preserve-unknown-fields: true
                    nullable: true
                controllerResources:
                  nullable: true
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      apiVersion:
                        pattern: ^([a-z0-9.-]+\/)?v[a-z0-9]+$
                        type: string
                        nullable: true
                      kind:
                        pattern: ^[A-Z][A-Za-z0-9]{0,62}$
                        type: string
                        nullable: true
                      resource:
                        pattern: ^[a-z][a-z0-9]{0,62}$
                        type: string
                        nullable: true
                      indexBy:
                        nullable: true
                        maxItems: 8
                        type: array
                        items:
                          type: string
                      optional:
                        type: boolean
                        nullable: true
                      requires:
                        type: array
                        items:
                          type: string
                        nullable: true
                      otherVersions:
                        type: array
                        items:
                          pattern: ^v[a-z0-9]+$
                          type: string
                        nullable: true
                      store:
                        enum:
                          - full
                          - onDemand
                        type: string
                      ignoreFields:
                        nullable: true
                        type: array
                        items:
                          type: string
                      namespaces:
                        minItems: 1
                        type: array
                        items:
                          pattern: ^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$
                          type: string
                        nullable: true
                      labelSelector:
                        type: string
                        nullable: true
                      fieldSelector:
                        type: string
                        nullable: true
                      absentIfForbidden:
                        type: object
                        properties:
                          unlessApplied:
                            type: string
                            nullable: true
                        x-kubernetes-preserve-unknown-fields: true
                        nullable: true
                      whenAnySetting:
                        type: array
                        items:
                          type: string
                        nullable: true
                      renderedIn:
                        type: string
                        nullable: true
                    x-kubernetes-preserve-unknown-fields: true
                    nullable: true
                modules:
                  nullable: true
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      code:
                        type: string
                        nullable: true
                      compressedCode:
                        type: string
                        nullable: true
                      file:
                        type: string
                        nullable: true
                      directory:
                        type: string
                        nullable: true
                      language:
                        enum:
                          - javascript
                          - typescript
                        type: string
                    x-kubernetes-preserve-unknown-fields: true
                    x-kubernetes-validations:
                      - rule: "!has(self.file)"
                        message: "file names a file, and in the cluster there is none: put the text into code (`rendergate config --inline` does it, and `--as-values` for Helm)"
                      - rule: "!has(self.directory)"
                        message: "directory names a directory, and in the cluster there is none: put each module into code (`rendergate config --inline` does it)"
                    nullable: true
                moduleArchive:
                  description: Further modules, as rendergate config --inline compresses them.
                  type: string
                snippets:
                  nullable: true
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      template:
                        type: string
                        nullable: true
                      templateFile:
                        type: string
                        nullable: true
                      requires:
                        nullable: true
                        type: array
                        items:
                          type: string
                    x-kubernetes-preserve-unknown-fields: true
                    x-kubernetes-validations:
                      - rule: "!has(self.templateFile)"
                        message: "templateFile names a file, and in the cluster there is none: put the text into template (`rendergate config --inline` does it, and `--as-values` for Helm)"
                    nullable: true
                components:
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      template:
                        type: string
                        nullable: true
                      templateFile:
                        type: string
                        nullable: true
                      mode:
                        enum:
                          - resourceProjection
                        type: string
                      source:
                        type: string
                        nullable: true
                      sources:
                        type: array
                        items:
                          type: string
                        nullable: true
                      bindings:
                        type: object
                        properties:
                          template:
                            type: string
                            nullable: true
                          templateFile:
                            type: string
                            nullable: true
                        x-kubernetes-preserve-unknown-fields: true
                        x-kubernetes-validations:
                          - rule: "!has(self.templateFile)"
                            message: "templateFile names a file, and in the cluster there is none: put the text into template (`rendergate config --inline` does it, and `--as-values` for Helm)"
                        nullable: true
                      group:
                        pattern: ^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$
                        type: string
                        nullable: true
                      kind:
                        enum:
                          - haproxy
                          - map
                          - crtList
                          - text
                          - yaml
                          - json
                          - resources
                        type: string
                      requires:
                        nullable: true
                        type: array
                        items:
                          type: string
                      consumes:
                        nullable: true
                        type: array
                        items:
                          pattern: ^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$
                          type: string
                      optionalConsumes:
                        nullable: true
                        type: array
                        items:
                          pattern: ^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$
                          type: string
                      effects:
                        nullable: true
                        type: array
                        items:
                          enum:
                            - publishValue
                            - recordEvent
                            - statusPatch
                            - deriveResource
                            - backendPlan
                            - declareTraffic
                          type: string
                      whenAnySetting:
                        type: array
                        items:
                          type: string
                        nullable: true
                      whenAnyPathExists:
                        minItems: 1
                        maxItems: 16
                        type: array
                        items:
                          type: string
                        nullable: true
                      whenPublished:
                        minItems: 1
                        type: array
                        items:
                          type: string
                        nullable: true
                    x-kubernetes-preserve-unknown-fields: true
                    x-kubernetes-validations:
                      - rule: "!has(self.templateFile)"
                        message: "templateFile names a file, and in the cluster there is none: put the text into template (`rendergate config --inline` does it, and `--as-values` for Helm)"
                    nullable: true
                outputs:
                  type: object
                  additionalProperties:
                    type: object
                    properties:
                      template:
                        type: string
                        nullable: true
                      templateFile:
                        type: string
                        nullable: true
                      kind:
                        enum:
                          - haproxy
                          - map
                          - crtList
                          - text
                          - yaml
                          - json
                          - resources
                        type: string
                      sensitive:
                        type: boolean
                        nullable: true
                      onlyIfReferenced:
                        type: boolean
                        nullable: true
                      maxBytes:
                        minimum: 1024
                        maximum: 268435456
                        type: integer
                        nullable: true
                      repeatFor:
                        type: string
                        nullable: true
                      whenAnySetting:
                        type: array
                        items:
                          type: string
                        nullable: true
                      requires:
                        type: array
                        items:
                          type: string
                        nullable: true
                      cell:
                        type: object
                        properties:
                          group:
                            type: string
                            nullable: true
                          name:
                            type: string
                            nullable: true
                        x-kubernetes-preserve-unknown-fields: true
                        nullable: true
                    x-kubernetes-preserve-unknown-fields: true
                    x-kubernetes-validations:
                      - rule: "!has(self.templateFile)"
                        message: "templateFile names a file, and in the cluster there is none: put the text into template (`rendergate config --inline` does it, and `--as-values` for Helm)"
                    nullable: true
                check:
                  nullable: true
                  type: object
                  properties:
                    command:
                      minItems: 1
                      type: array
                      items:
                        type: string
                    scope:
                      enum:
                        - full
                        - change
                        - independent
                      type: string
                    timeout:
                      description: From 100ms to 60s.
                      pattern: ^([0-9]{1,9})(ms|s|m|h)$
                      type: string
                    memory:
                      minimum: 16
                      maximum: 65536
                      type: integer
                    concurrency:
                      minimum: 1
                      maximum: 16
                      type: integer
                    messages:
                      nullable: true
                      type: object
                      properties:
                        place:
                          type: string
                        words:
                          type: array
                          items:
                            type: string
                      x-kubernetes-preserve-unknown-fields: true
                  x-kubernetes-preserve-unknown-fields: true
                admission:
                  nullable: true
                  type: object
                  properties:
                    mode:
                      enum:
                        - enforce
                        - warn
                      type: string
                    budget:
                      description: From 100ms to 29s.
                      pattern: ^([0-9]{1,9})(ms|s|m|h)$
                      type: string
                    margin:
                      description: From 0ms to 5s.
                      pattern: ^([0-9]{1,9})(ms|s|m|h)$
                      type: string
                    renderTimeout:
                      description: From 10ms to 29s.
                      pattern: ^([0-9]{1,9})(ms|s|m|h)$
                      type: string
                    queueLength:
                      minimum: 1
                      maximum: 10000
                      type: integer
                    maxBodyBytes:
                      minimum: 1024
                      maximum: 67108864
                      type: integer
                  x-kubernetes-preserve-unknown-fields: true
                render:
                  nullable: true
                  type: object
                  properties:
                    timeout:
                      description: From 100ms to 1h.
                      pattern: ^([0-9]{1,9})(ms|s|m|h)$
                      type: string
                    heap:
                      minimum: 32
                      maximum: 1048576
                      type: integer
                    maxInstanceBytes:
                      minimum: 1024
                      maximum: 268435456
                      type: integer
                    debounce:
                      description: From 0ms to 60s.
                      pattern: ^([0-9]{1,9})(ms|s|m|h)$
                      type: string
                  x-kubernetes-preserve-unknown-fields: true
                apply:
                  nullable: true
                  type: object
                  properties:
                    kinds:
                      nullable: true
                      maxItems: 64
                      type: array
                      items:
                        type: object
                        properties:
                          apiVersion:
                            pattern: ^([a-z0-9.-]+\/)?v[a-z0-9]+$
                            type: string
                          kind:
                            pattern: ^[A-Z][A-Za-z0-9]{0,62}$
                            type: string
                          resource:
                            pattern: ^[a-z][a-z0-9]{0,62}$
                            type: string
                          requires:
                            type: array
                            items:
                              type: string
                          whenAnySetting:
                            type: array
                            items:
                              type: string
                          isolateFailures:
                            type: boolean
                        required:
                          - apiVersion
                          - kind
                          - resource
                        x-kubernetes-preserve-unknown-fields: true
                    namespaces:
                      nullable: true
                      type: array
                      items:
                        pattern: ^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$
                        type: string
                    conflicts:
                      enum:
                        - report
                        - force
                      type: string
                    resync:
                      description: From 1s to 24h.
                      pattern: ^([0-9]{1,9})(ms|s|m|h)$
                      type: string
                  x-kubernetes-preserve-unknown-fields: true
                http:
                  nullable: true
                  type: object
                  properties:
                    origins:
                      type: object
                      additionalProperties:
                        nullable: true
                        type: object
                        properties:
                          interval:
                            description: From 1s to 24h.
                            pattern: ^([0-9]{1,9})(ms|s|m|h)$
                            type: string
                          credentials:
                            pattern: ^[A-Za-z0-9][A-Za-z0-9._-]{0,252}$
                            type: string
                          maxBytes:
                            minimum: 1
                            maximum: 67108864
                            type: integer
                        x-kubernetes-preserve-unknown-fields: true
                    timeout:
                      description: From 100ms to 30s.
                      pattern: ^([0-9]{1,9})(ms|s|m|h)$
                      type: string
                    maxBytes:
                      minimum: 1
                      maximum: 67108864
                      type: integer
                  required:
                    - origins
                  x-kubernetes-preserve-unknown-fields: true
                extraContextSchema:
                  nullable: true
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                extraContext:
                  nullable: true
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
              x-kubernetes-validations:
                - rule: has(self.extends) || has(self.watchedResources)
                  message: watchedResources is required unless extends is set
                - rule: has(self.extends) || has(self.components)
                  message: components is required unless extends is set
                - rule: has(self.extends) || has(self.outputs)
                  message: outputs is required unless extends is set
            status:
              type: object
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                message:
                  type: string
                  description: The first line of the condition that matters most.
                conditions:
                  type: array
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - lastTransitionTime
                      - reason
                      - message
                    properties:
                      type:
                        type: string
                        maxLength: 316
                      status:
                        type: string
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      observedGeneration:
                        type: integer
                        format: int64
                        minimum: 0
                      lastTransitionTime:
                        type: string
                        format: date-time
                      reason:
                        type: string
                        minLength: 1
                        maxLength: 1024
                      message:
                        type: string
                        maxLength: 32768
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: routereports.rendergate.dev
  labels:
    app.kubernetes.io/name: rendergate
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: rendergate.dev
  scope: Namespaced
  names:
    kind: RouteReport
    listKind: RouteReportList
    plural: routereports
    singular: routereport
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Routes
          type: integer
          jsonPath: .report.counts.routes
        - name: Problems
          type: integer
          jsonPath: .report.counts.problems
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          description: What rendergate serves for a namespace.
          type: object
          properties:
            report:
              description: An internal format. Read it with `kubectl rendergate routes` and `status`.
              type: object
              x-kubernetes-preserve-unknown-fields: true
              x-kubernetes-map-type: atomic
---
# Owns the Services of all Gateways. Deleting it deletes them and releases their addresses.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rendergate-gateways
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
---
# If this is created again, as after a rollback to 0.7.0, the hosts that are shared by then are adopted.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rendergate-hosts
  namespace: rendergate
  labels:
    hosts.rendergate.dev/delegate: install
    app.kubernetes.io/name: rendergate
---
# The server's service account and permissions.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rendergate
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rendergate
  labels:
    app.kubernetes.io/name: rendergate
rules:
  - apiGroups:
      - ""
    resources:
      - configmaps
      - namespaces
      - secrets
      - services
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - extensions.kuadrant.io
    resources:
      - oidcpolicies
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - gateway.envoyproxy.io
    resources:
      - clienttrafficpolicies
      - envoyextensionpolicies
      - securitypolicies
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - gateway.kgateway.dev
    resources:
      - trafficpolicies
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - gateway.networking.k8s.io
    resources:
      - backendtlspolicies
      - gatewayclasses
      - gateways
      - grpcroutes
      - httproutes
      - listenersets
      - referencegrants
      - tcproutes
      - tlsroutes
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - gateway.nginx.org
    resources:
      - snippetspolicies
      - wafpolicies
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - kuadrant.io
    resources:
      - authpolicies
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - networking.k8s.io
    resources:
      - ingressclasses
      - ingresses
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - security.istio.io
    resources:
      - authorizationpolicies
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - gateway.networking.k8s.io
    resources:
      - backendtlspolicies/status
      - gatewayclasses/status
      - gateways/status
      - grpcroutes/status
      - httproutes/status
      - listenersets/status
      - tcproutes/status
      - tlsroutes/status
    verbs:
      - patch
  - apiGroups:
      - networking.k8s.io
    resources:
      - ingresses/status
    verbs:
      - patch
  - apiGroups:
      - events.k8s.io
    resources:
      - events
    verbs:
      - create
      - patch
  - apiGroups:
      - rendergate.dev
    resources:
      - routereports
    verbs:
      - list
      - create
      - patch
      - delete
  - apiGroups:
      - admissionregistration.k8s.io
    resources:
      - validatingwebhookconfigurations
    resourceNames:
      - rendergate
    verbs:
      - get
      - list
      - watch
      - patch
  - apiGroups:
      - rbac.authorization.k8s.io
    resources:
      - clusterroles
    resourceNames:
      - rendergate:view-routes
    verbs:
      - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rendergate
  labels:
    app.kubernetes.io/name: rendergate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rendergate
subjects:
  - kind: ServiceAccount
    name: rendergate
    namespace: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rendergate
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
rules:
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    verbs:
      - create
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    resourceNames:
      - rendergate
    verbs:
      - get
      - update
      - patch
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - rendergate-tls
      - rendergate-default-tls
      - rendergate-quarantine
    verbs:
      - get
      - list
      - watch
      - patch
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - rendergate-stream
    verbs:
      - get
      - list
      - watch
      - update
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - rendergate-config
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - rendergate.dev
    resources:
      - renderconfigs
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - rendergate.dev
    resources:
      - renderconfigs/status
    verbs:
      - patch
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - configmaps
    verbs:
      - create
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - rendergate-applied
    verbs:
      - get
      - update
  - apiGroups:
      - ""
    resources:
      - configmaps
      - services
    verbs:
      - get
      - create
      - patch
      - delete
  - apiGroups:
      - ""
    resources:
      - configmaps
      - services
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - rendergate-gateways
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - ""
    resources:
      - secrets
    resourceNames:
      - rendergate-stream
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - events.k8s.io
    resources:
      - events
    verbs:
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rendergate
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rendergate
subjects:
  - kind: ServiceAccount
    name: rendergate
    namespace: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rendergate
  namespace: rendergate-published
  labels:
    app.kubernetes.io/name: rendergate
rules:
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - get
      - list
      - create
      - update
      - delete
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rendergate
  namespace: rendergate-published
  labels:
    app.kubernetes.io/name: rendergate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rendergate
subjects:
  - kind: ServiceAccount
    name: rendergate
    namespace: rendergate
---
# Read-only roles for developers and operators.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
rules:
  - apiGroups:
      - rendergate.dev
    resources:
      - routereports
    verbs:
      - get
      - list
      - watch
metadata:
  name: rendergate:view-routes
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    app.kubernetes.io/name: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rendergate:operator
  labels:
    app.kubernetes.io/name: rendergate
rules:
  - apiGroups:
      - rendergate.dev
    resources:
      - routereports
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - admissionregistration.k8s.io
    resources:
      - validatingwebhookconfigurations
    verbs:
      - list
  - apiGroups:
      - discovery.k8s.io
    resources:
      - endpointslices
    verbs:
      - list
  - apiGroups:
      - networking.k8s.io
    resources:
      - ingresses
    verbs:
      - get
      - list
  - apiGroups:
      - gateway.networking.k8s.io
    resources:
      - gateways
      - grpcroutes
      - httproutes
      - listenersets
      - tcproutes
      - tlsroutes
    verbs:
      - get
      - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rendergate-operator
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
rules:
  - apiGroups:
      - ""
    resources:
      - pods
    verbs:
      - list
  - apiGroups:
      - ""
    resources:
      - pods/proxy
    verbs:
      - get
  - apiGroups:
      - ""
    resources:
      - configmaps
    resourceNames:
      - rendergate-config
      - adopted-hosts
      - rendergate-hosts
    verbs:
      - get
  - apiGroups:
      - coordination.k8s.io
    resources:
      - leases
    resourceNames:
      - rendergate
    verbs:
      - get
  - apiGroups:
      - events.k8s.io
    resources:
      - events
    verbs:
      - list
  - apiGroups:
      - rendergate.dev
    resources:
      - renderconfigs
    verbs:
      - get
---
# The configuration. The server picks up changes without a restart.
apiVersion: v1
kind: ConfigMap
metadata:
  name: rendergate-config
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: server
  annotations:
    rendergate.dev/image: rendergate:0.8.0
data:
  rendergate.yaml: |
    apiVersion: rendergate.dev/v1alpha1
    kind: RenderConfig
    metadata:
      name: haproxy
    spec:
      extends: shipped
      admission:
        mode: enforce
      extraContext:
        controller: rendergate.dev/haproxy
        publishService: rendergate-haproxy
        gateway:
          service:
            type: LoadBalancer
            externalTrafficPolicy: Local
            selector:
              app.kubernetes.io/name: rendergate
              app.kubernetes.io/component: haproxy
---
# The server, which answers admission reviews and renders the HAProxy configuration.
apiVersion: v1
kind: Service
metadata:
  name: rendergate
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: server
spec:
  selector:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: server
  ports:
    - name: https
      port: 443
      targetPort: https
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: rendergate-servers
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: server
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: server
  ports:
    - name: stream
      port: 8444
      targetPort: stream
      protocol: TCP
  publishNotReadyAddresses: true
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rendergate
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: server
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: rendergate
      app.kubernetes.io/component: server
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rendergate
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: server
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: rendergate
      app.kubernetes.io/component: server
  template:
    metadata:
      labels:
        sidecar.istio.io/inject: "false"
        istio.io/dataplane-mode: none
        app.kubernetes.io/name: rendergate
        app.kubernetes.io/component: server
      annotations:
        linkerd.io/inject: disabled
        rendergate.dev/check-digest: ef041e8e50bce0c038a31f8ab9a8d66817138008b099df8eac94a63a053cd647
    spec:
      serviceAccountName: rendergate
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 50
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: rendergate
                    app.kubernetes.io/component: server
                matchLabelKeys:
                  - pod-template-hash
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: rendergate
              app.kubernetes.io/component: server
          matchLabelKeys:
            - pod-template-hash
      initContainers:
        - name: checker
          image: rendergate:0.8.0
          restartPolicy: Always
          command:
            - perl
            - /app/deploy/no-network.pl
            - node
            - /app/dist/bin/rendergate.js
          args:
            - checker
            - --socket
            - /var/run/rendergate-checker/checker.sock
            - --config
            - /etc/rendergate
          livenessProbe:
            exec:
              command:
                - perl
                - -e
                - |
                  # Exits with 0 if a checker answers at the socket. A start of Node.js would take ten times the CPU of the idle checker.
                  use IO::Socket::UNIX;
                  alarm 20;
                  my $checker = IO::Socket::UNIX->new(Peer => $ARGV[0]) or die "no checker listens at $ARGV[0]\n";
                  print $checker "GET /healthz HTTP/1.0\r\n\r\n";
                  my $status = <$checker>;
                  exit($status =~ / 200 / ? 0 : 1);
                - /var/run/rendergate-checker/checker.sock
            initialDelaySeconds: 10
            periodSeconds: 30
            timeoutSeconds: 30
            failureThreshold: 5
          resources:
            requests:
              cpu: 50m
              memory: 48Mi
            limits:
              memory: 3712Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
            runAsUser: 65533
            runAsGroup: 65533
          volumeMounts:
            - name: config
              mountPath: /etc/rendergate
              readOnly: true
            - name: checker-socket
              mountPath: /var/run/rendergate-checker
            - name: checker-tmp
              mountPath: /tmp
      containers:
        - name: rendergate
          image: rendergate:0.8.0
          args:
            - serve
            - --kube
            - --namespace
            - rendergate
            - --service
            - rendergate
            - --publish-secret
            - rendergate-published/rendergate-published
            - --followers
            - rendergate-haproxy-followers
            - --secret-only
            - --stream-port
            - "8444"
            - --stream-address
            - rendergate-servers.rendergate.svc:8444
            - --leader-elect
            - --webhook-configuration
            - rendergate
            - --checker-socket
            - /var/run/rendergate-checker/checker.sock
            - --tls-secret
            - rendergate-tls
            - --route-reports
            - rendergate:view-routes
            - --config
            - /etc/rendergate
            - --config-map
            - rendergate-config
            - --output
            - /var/run/rendergate/output
            - --certs
            - /var/run/rendergate/certs
            - --port
            - "8443"
            - --health-port
            - "8081"
            - --propagation
            - "10"
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.name
            - name: POD_UID
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.uid
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.namespace
            - name: POD_IP
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: status.podIP
          ports:
            - name: https
              containerPort: 8443
              protocol: TCP
            - name: health
              containerPort: 8081
              protocol: TCP
            - name: stream
              containerPort: 8444
              protocol: TCP
          startupProbe:
            httpGet:
              path: /livez
              port: health
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 120
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          livenessProbe:
            httpGet:
              path: /livez
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 80m
              memory: 176Mi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: config
              mountPath: /etc/rendergate
              readOnly: true
            - name: run
              mountPath: /var/run/rendergate
            - name: tmp
              mountPath: /tmp
            - name: token
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
            - name: checker-socket
              mountPath: /var/run/rendergate-checker
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: rendergate-config
            items:
              - key: rendergate.yaml
                path: rendergate.yaml
        - name: run
          emptyDir:
            medium: Memory
        - name: tmp
          emptyDir:
            medium: Memory
        - name: token
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 3607
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - key: ca.crt
                      path: ca.crt
              - downwardAPI:
                  items:
                    - path: namespace
                      fieldRef:
                        apiVersion: v1
                        fieldPath: metadata.namespace
        - name: checker-socket
          emptyDir:
            medium: Memory
        - name: checker-tmp
          emptyDir:
            medium: Memory
---
# The traffic allowed to and from the server.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rendergate
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: server
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: rendergate
      app.kubernetes.io/component: server
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - ports:
        - port: 8443
          protocol: TCP
        - port: 8081
          protocol: TCP
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: rendergate
              app.kubernetes.io/component: haproxy
      ports:
        - port: 8444
          protocol: TCP
  egress:
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: openshift-dns
      ports:
        - port: 5353
          protocol: UDP
        - port: 5353
          protocol: TCP
    - ports:
        - port: 443
          protocol: TCP
        - port: 6443
          protocol: TCP
        - port: 8443
          protocol: TCP
        - port: 16443
          protocol: TCP
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: rendergate
              app.kubernetes.io/component: server
      ports:
        - port: 8443
          protocol: TCP
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: rendergate
              app.kubernetes.io/component: haproxy
      ports:
        - port: 8081
          protocol: TCP
---
# HAProxy, with a sidecar that fetches the published configuration.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rendergate-haproxy
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rendergate-haproxy
  namespace: rendergate-published
  labels:
    app.kubernetes.io/name: rendergate
rules:
  - apiGroups:
      - ""
    resources:
      - secrets
    verbs:
      - get
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rendergate-haproxy
  namespace: rendergate-published
  labels:
    app.kubernetes.io/name: rendergate
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rendergate-haproxy
subjects:
  - kind: ServiceAccount
    name: rendergate-haproxy
    namespace: rendergate
---
apiVersion: v1
kind: Service
metadata:
  name: rendergate-haproxy
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: haproxy
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: haproxy
  ports:
    - name: http
      port: 80
      targetPort: http
      protocol: TCP
    - name: https
      port: 443
      targetPort: https
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: rendergate-haproxy-followers
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: haproxy
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: haproxy
  ports:
    - name: follow
      port: 8081
      targetPort: follow
      protocol: TCP
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rendergate-haproxy
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: haproxy
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: rendergate
      app.kubernetes.io/component: haproxy
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rendergate-haproxy
  namespace: rendergate
  labels:
    app.kubernetes.io/name: rendergate
    app.kubernetes.io/component: haproxy
spec:
  replicas: 2
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: rendergate
      app.kubernetes.io/component: haproxy
  template:
    metadata:
      labels:
        app.kubernetes.io/name: rendergate
        app.kubernetes.io/component: haproxy
    spec:
      serviceAccountName: rendergate-haproxy
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: rendergate
                    app.kubernetes.io/component: haproxy
                matchLabelKeys:
                  - pod-template-hash
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: rendergate
              app.kubernetes.io/component: haproxy
          matchLabelKeys:
            - pod-template-hash
      containers:
        - name: haproxy
          image: rendergate:0.8.0
          command:
            - sh
            - -c
            - |
              #!/bin/sh
              # Starts HAProxy on the newest output of rendergate or, if that does not load, on the last fully checked one.
              # See docs/concepts/proxy-updates.md#state-across-reloads.
              case $#:$1:$2 in
                [012]:*) false ;;
                *:/*:/*) ;;
                *) false ;;
              esac || {
                echo 'usage: start-haproxy.sh /OUTPUT_DIRECTORY /MASTER_SOCKET haproxy [OPTION...]' >&2
                exit 2
              }
              output=$1 socket=$2 pid= loading= status=1
              shift 2
              export RENDERGATE_MASTER_SOCKET="$socket"
              # The image sets these for Node.js.
              unset MALLOC_MMAP_THRESHOLD_ MALLOC_ARENA_MAX
              # A startup probe must not see the file of an earlier start.
              rm -f "$socket.pid"

              say() { echo "start-haproxy: $*" >&2; }

              # HAProxy accepts a socket path of 97 characters, and a Gateway's private socket adds 19 to this one.
              [ ${#socket} -le 78 ] || say "HAProxy may fail to bind the sockets beside $socket; use a path of at most 78 characters"

              # The limits of this container, which haproxy.cfg reads. See docs/guides/sizing.md#connections.
              memory=${HAPROXY_MEMORY:-2147483648} request=${HAPROXY_CPU_REQUEST:-0} cpus=${HAPROXY_CPU_LIMIT:-64}
              case $memory$request$cpus in *[!0-9]*)
                say 'HAPROXY_MEMORY, HAPROXY_CPU_REQUEST and HAPROXY_CPU_LIMIT must be whole numbers of bytes and CPUs'
                exit 2
                ;;
              esac
              min() { echo $(($1 < $2 ? $1 : $2)); }
              # Clients get three quarters, and idle ones then take two fifths of the memory. Each connection can need two files.
              maxconn=$(min $((memory / 65536)) 160000) files=$(ulimit -Hn)
              [ "$files" = unlimited ] || maxconn=$(min "$maxconn" $((files * 9 / 20)))
              # HAProxy raises this limit to the size of its table of files, but never lowers it. With a higher limit, a command
              # from the master can get a file beyond that table while all sockets are in use, and the worker crashes.
              ulimit -Sn 64
              threads=$(min $((request > 2 ? 2 * request : 4)) "$(min "$cpus" 64)")
              export HAPROXY_MEMORY="$memory" RENDERGATE_MAXCONN="$maxconn" RENDERGATE_THREADS="$threads"

              # Without a limit, cgroup v2 has "max", and v1 has a number near 2^63.
              read_limit() {
                { read -r limit <"$cgroup/memory.max" || read -r limit <"$cgroup/memory.limit_in_bytes"; } && [ "$limit" -lt $((1 << 62)) ]
              }
              # The limit is read each time, because the kubelet can resize a running container.
              read_cgroup() {
                [ -n "$cgroup" ] && read_limit && known_limit=$limit || return
                read -r used <"$cgroup/memory.current" || read -r used <"$cgroup/memory.usage_in_bytes" || return
                read -r bytes <"$cgroup/memory.kmem.tcp.usage_in_bytes" && used=$((used + bytes))
                cached=
                while read -r name bytes; do
                  case $name in active_file | inactive_file) cached=$((cached + bytes)) ;; esac
                done <"$cgroup/memory.stat"
                [ -n "$cached" ] && used=$((used > cached ? used - cached : 0))
              }
              # rendergate sends a line with the workers' process IDs. The answer has the memory in use, its limit, and the open
              # files of the last worker. The memory is that of this container without cached files, or else that of the workers.
              gauge() {
                while IFS=: read -r _ controller path; do
                  case $controller in '') v2=$path ;; memory) v1=$path ;; esac
                done </proc/self/cgroup
                root=${RENDERGATE_CGROUP_ROOT:-/sys/fs/cgroup}
                for cgroup in "$root$v2" "$root" "$root/memory$v1" "$root/memory" ''; do
                  read_limit && [ "$limit" -le "$memory" ] && break
                done
                known_limit=$memory told=
                while read -r workers; do
                  if read_cgroup; then
                    told=
                  else
                    [ -n "$told" ] || say "cannot read a memory limit and its use in ${cgroup:-$root}, so the protection against overload counts only the workers' own memory, without socket buffers" 2>&3
                    used=0 limit=$known_limit told=yes
                    for worker in $workers; do
                      while read -r name kib _; do [ "$name" != RssAnon: ] || used=$((used + kib * 1024)); done <"/proc/$worker/status"
                    done
                  fi
                  set -- "/proc/${workers##* }"/fd/*
                  echo "$used $limit $#"
                done
              }
              for pipe in "$socket.ask" "$socket.used"; do [ -p "$pipe" ] || mkfifo -m 600 "$pipe" || exit 1; done
              gauge <>"$socket.ask" 1<>"$socket.used" 3>&2 2>/dev/null &
              trap "kill $!" EXIT

              # SIGUSR1 lets open requests finish.
              stop() {
                [ -z "$loading" ] || say 'stopped while loading; if the startup probe failed, raise haproxy.startupTimeoutSeconds'
                [ -n "$pid" ] || exit 1
                # HAProxy discards the signal while it loads, and a reload after the signal starts a new worker.
                while kill -USR1 "$pid"; do sleep 2; done >/dev/null 2>&1 &
                wait "$pid"
                status=$?
                kill $! 2>/dev/null
                exit "$status"
              }
              trap stop TERM INT USR1

              echo 1 >"$socket.servers" || exit 1
              # /readyz is answered through this link, so it fails once the link is removed, also after a reload.
              ln -sfn "$socket.status" "$socket.serving" && export RENDERGATE_SHOWS_DRAIN=1
              # Pins the release that is being loaded. Where the output is read-only, rendergate creates this link.
              ln -sfn "$socket.config" "$output/starting" 2>/dev/null
              # HAProxy reuses its arguments at each reload, so it reads through a link that this one replaces after the start.
              # rendergate sends no reload while this link exists, so it must also exist between two attempts.
              ln -sfn "$output/current" "$socket.next" || exit 1

              # In a Pod, the follower starts beside this script. It fetches the fallback when HAProxy runs, or when the marker asks for it.
              await_output() {
                [ -e "$1" ] || say "waiting for $1"
                case $1 in
                  "$output/current") until [ -e "$1" ]; do sleep 0.05; done ;;
                  *)
                    echo >"$socket.fallback"
                    tries=100
                    until [ -e "$1" ] || [ $((tries -= 1)) -lt 0 ]; do sleep 0.1; done
                    ;;
                esac
              }

              for candidate in "$output/current" "$output/verified/current"; do
                [ -z "$RENDERGATE_AWAITS_OUTPUT" ] || await_output "$candidate"
                release=$(cd -P "$candidate" 2>/dev/null && pwd) || {
                  say "$candidate does not exist"
                  continue
                }
                rm -f "$socket.pid" && ln -sfn "$release" "$socket.config" || exit 1
                case $candidate in "$output/current") rm -f "$socket.fallback" ;; *) echo >"$socket.fallback" ;; esac
                say "loading $release"
                # From this variable, rendergate knows what the first worker has loaded, and need not reload it.
                RENDERGATE_FIRST_RELEASE=${release##*/} "$@" -W -db -S "$socket,mode,600" -p "$socket.pid" -C "$socket.config" -f haproxy.cfg &
                pid=$! loading=yes
                while [ ! -s "$socket.pid" ] && kill -0 "$pid" 2>/dev/null; do sleep 0.05; done
                loading=
                [ ! -s "$socket.pid" ] || mv -fT "$socket.next" "$socket.config" 2>/dev/null
                wait "$pid"
                status=$? pid=
                [ "$status" != 137 ] || say 'HAProxy was killed; if it ran out of memory, raise haproxy.resources.limits.memory'
                [ ! -s "$socket.pid" ] || break
                say "$candidate did not load (exit code $status)"
              done
              rm -f "$socket.fallback" "$socket.next"
              exit "$status"
            - start-haproxy
          args:
            - /var/run/haproxy-config
            - /var/run/haproxy-master/master.sock
            - haproxy
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
            - name: https
              containerPort: 8443
              protocol: TCP
            - name: status
              containerPort: 8404
              protocol: TCP
          env:
            - name: RENDERGATE_HTTP_PORT
              value: "8080"
            - name: RENDERGATE_HTTPS_PORT
              value: "8443"
            - name: RENDERGATE_STATUS_PORT
              value: "8404"
            - name: RENDERGATE_AWAITS_OUTPUT
              value: "1"
            - name: RENDERGATE_NODE
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: spec.nodeName
            - name: HAPROXY_MEMORY
              valueFrom:
                resourceFieldRef:
                  containerName: haproxy
                  resource: limits.memory
                  divisor: "1"
            - name: HAPROXY_CPU_REQUEST
              valueFrom:
                resourceFieldRef:
                  containerName: haproxy
                  resource: requests.cpu
                  divisor: "1"
            - name: HAPROXY_CPU_LIMIT
              valueFrom:
                resourceFieldRef:
                  containerName: haproxy
                  resource: limits.cpu
                  divisor: "1"
          startupProbe:
            exec:
              command:
                - sh
                - -c
                - test -s /var/run/haproxy-master/master.sock.pid && test -e /var/run/haproxy-config/ready
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 2400
          readinessProbe:
            httpGet:
              path: /healthz
              port: status
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          livenessProbe:
            httpGet:
              path: /healthz
              port: status
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          lifecycle:
            preStop:
              exec:
                command:
                  - sh
                  - -c
                  - rm -f /var/run/haproxy-master/master.sock.serving; sleep 40
          resources:
            requests:
              cpu: 250m
              memory: 96Mi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: config
              mountPath: /var/run/haproxy-config
              readOnly: true
            - name: master
              mountPath: /var/run/haproxy-master
        - name: follow
          image: rendergate:0.8.0
          args:
            - follow
            - --kube
            - --namespace
            - rendergate-published
            - --secret
            - rendergate-published
            - --output
            - /var/run/haproxy-config
            - --confirm-endpoints
            - --reload-socket
            - /var/run/haproxy-master/master.sock
            - --health-port
            - "8081"
            - --ready-file
            - /var/run/haproxy-config/ready
            - --reload-interval
            - "3"
          resources:
            requests:
              cpu: 20m
              memory: 80Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          volumeMounts:
            - name: config
              mountPath: /var/run/haproxy-config
            - name: master
              mountPath: /var/run/haproxy-master
            - name: tmp
              mountPath: /tmp
            - name: token
              mountPath: /var/run/secrets/kubernetes.io/serviceaccount
              readOnly: true
          command:
            - sh
            - -c
            - |
              #!/bin/sh
              # Usage: restart-follower.sh READY_FILE COMMAND...
              # Runs `rendergate follow`, which creates READY_FILE once it has worked. Until then its failures are left to the kubelet.
              # After that this script restarts it. A Pod is not Ready while one of its containers is down, and the followers of all
              # Pods read the same input, so a crash would otherwise take every HAProxy out of the Service.
              # It cannot outlast the container's memory limit: with cgroup v2, the kernel kills this script together with the follower.
              ready=$1
              shift
              child=
              stopping=
              trap 'stopping=1; kill -TERM $child 2>/dev/null' TERM INT

              # Sets status. A signal interrupts the first wait.
              run() {
                "$@" &
                child=$!
                [ -z "$stopping" ] || kill -TERM $child
                wait $child
                status=$?
                while kill -0 $child 2>/dev/null; do
                  wait $child
                  status=$?
                done
              }

              while :; do
                run "$@"
                [ -z "$stopping" ] && [ -e "$ready" ] || exit $status
                echo "restart-follower: the follower ended with status $status; HAProxy gets no updates until it has restarted" >&2
                run sleep 3
                [ -z "$stopping" ] || exit 0
              done
            - restart-follower
            - /var/run/haproxy-config/ready
            - node
            - /app/dist/bin/rendergate.js
          ports:
            - name: follow
              containerPort: 8081
              protocol: TCP
          env:
            - name: HAPROXY_MEMORY
              valueFrom:
                resourceFieldRef:
                  containerName: haproxy
                  resource: limits.memory
                  divisor: "1"
            - name: RENDERGATE_POD
              valueFrom:
                fieldRef:
                  apiVersion: v1
                  fieldPath: metadata.name
          startupProbe:
            exec:
              command:
                - sh
                - -c
                - test -w /var/run/haproxy-config
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 600
          lifecycle:
            preStop:
              sleep:
                seconds: 40
      volumes:
        - name: config
          emptyDir:
            medium: Memory
        - name: master
          emptyDir:
            medium: Memory
        - name: tmp
          emptyDir:
            medium: Memory
        - name: token
          projected:
            sources:
              - serviceAccountToken:
                  path: token
                  expirationSeconds: 3607
              - configMap:
                  name: kube-root-ca.crt
                  items:
                    - key: ca.crt
                      path: ca.crt
              - downwardAPI:
                  items:
                    - path: namespace
                      fieldRef:
                        apiVersion: v1
                        fieldPath: metadata.namespace
---
# Ingresses of this class are reviewed and served.
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: rendergate
  labels:
    app.kubernetes.io/name: rendergate
spec:
  controller: rendergate.dev/haproxy
---
# The admission webhooks. The review rules and caBundle are left out on purpose: they are added once a replica can
# answer, so a failed install blocks nothing. Applying this file again keeps them. See docs/concepts/admission.md.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: rendergate
  labels:
    app.kubernetes.io/name: rendergate
  annotations:
    admissions.enforcer/disabled: "true"
webhooks:
  - name: validate.rendergate.dev
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        namespace: rendergate
        name: rendergate
        path: /validate
        port: 443
    sideEffects: NoneOnDryRun
    timeoutSeconds: 29
    failurePolicy: Fail
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - rendergate
            - rendergate-published
            - kube-system
  - name: renderconfigs.rendergate.dev
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        namespace: rendergate
        name: rendergate
        path: /validate
        port: 443
    sideEffects: NoneOnDryRun
    timeoutSeconds: 10
    failurePolicy: Ignore
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values:
            - rendergate
    rules:
      - apiGroups:
          - rendergate.dev
        apiVersions:
          - v1alpha1
        operations:
          - CREATE
          - UPDATE
          - DELETE
        resources:
          - renderconfigs
        scope: Namespaced
      - apiGroups:
          - ""
        apiVersions:
          - v1
        operations:
          - UPDATE
        resources:
          - configmaps
        scope: Namespaced
    matchConditions:
      - name: own-config
        expression: request.resource.resource != 'configmaps' || request.name == 'rendergate-config'
  - name: dependencies.rendergate.dev
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        namespace: rendergate
        name: rendergate
        path: /validate
        port: 443
    sideEffects: NoneOnDryRun
    timeoutSeconds: 10
    failurePolicy: Ignore
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - rendergate
            - rendergate-published
            - kube-system
  - name: best-effort.rendergate.dev
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        namespace: rendergate
        name: rendergate
        path: /validate
        port: 443
    sideEffects: NoneOnDryRun
    timeoutSeconds: 10
    failurePolicy: Ignore
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - rendergate-published
            - kube-system
  - name: probe.rendergate.dev
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        namespace: rendergate
        name: rendergate
        path: /validate
        port: 443
    sideEffects: NoneOnDryRun
    timeoutSeconds: 10
    failurePolicy: Fail
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values:
            - rendergate
    rules:
      - apiGroups:
          - coordination.k8s.io
        apiVersions:
          - v1
        operations:
          - CREATE
        resources:
          - leases
        scope: Namespaced
    matchConditions:
      - name: probe-only
        expression: request.dryRun && object.metadata.name == 'rendergate-webhook-probe'
