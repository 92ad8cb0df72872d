external-names:
  sources: [services]
  group: external-names
  kind: text
  whenAnyPathExists: ["$.spec.externalName"]
  templateFile: backend/external-names.eta
  effects: [publishValue]
cluster-addresses:
  sources: [services, endpointslices]
  whenAnySetting: [destinations]
  group: cluster-addresses
  kind: text
  templateFile: backend/cluster-addresses.eta
  effects: [publishValue]
ingress-class-settings:
  sources: [ingressclasses]
  group: ingress-class-settings
  kind: text
  templateFile: ingress/class.eta
  effects: [publishValue, recordEvent]
ingress:
  sources: [ingresses]
  group: routing
  kind: text
  templateFile: ingress/ingress.eta
  consumes: [ingress-class-settings]
  optionalConsumes: [host-adoption, host-claims, host-wildcards, node-addresses, foreign-policies, reference-grant]
  effects: [publishValue, recordEvent, statusPatch, declareTraffic]
hosts:
  sources: [ingresses]
  group: hosts
  kind: map
  templateFile: ingress/hosts/hosts-map.eta
  consumes: [routing]
  optionalConsumes: [shared-hosts]
prefixes:
  sources: [ingresses]
  group: prefixes
  kind: text
  whenPublished: [uses-regex]
  templateFile: ingress/paths/prefixes.eta
  consumes: [routing]
  optionalConsumes: [backend-claims]
  effects: [publishValue]
paths:
  sources: [ingresses]
  group: paths
  kind: map
  templateFile: ingress/paths/paths-map.eta
  consumes: [routing]
  optionalConsumes: [passthrough, shared-hosts, backend-claims, prefixes]
  effects: [recordEvent, declareTraffic]
regex:
  sources: [ingresses]
  group: regex
  kind: map
  whenAnyPathExists:
    - $.metadata.annotations['rendergate.dev/use-regex']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/use-regex']
    - $.metadata.annotations['rendergate.dev/rewrite-target']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/rewrite-target']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/configuration-snippet']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/server-snippet']
  templateFile: ingress/paths/regex-map.eta
  consumes: [routing]
  optionalConsumes: [backend-claims, prefixes]
zones:
  sources: [services]
  whenAnySetting: [zoneAwareRouting]
  group: zones
  kind: map
  templateFile: features/zones/zone-servers.map.eta
  consumes: [routing]
  optionalConsumes: [routes]
proxy-zones:
  sources: [ingressclasses, gatewayclasses]
  whenAnySetting: [zoneAwareRouting]
  group: proxy-zones
  kind: text
  templateFile: proxy/zones.eta
  effects: [publishValue]
canary:
  sources: [ingresses]
  group: canary
  kind: map
  whenAnyPathExists:
    - $.metadata.annotations['rendergate.dev/canary']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/canary']
  templateFile: ingress/canary/map.eta
  consumes: [routing]
  optionalConsumes: [routes, cluster-addresses, reference-grant]
  effects: [recordEvent, declareTraffic]
canary-patterns:
  sources: [ingresses]
  group: canary-patterns
  kind: map
  whenAnyPathExists:
    - $.metadata.annotations['rendergate.dev/canary-by-header-pattern']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/canary-by-header-pattern']
  templateFile: ingress/canary/patterns.eta
  consumes: [routing]
backend-claims:
  sources: [ingresses]
  group: backend-claims
  kind: haproxy
  templateFile: proxy/claims.eta
  consumes: [routing]
  optionalConsumes: [routes, cluster-addresses, reference-grant, proxy-zones, shared-tls, passthrough]
  effects: [publishValue]
backends:
  sources: [ingresses]
  group: backends
  kind: haproxy
  templateFile: proxy/backends.eta
  consumes: [routing]
  optionalConsumes: [routes, cluster-addresses, reference-grant, proxy-zones, shared-tls, backend-claims]
  effects: [backendPlan, recordEvent, declareTraffic]
passthrough:
  sources: [ingresses]
  group: passthrough
  kind: text
  whenAnyPathExists:
    - $.metadata.annotations['rendergate.dev/ssl-passthrough']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/ssl-passthrough']
  templateFile: ingress/hosts/passthrough.eta
  consumes: [routing]
  effects: [publishValue, recordEvent, declareTraffic]
passthrough-map:
  sources: [ingresses]
  group: passthrough-map
  kind: map
  whenAnyPathExists:
    - $.metadata.annotations['rendergate.dev/ssl-passthrough']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/ssl-passthrough']
  templateFile: ingress/hosts/passthrough-map.eta
  consumes: [routing, passthrough]
passthrough-backends:
  sources: [ingresses]
  group: backends
  kind: haproxy
  whenAnyPathExists:
    - $.metadata.annotations['rendergate.dev/ssl-passthrough']
    - $.metadata.annotations['nginx.ingress.kubernetes.io/ssl-passthrough']
  templateFile: proxy/passthrough-backends.eta
  consumes: [routing, passthrough]
  optionalConsumes: [routes, cluster-addresses, reference-grant, proxy-zones, backend-claims]
  effects: [recordEvent, declareTraffic]
host-certificates:
  sources: [ingresses]
  group: host-certificates
  kind: text
  whenAnyPathExists: ["$.spec.tls[*]"]
  templateFile: ingress/tls/served.eta
  consumes: [routing]
  optionalConsumes: [shared-tls, shared-hosts]
  effects: [publishValue, recordEvent, declareTraffic]
crt-list:
  sources: [ingresses]
  group: crt-list
  kind: crtList
  whenAnyPathExists: ["$.spec.tls[*]"]
  templateFile: ingress/tls/crt-list.eta
  consumes: [routing, host-certificates]
  effects: [recordEvent]
certificates:
  sources: [secrets]
  group: certificates
  kind: text
  templateFile: tls/certificates.eta
  consumes: [routing]
  effects: [publishValue, recordEvent, declareTraffic]
