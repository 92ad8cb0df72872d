foreign-policy:
  sources:
    - securitypolicies
    - clienttrafficpolicies
    - envoyextensionpolicies
    - authorizationpolicies
    - trafficpolicies
    - authpolicies
    - oidcpolicies
    - snippetspolicies
    - wafpolicies
  group: foreign-policies
  kind: text
  templateFile: foreign-policies/policy.eta
  effects: [publishValue, recordEvent]
gateway-class:
  sources: [gatewayclasses]
  requires: [gatewayclasses, gateways]
  group: gateway-class
  kind: text
  templateFile: gateway/class.eta
  effects: [recordEvent, statusPatch, declareTraffic]
reference-grant:
  sources: [referencegrants]
  requires: [gatewayclasses, gateways, referencegrants]
  group: reference-grant
  kind: text
  templateFile: gateway/reference-grant.eta
  effects: [publishValue, recordEvent]
namespaces-by-label:
  sources: [namespaces]
  requires: [gatewayclasses, gateways, namespaces]
  group: namespaces-by-label
  kind: text
  templateFile: gateway/index/namespaces.eta
  effects: [publishValue]
listener-index:
  sources: [gateways, listenersets]
  requires: [gatewayclasses, gateways]
  group: listener-index
  kind: text
  templateFile: gateway/index/index.eta
  optionalConsumes: [namespaces-by-label]
  effects: [publishValue]
# In the group of Ingresses, with which it shares certs/ and secrets/.
gateway:
  sources: [gateways]
  requires: [gatewayclasses, gateways]
  group: routing
  kind: text
  templateFile: gateway/gateway.eta
  optionalConsumes: [foreign-policies, reference-grant]
  effects: [publishValue, recordEvent, declareTraffic]
listenerset:
  sources: [listenersets]
  requires: [gatewayclasses, gateways, listenersets]
  group: routing
  kind: text
  templateFile: gateway/listener-sets/listener-set.eta
  consumes: [listener-index]
  optionalConsumes: [host-adoption, host-claims, host-wildcards, foreign-policies, reference-grant]
  effects: [publishValue, recordEvent]
parent-rules:
  sources: [gateways, listenersets]
  requires: [gatewayclasses, gateways]
  group: parent-rules
  kind: haproxy
  # An object whose access rules have none of these is not complete, and its routes refuse every request.
  whenAnyPathExists:
    - $.metadata.annotations['rendergate.dev/allow-source-range']
    - $.metadata.annotations['rendergate.dev/deny-source-range']
    - $.metadata.annotations['rendergate.dev/auth-secret']
    - $.metadata.annotations['rendergate.dev/auth-url']
    - $.metadata.annotations['rendergate.dev/jwt-provider']
    - $.metadata.annotations['rendergate.dev/jwt-secret']
  templateFile: gateway/access/rules.eta
  consumes: [routing]
  effects: [publishValue, recordEvent]
parent-sections:
  sources: [gateways, listenersets]
  requires: [gatewayclasses, gateways]
  group: backends
  kind: haproxy
  whenAnyPathExists:
    - $.metadata.annotations['rendergate.dev/auth-secret']
    - $.metadata.annotations['rendergate.dev/auth-url']
  templateFile: gateway/access/sections.eta
  consumes: [routing, parent-rules]
gateway-listeners:
  sources: [gateways]
  requires: [gatewayclasses, gateways]
  group: gateway-listeners
  kind: crtList
  templateFile: gateway/listeners/merge.eta
  consumes: [routing]
  optionalConsumes: [host-adoption, host-claims, host-wildcards]
  effects: [publishValue, declareTraffic]
gateway-plan:
  sources: [gateways]
  requires: [gatewayclasses, gateways]
  group: gateways
  kind: text
  templateFile: gateway/plan.eta
  consumes: [routing, gateway-listeners]
  optionalConsumes: [node-addresses]
  effects: [publishValue, recordEvent, declareTraffic]
listenerset-plan:
  sources: [listenersets]
  requires: [gatewayclasses, gateways, listenersets]
  group: listener-sets
  kind: text
  templateFile: gateway/listener-sets/plan.eta
  consumes: [routing, gateway-listeners, gateways]
  effects: [publishValue, recordEvent, declareTraffic]
gateway-sockets:
  sources: [gateways]
  requires: [gatewayclasses, gateways]
  group: gateway-sockets
  kind: haproxy
  templateFile: gateway/sockets/sockets.eta
  consumes: [gateways]
  optionalConsumes: [listener-sets]
gateway-service:
  sources: [gateways]
  requires: [gatewayclasses, gateways]
  group: gateway-services
  kind: resources
  templateFile: gateway/service/service.eta
  consumes: [gateways]
gateway-status:
  sources: [gateways, listenersets]
  requires: [gatewayclasses, gateways]
  group: gateway-status
  kind: text
  templateFile: gateway/status/status.eta
  consumes: [gateways]
  optionalConsumes: [routes, listener-sets]
  effects: [statusPatch]
