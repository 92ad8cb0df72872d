extends: base
extraContext: { zoneAwareRouting: true }
services:
  zoned:
    trafficDistribution: PreferSameZone
    endpoints:
      - { addresses: [10.0.9.1], hints: { forZones: [{ name: a }] } }
      - { addresses: [10.0.9.2], hints: { forZones: [{ name: a }] } }
      - { addresses: [10.0.9.3], hints: { forZones: [{ name: b }] } }
ingresses:
  zoned: { paths: [/ -> zoned, /plain -> web] }
  sticky: { rendergate: { affinity: cookie }, paths: [/ -> zoned] }
  passed-through: { rendergate: { ssl-passthrough: "true" }, paths: [/ -> zoned] }
