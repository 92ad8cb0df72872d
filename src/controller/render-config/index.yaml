# The shipped configuration: Ingress v1 and Gateway API for HAProxy 2.6 and newer.
# The build joins the files of src/controller/render-config into deploy/haproxy/rendergate.yaml, and overwrites edits of the result.
# To change the configuration of an install, extend it: see docs/guides/configure.md.
# src/controller/README.md is a map of its parts. Only the settings and the snippets extra-* are stable.
apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata:
  name: haproxy
spec:
  watchedResources:
    # include: watched-resources.yaml

  controllerResources:
    # include: controller-resources.yaml

  # Each TypeScript file of these directories is a module, such as ingress/plan.
  modules:
    annotations: { directory: annotations }
    backend: { directory: backend }
    backend-tls: { directory: backend-tls }
    common: { directory: common }
    features: { directory: features }
    foreign-policies: { directory: foreign-policies }
    gateway: { directory: gateway }
    host-claims: { directory: host-claims }
    ingress: { directory: ingress }
    logs: { directory: logs }
    policy: { directory: policy }
    proxy: { directory: proxy }
    quarantine: { directory: quarantine }
    routes: { directory: routes }
    settings: { directory: settings }
    shared-ports: { directory: shared-ports }
    sockets: { directory: sockets }
    streams: { directory: streams }
    tcp: { directory: tcp }
    tls: { directory: tls }
    values: { directory: values }

  # proxy/snippets.ts has the arguments of those that belong to no feature.
  snippets:
    # The extension points, which an extending configuration can set or add parts to. See docs/reference/extension-points.md.
    extra-global: { template: "" }
    extra-frontend: { template: "" }
    extra-backend: { template: "" }
    # The templates of features/, each named after its file.
    # generate: feature-snippets
    # include: snippets.yaml

  components:
    # include: components/host-claims.yaml
    # include: components/ingress.yaml
    # include: components/gateway.yaml
    # include: components/routes.yaml
    # include: components/shared-ports.yaml
    # include: components/streams.yaml
    # include: components/logs.yaml

  outputs:
    # include: outputs.yaml

  apply:
    kinds:
      - { apiVersion: v1, kind: Service, resource: services, requires: [gateways], isolateFailures: true }
      - { apiVersion: v1, kind: ConfigMap, resource: configmaps, whenAnySetting: [hostOwnership], isolateFailures: true }

  check: { scope: change, timeout: 10s, concurrency: 2 }

  # The table of settings. "npm run manifests" generates common/declared-settings.ts, the chart's schema and
  # docs/reference/settings.md from it, so links are relative to that page. The keywords are in settings-schema.md there.
  # x-warn-only marks the mistakes with which a release has run. A new setting needs none, and closes its mapping.
  extraContextSchema:
    # include: settings-schema.yaml

  # The defaults of the table above. In a copy of deploy/haproxy/rendergate.yaml, set your values here.
  extraContext:
    # generate: default-settings
