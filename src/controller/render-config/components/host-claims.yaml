host-adoption:
  sources: [ingressclasses, gatewayclasses]
  whenAnySetting: [hostOwnership]
  group: host-adoption
  kind: text
  templateFile: host-claims/adoption.eta
  effects: [publishValue]
host-claims:
  sources: [ingresses, gateways, listenersets, httproutes, grpcroutes, tlsroutes, tcproutes]
  whenAnySetting: [hostOwnership]
  group: host-claims
  kind: text
  templateFile: host-claims/claims.eta
  consumes: [ingress-class-settings, host-adoption]
  optionalConsumes: [listener-index]
  effects: [publishValue]
host-wildcards:
  sources: [ingresses, listenersets, httproutes, grpcroutes, tlsroutes]
  whenAnySetting: [hostOwnership]
  group: host-wildcards
  kind: text
  templateFile: host-claims/wildcards.eta
  consumes: [host-claims]
  whenPublished: [wildcards]
  effects: [publishValue]
host-owners:
  sources: [ingressclasses, gatewayclasses, gateways, listenersets, httproutes, grpcroutes, tlsroutes, tcproutes]
  whenAnySetting: [hostOwnership]
  group: host-owners
  kind: text
  templateFile: host-claims/report.eta
  consumes: [host-adoption, host-claims, host-wildcards]
  effects: [publishValue, recordEvent]
host-delegates:
  sources: [ingresses, listenersets, httproutes, grpcroutes, tlsroutes]
  whenAnySetting: [hostOwnership]
  group: host-delegates
  kind: resources
  templateFile: host-claims/delegates.eta
  consumes: [host-claims, host-wildcards, host-owners, routing]
  whenPublished: [foreign hosts, unserved delegate]
reserved-hosts:
  sources: [ingressclasses, gatewayclasses, ingresses, listenersets, httproutes, grpcroutes, tlsroutes]
  whenAnySetting: [hostOwnership]
  group: reserved-hosts
  kind: map
  templateFile: host-claims/reserved-hosts.eta
  consumes: [host-owners, routing]
  whenPublished: [reserved hosts]
  effects: [declareTraffic]
reserved-wildcards:
  sources: [ingressclasses, gatewayclasses, ingresses, listenersets, httproutes, grpcroutes, tlsroutes]
  whenAnySetting: [hostOwnership]
  group: reserved-wildcards
  kind: map
  templateFile: host-claims/reserved-wildcards.eta
  consumes: [host-owners, routing]
  whenPublished: [reserved wildcards]
