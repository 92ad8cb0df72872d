extends: base-gateway
gateways:
  shared:
    listeners:
      - { name: same, port: 80, protocol: HTTP, hostname: same.example.com }
      - { name: all, port: 80, protocol: HTTP, hostname: "*.example.com", allowedRoutes: { namespaces: { from: All } } }
      - { name: selected, port: 8080, protocol: HTTP, allowedRoutes: { namespaces: { from: Selector, selector: { matchLabels: { team: other } } } } }
routes:
  two-parents: { parentRefs: [{ name: edge }, { name: shared }], rules: &rules [{ backendRefs: [{ name: web, port: 80 }] }] }
  section: { parentRefs: [{ name: shared, sectionName: same }], hostnames: [], rules: *rules }
  other/port: { parentRefs: [{ namespace: shop, name: shared, port: 8080 }], rules: *rules }
  other/not-allowed: { parentRefs: [{ namespace: shop, name: edge }], rules: *rules }
  no-section: { parentRefs: [{ name: shared, sectionName: missing }], rules: *rules }
  no-hostname: { parentRefs: [{ name: shared, sectionName: same }], rules: *rules }
  no-gateway: { parentRefs: [{ name: missing }], rules: *rules }
