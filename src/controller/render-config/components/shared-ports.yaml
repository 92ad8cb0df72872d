shared-hosts:
  sources: [gateways, httproutes, grpcroutes]
  requires: [gatewayclasses, gateways]
  whenAnySetting: [sharedGateway, extraIngressClasses.*.sharedGateway]
  group: shared-hosts
  kind: text
  templateFile: shared-ports/hosts.eta
  consumes: [routing, gateways]
  optionalConsumes: [routes, listener-sets]
  effects: [publishValue, recordEvent, declareTraffic]
gateway-hosts-map:
  sources: [httproutes, grpcroutes]
  requires: [gatewayclasses, gateways]
  whenAnySetting: [sharedGateway, extraIngressClasses.*.sharedGateway]
  group: gateway-hosts-map
  kind: map
  templateFile: shared-ports/hosts-map.eta
  consumes: [routing, routes, gateways, shared-hosts]
  optionalConsumes: [listener-sets]
  effects: [recordEvent]
gateway-wildcards-map:
  sources: [httproutes, grpcroutes]
  requires: [gatewayclasses, gateways]
  whenAnySetting: [sharedGateway, extraIngressClasses.*.sharedGateway]
  group: gateway-wildcards-map
  kind: map
  templateFile: shared-ports/wildcards-map.eta
  consumes: [routing, routes, gateways]
  optionalConsumes: [listener-sets]
shared-certificate-offers:
  sources: [gateways, listenersets]
  requires: [gatewayclasses, gateways]
  whenAnySetting: [sharedGateway, extraIngressClasses.*.sharedGateway]
  group: shared-tls
  kind: text
  templateFile: shared-ports/offers.eta
  consumes: [routing, gateway-listeners, gateways]
  optionalConsumes: [listener-sets]
  effects: [publishValue]
# These two are in the groups of Ingresses, with which they share crt-list.txt.
shared-host-certificates:
  sources: [gateways, listenersets]
  requires: [gatewayclasses, gateways]
  whenAnySetting: [sharedGateway, extraIngressClasses.*.sharedGateway]
  group: host-certificates
  kind: text
  templateFile: shared-ports/chosen.eta
  consumes: [routing, shared-tls, shared-hosts]
  effects: [publishValue, declareTraffic]
shared-crt-list:
  sources: [gateways, listenersets]
  requires: [gatewayclasses, gateways]
  whenAnySetting: [sharedGateway, extraIngressClasses.*.sharedGateway]
  group: crt-list
  kind: crtList
  templateFile: shared-ports/crt-list.eta
  consumes: [routing, shared-tls, host-certificates]
  effects: [recordEvent]
