# The examples of `rendergate playground`. By default, `files` is the shipped configuration and `objects` is manifests/.
- id: new-ingress
  title: Add an Ingress
  description: Each edit is rendered into the whole configuration and checked by HAProxy. Change `90s` to `5 parsecs` to see a denial.
  openFile: proxy/backends.eta
  change: |
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: checkout
      namespace: shop
      annotations:
        rendergate.dev/timeout-server: 90s
    spec:
      rules:
        - host: checkout.example.com
          http:
            paths:
              - path: /
                pathType: Prefix
                backend:
                  service: { name: front, port: { number: 80 } }
  suggestions:
    - { label: Break the timeout, replace: 90s, with: 5 parsecs }
    - { label: Repair it, replace: 90s, with: 30s }
    - { label: Inject a section, replace: 90s, with: '"90s\nlisten extra"' }

- id: route
  title: Change an HTTPRoute
  description: A route moves from `/articles` to `/posts`. Only map entries change, so HAProxy does not reload.
  openFile: routes/route.eta
  change: |
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata:
      name: news
      namespace: blog
    spec:
      parentRefs:
        - { name: public, namespace: infra }
      hostnames: [news.example.com]
      rules:
        - matches:
            - path: { type: PathPrefix, value: /posts }
          backendRefs:
            - { name: web, port: 80 }
  suggestions:
    - { label: Use another team's Service, replace: "name: web", with: "name: front, namespace: shop" }
    - label: Break a header match
      replace: /posts }
      with: "/posts }\n          headers: [{ name: X-Edition, value: \"one\\ntwo\" }]"

- id: scale
  title: Scale without a reload
  description: A third Pod becomes ready. Only the templates that read this EndpointSlice run, and the Runtime API adds the server.
  openFile: proxy/servers.eta
  change: |
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata:
      name: api-b7tq9
      namespace: shop
      labels: { kubernetes.io/service-name: api }
    addressType: IPv4
    ports:
      - { name: rest, port: 3000, protocol: TCP }
      - { name: metrics, port: 9090, protocol: TCP }
    endpoints:
      - addresses: [192.0.2.21]
      - addresses: [192.0.2.22]
      - addresses: [192.0.2.23]

- id: conflict
  title: Claim a used route
  description: Another team asks for a route of the shop. The older Ingress keeps it, and kubectl shows a warning.
  openFile: ingress/paths/paths-map.eta
  change: |
    apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: api
      namespace: blog
    spec:
      rules:
        - host: api.shop.example.com
          http:
            paths:
              - path: /v1
                pathType: Prefix
                backend:
                  service: { name: web, port: { number: 80 } }
  suggestions:
    - { label: Use a free host, replace: api.shop, with: api.blog }

- id: delete
  title: Delete a Service
  description: A deletion is never denied. The warnings name the Ingresses that still need the Service.
  openFile: proxy/backends.eta
  operation: delete
  change: |
    apiVersion: v1
    kind: Service
    metadata:
      name: api
      namespace: shop

- id: template
  title: Write a template
  description: This small configuration makes a TCP proxy from each ConfigMap. Add `balance leastconn` to `proxy.eta`, then misspell it.
  openFile: proxy.eta
  files:
    rendergate.yaml: |
      apiVersion: rendergate.dev/v1alpha1
      kind: RenderConfig
      metadata:
        name: tcp
      spec:
        watchedResources:
          configmaps: { apiVersion: v1, kind: ConfigMap, resource: configmaps, review: true }
        components:
          proxy: { source: configmaps, group: proxies, templateFile: proxy.eta }
        outputs:
          haproxy.cfg: { kind: haproxy, templateFile: haproxy.cfg.eta }
    proxy.eta: |
      <% const { namespace, name } = item.metadata; %>
      listen <%= identifier(namespace, name) %>
        bind :<%= item.data.port %>
        server main <%= item.data.server %>
    haproxy.cfg.eta: |
      defaults
        mode tcp
        timeout connect 5s
        timeout client 1h
        timeout server 1h

      <%~ group('proxies') %>
  objects: |
    apiVersion: v1
    kind: ConfigMap
    metadata: { name: postgres, namespace: shop }
    data:
      port: "5432"
      server: 192.0.2.31:5432
  change: |
    apiVersion: v1
    kind: ConfigMap
    metadata: { name: redis, namespace: shop }
    data:
      port: "6379"
      server: 192.0.2.32:6379
  suggestions:
    - { label: Use an invalid port, replace: '"6379"', with: '"70000"' }
