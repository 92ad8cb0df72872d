stream-sockets:
  sources: [gateways]
  requires: [gatewayclasses, gateways]
  group: stream-sockets
  kind: haproxy
  templateFile: streams/sockets.eta
  consumes: [gateways]
  optionalConsumes: [listener-sets]
stream-internal-backends:
  sources: [gateways]
  requires: [gatewayclasses, gateways]
  group: backends
  kind: haproxy
  templateFile: streams/internal-backends.eta
  consumes: [gateways]
  optionalConsumes: [listener-sets]
stream-route:
  sources: [tlsroutes, tcproutes]
  requires: [gatewayclasses, gateways]
  group: routes
  kind: text
  templateFile: streams/route.eta
  consumes: [gateways, listener-index]
  optionalConsumes: [host-adoption, host-claims, host-wildcards, listener-sets, foreign-policies, reference-grant]
  effects: [publishValue, recordEvent, declareTraffic]
stream-map:
  sources: [tlsroutes, tcproutes]
  requires: [gatewayclasses, gateways]
  group: stream-map
  kind: map
  templateFile: streams/map.eta
  consumes: [routes]
  effects: [recordEvent, statusPatch]
stream-backends:
  sources: [tlsroutes, tcproutes]
  requires: [gatewayclasses, gateways]
  group: backends
  kind: haproxy
  templateFile: streams/backends.eta
  consumes: [routes, parent-rules]
  optionalConsumes: [cluster-addresses, reference-grant, proxy-zones, backend-claims]
  effects: [backendPlan, recordEvent, declareTraffic]
tcp-backends:
  sources: [services]
  whenAnySetting: [tcpServices]
  group: tcp-backends
  kind: haproxy
  templateFile: tcp/backends.eta
  consumes: [routing]
  optionalConsumes: [routes, cluster-addresses, reference-grant]
  effects: [recordEvent, declareTraffic]
