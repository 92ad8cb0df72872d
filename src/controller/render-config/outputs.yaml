haproxy.cfg: { kind: haproxy, templateFile: proxy/haproxy.cfg.eta }
hosts.map: { kind: map, repeatFor: extraIngressClasses, template: "<%~ group('hosts', args.key) %>" }
paths.map: { kind: map, repeatFor: extraIngressClasses, template: "<%~ group('paths', args.key) %>" }
regex.map: { kind: map, repeatFor: extraIngressClasses, template: "<%~ group('regex', args.key) %>" }
canary.map: { kind: map, template: "<%~ group('canary') %>" }
canary-patterns.map: { kind: map, template: "<%~ group('canary-patterns') %>" }
passthrough.map: { kind: map, repeatFor: extraIngressClasses, template: "<%~ group('passthrough-map', args.key) %>" }
listeners.map: { kind: map, requires: [gateways], template: "<%~ group('gateway-listener-map') %>" }
httproutes.map: { kind: map, requires: [gateways], templateFile: routes/httproutes.map.eta }
gateway-hosts.map: { kind: map, requires: [gateways], whenAnySetting: [sharedGateway, extraIngressClasses.*.sharedGateway], template: "<%~ group('gateway-hosts-map') %>" }
gateway-wildcards.map: { kind: map, requires: [gateways], whenAnySetting: [sharedGateway, extraIngressClasses.*.sharedGateway], template: "<%~ group('gateway-wildcards-map') %>" }
streams.map: { kind: map, requires: [gateways], template: "<%~ group('stream-map') %>" }
reserved-hosts.map: { kind: map, whenAnySetting: [hostOwnership], template: "<%~ group('reserved-hosts') %>" }
reserved-wildcards.map: { kind: map, whenAnySetting: [hostOwnership], template: "<%~ group('reserved-wildcards') %>" }
host-delegates.yaml: { kind: resources, whenAnySetting: [hostOwnership], maxBytes: 67108864, templateFile: host-claims/records.yaml.eta }
zones.map: { kind: map, whenAnySetting: [zoneAwareRouting], templateFile: features/zones/zones.map.eta }
log-names.map:
  kind: map
  whenAnySetting: [jsonAccessLog, accessLog, routeMetrics, routeStatuses, ingressNginxMetrics, tracing]
  templateFile: logs/names.map.eta
tracing.json: { kind: text, whenAnySetting: [tracing], templateFile: logs/tracing.json.eta }
crt-list.txt: { kind: crtList, repeatFor: extraIngressClasses, templateFile: ingress/tls/crt-list.txt.eta }
crt-lists/: { kind: crtList, requires: [gateways], cell: { group: gateway-listeners, name: crt-list } }
error-pages.lua: { kind: text, onlyIfReferenced: true, templateFile: features/error-pages/error-pages.lua }
external-auth.lua: { kind: text, onlyIfReferenced: true, templateFile: features/external-auth/check.lua }
external-name.lua: { kind: text, onlyIfReferenced: true, templateFile: backend/external-name.lua }
jwt.lua: { kind: text, onlyIfReferenced: true, templateFile: features/jwt/jwt.lua }
http3-linger.lua: { kind: text, onlyIfReferenced: true, templateFile: features/http3/http3-linger.lua }
mirror.lua: { kind: text, onlyIfReferenced: true, templateFile: features/mirror/mirror.lua }
basic-auth.lua: { kind: text, onlyIfReferenced: true, templateFile: features/basic-auth/basic-auth.lua }
body-limit.lua: { kind: text, onlyIfReferenced: true, templateFile: features/body-limit/body-limit.lua }
client-hello.lua: { kind: text, onlyIfReferenced: true, templateFile: features/passthrough/client-hello.lua }
shared-limits.lua: { kind: text, onlyIfReferenced: true, templateFile: features/client-limits/shared-limits.lua }
shared-limits.pem:
  { kind: text, sensitive: true, onlyIfReferenced: true, template: "<%~ text([base64Decode(controller.proxyCredentials.list()[0]?.data?.['proxy.pem'] ?? '')]) %>" }
shared-limits-ca.pem:
  { kind: text, sensitive: true, onlyIfReferenced: true, template: "<%~ text([base64Decode(controller.proxyCredentials.list()[0]?.data?.['proxy-ca.pem'] ?? '')]) %>" }
no-cas.pem: { kind: text, onlyIfReferenced: true, templateFile: proxy/no-cas.pem }
deadline.lua: { kind: text, onlyIfReferenced: true, templateFile: features/timeouts/deadline.lua }
gateway-services.yaml: { kind: resources, requires: [gateways], templateFile: gateway/service/services.yaml.eta }
certs/: { kind: text, sensitive: true, cell: { group: certificates, name: file } }
secrets/: { kind: text, sensitive: true, cell: { group: routing, name: secret-file } }
networks/: { kind: text, cell: { group: routing, name: network-list } }
route-networks/: { kind: text, requires: [gateways], cell: { group: routes, name: network-list } }
backend-cas/: { kind: text, sensitive: true, requires: [gateways, backendtlspolicies], cell: { group: backend-tls, name: ca-file } }
route-secrets/: { kind: text, sensitive: true, requires: [gateways], cell: { group: routes, name: secret-file } }
