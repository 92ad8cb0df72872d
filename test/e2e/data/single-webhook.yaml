# The registration of the previous release, which set rules and matchConditions itself.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: rendergate
  labels:
    app.kubernetes.io/name: rendergate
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
    sideEffects: None
    timeoutSeconds: 10
    failurePolicy: Fail
    matchConditions:
      - name: no-subresource
        expression: "!has(request.subResource) || request.subResource == ''"
      - name: no-lease
        expression: "!(request.resource.group == 'coordination.k8s.io' && request.resource.resource == 'leases')"
      - name: selected-secrets
        expression: request.resource.group != '' || request.resource.resource != 'secrets' || ([object, oldObject].exists(o, o != null && (has(o.type) && string(o.type) == "kubernetes.io/tls")))
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values:
            - rendergate
            - rendergate-published
            - kube-system
    rules:
      - apiGroups:
          - networking.k8s.io
        apiVersions:
          - v1
        operations:
          - CREATE
          - UPDATE
          - DELETE
        resources:
          - ingressclasses
        scope: Cluster
      - apiGroups:
          - networking.k8s.io
        apiVersions:
          - v1
        operations:
          - CREATE
          - UPDATE
          - DELETE
        resources:
          - ingresses
        scope: Namespaced
      - apiGroups:
          - ""
        apiVersions:
          - v1
        operations:
          - CREATE
          - UPDATE
          - DELETE
        resources:
          - secrets
        scope: Namespaced
      - apiGroups:
          - ""
        apiVersions:
          - v1
        operations:
          - CREATE
          - UPDATE
          - DELETE
        resources:
          - services
        scope: Namespaced
  - name: renderconfigs.rendergate.dev
    admissionReviewVersions:
      - v1
    clientConfig:
      service:
        namespace: rendergate
        name: rendergate
        path: /validate
        port: 443
    sideEffects: None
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
