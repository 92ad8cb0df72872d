# The rendered Services, with the address and the Pod ports of each Gateway.
gatewayServices:
  apiVersion: v1
  kind: Service
  resource: services
  requires: [gateways]
  labelSelector: gateway.rendergate.dev/namespace
  indexBy: ["$.metadata.name"]
  ignoreFields: ["$.metadata.annotations", "$.metadata.finalizers", "$.status.conditions"]
# The owner of the Gateways' Services. Uninstalling deletes it, and the garbage collector deletes them.
gatewayOwner:
  apiVersion: v1
  kind: ConfigMap
  resource: configmaps
  requires: [gateways]
  fieldSelector: metadata.name=rendergate-gateways
  ignoreFields: ["$.metadata.annotations", "$.metadata.labels"]
# The rendered records of delegates and of adopted hosts. See delegates.ts and adopted-list.ts in features/host-ownership.
hostDelegates:
  apiVersion: v1
  kind: ConfigMap
  resource: configmaps
  whenAnySetting: [hostOwnership]
  optional: true
  absentIfForbidden: {}
  renderedIn: host-delegates.yaml
  labelSelector: hosts.rendergate.dev/delegate
  indexBy: ["$.metadata.name"]
# The proxies that share rate limits. They also name the zone of each node that runs one, so Nodes need not be watched.
proxyEndpoints:
  apiVersion: discovery.k8s.io/v1
  kind: EndpointSlice
  resource: endpointslices
  ignoreFields: ["$.metadata.annotations", "$.metadata.generation"]
# The certificate with which those proxies ask each other. The leader issues it.
proxyCredentials:
  apiVersion: v1
  kind: Secret
  resource: secrets
  fieldSelector: metadata.name=rendergate-stream
  optional: true
  absentIfForbidden: {}
  ignoreFields: ["$.metadata.annotations", "$.metadata.labels", "$.data['stream.json']"]
# For publishService. Every served Ingress reads that Service, so fields that hold no address are ignored.
services:
  apiVersion: v1
  kind: Service
  resource: services
  indexBy: ["$.metadata.name"]
  ignoreFields:
    - $.metadata.annotations
    - $.metadata.finalizers
    - $.metadata.generation
    - $.metadata.labels
    - $.spec.externalTrafficPolicy
    - $.spec.healthCheckNodePort
    - $.spec.loadBalancerSourceRanges
    - $.spec.ports
    - $.spec.selector
    - $.status.conditions
