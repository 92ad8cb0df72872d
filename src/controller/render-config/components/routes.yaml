httproute:
  sources: [httproutes, grpcroutes]
  requires: [gatewayclasses, gateways]
  group: routes
  kind: text
  templateFile: routes/route.eta
  consumes: [gateways, listener-index]
  optionalConsumes: [host-adoption, host-claims, host-wildcards, listener-sets, foreign-policies, reference-grant]
  effects: [publishValue, recordEvent, statusPatch, declareTraffic]
route-backend-claims:
  sources: [httproutes, grpcroutes, tlsroutes, tcproutes]
  requires: [gatewayclasses, gateways]
  group: backend-claims
  kind: haproxy
  templateFile: proxy/claims.eta
  consumes: [routes, gateways, parent-rules]
  optionalConsumes: [cluster-addresses, reference-grant, proxy-zones]
  effects: [publishValue]
httproute-backends:
  sources: [httproutes, grpcroutes]
  requires: [gatewayclasses, gateways]
  group: backends
  kind: haproxy
  templateFile: proxy/backends.eta
  consumes: [routes, gateways, parent-rules]
  optionalConsumes: [cluster-addresses, reference-grant, proxy-zones, backend-claims]
  effects: [backendPlan, recordEvent, declareTraffic]
# In the group of Gateways, which every route reads.
backend-tls:
  sources: [backendtlspolicies]
  requires: [gatewayclasses, gateways, backendtlspolicies]
  group: gateways
  kind: text
  templateFile: backend-tls/policy.eta
  effects: [publishValue]
backend-tls-system-cas:
  sources: [backendtlspolicies]
  requires: [gatewayclasses, gateways, backendtlspolicies]
  group: backends
  kind: haproxy
  whenAnyPathExists: ["$.spec.validation.wellKnownCACertificates"]
  templateFile: backend-tls/system-cas.eta
  effects: [backendPlan]
backend-tls-status:
  sources: [backendtlspolicies]
  requires: [gatewayclasses, gateways, backendtlspolicies]
  group: backend-tls
  kind: text
  templateFile: backend-tls/status.eta
  consumes: [gateways]
  optionalConsumes: [routes]
  effects: [publishValue, recordEvent, statusPatch, declareTraffic]
gateway-listener-map:
  sources: [gateways]
  requires: [gatewayclasses, gateways]
  group: gateway-listener-map
  kind: map
  templateFile: gateway/listeners/map.eta
  consumes: [gateways, gateway-listeners]
  optionalConsumes: [listener-sets]
httproute-index:
  sources: [httproutes, grpcroutes]
  requires: [gatewayclasses, gateways]
  group: httproute-index
  kind: map
  templateFile: routes/index.eta
  consumes: [routes]
  optionalConsumes: [backend-claims]
  effects: [recordEvent]
httproute-patterns:
  sources: [httproutes, grpcroutes]
  requires: [gatewayclasses, gateways]
  group: httproute-patterns
  kind: map
  templateFile: routes/patterns.eta
  consumes: [routes]
  optionalConsumes: [backend-claims]
  effects: [recordEvent]
