gatewayAPI: { enabled: false }
config:
  components:
    own: { source: services, group: routes, template: "", effects: [recordEvent] }
