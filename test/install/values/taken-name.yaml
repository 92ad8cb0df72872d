config:
  components:
    listener-index: { source: services, group: mine, template: "", effects: [recordEvent] }
