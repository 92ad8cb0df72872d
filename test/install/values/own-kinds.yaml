config:
  watchedResources:
    tlsroutes: { apiVersion: gateway.networking.k8s.io/v1alpha2, kind: TLSRoute, resource: tlsroutes }
    policies: { apiVersion: gateway.networking.k8s.io/v1, kind: BackendTLSPolicy, resource: backendtlspolicies }
    tcproutes: { enabled: false }
