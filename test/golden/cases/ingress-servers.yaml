extends: base
services:
  empty: {}
  ipv6: { endpoints: ["2001:db8::1"] }
  mixed: { endpoints: [192.0.2.60, { addresses: [192.0.2.61], conditions: { ready: false, serving: true } }] }
  terminating: { endpoints: [{ addresses: [192.0.2.62], conditions: { ready: false, serving: true } }, { addresses: [192.0.2.63], conditions: { ready: false } }] }
  grpcs: { endpoints: [192.0.2.64], appProtocol: grpcs }
  unknown: { endpoints: [192.0.2.65], appProtocol: example.com/custom }
  local: { type: ExternalName, externalName: localhost }
  address: { type: ExternalName, externalName: 192.0.2.1 }
ingresses:
  endpoints: { paths: [/empty -> empty, /ipv6 -> ipv6, /mixed -> mixed, /terminating -> terminating] }
  app-protocols: { paths: [/h2c -> h2c, /https -> https, /grpcs -> grpcs, /unknown -> unknown] }
  external-names: { paths: [/ -> external, /local -> local, /address -> address, /no-port -> external:nothing] }
  missing: { paths: [/service -> missing, /port -> web:82] }
