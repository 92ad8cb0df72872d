extraContext:
  controller: example.com/own
  bind: { http: ["*:9080"], https: [] }
  status: { bind: "*:9404" }
  global: { maxconn: 2000000 }
  defaults: { timeout client: null }
config:
  extends: shipped-current
  watchedResources:
    secrets: { namespaces: [shop, blog] }
    widgets: { apiVersion: example.com/v1, kind: Widget, resource: widgets, optional: true }
  controllerResources:
    settings: { apiVersion: v1, kind: ConfigMap, resource: configmaps, fieldSelector: metadata.name=settings }
    nodes: { apiVersion: v1, kind: Node, resource: nodes }
  components:
    hosts: null
    widgets: { source: widgets, group: widgets, kind: text, effects: [statusPatch], template: "{{ text }}\n" }
  outputs:
    hosts.map: { template: "" }
    objects: { kind: resources, template: "" }
    widgets.txt:
      kind: text
      template: |
        <%~ group('widgets') %>
  check: { concurrency: 3, memory: 1500 }
  admission: { queueLength: 50 }
  apply:
    kinds: [{ apiVersion: policy/v1, kind: PodDisruptionBudget, resource: poddisruptionbudgets }]
    namespaces: [shop]
  http:
    origins:
      https://lists.example.com: { credentials: lists }
      http://lists.example.com: {}
      http://lists.example.com:10080: {}
  snippets:
    extra-global: { template: "ends with blank lines\n\n" }
