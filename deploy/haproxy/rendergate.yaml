# The shipped configuration: Ingress v1 for HAProxy 2.6 and newer. To change it, extend it: see docs/configuration.md.
#
#   ingress       reads one Ingress, decides whether it is ours, publishes its plan and its claims (group routing)
#   hosts         hosts.map: host -> site                     paths         paths.map: site + path -> backend
#   backends      one backend for each Ingress, Service, port  crt-list      crt-list.txt: certificate -> host
#   certificates  certs/: one PEM file for each Secret in use
#
# A host and path, or the certificate of a host, that several Ingresses claim belongs to the oldest of them. Claims are
# publications ranked by age, so the winner is the same in whatever order things happen. Who is the oldest to name a host
# also serves by its default backend what no path there matches (else a 404). Hosts that nobody names go to the default
# backend of an Ingress that has no rules, or one without a host.
apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata:
  name: haproxy
spec:
  watchedResources:
    ingresses:
      apiVersion: networking.k8s.io/v1
      kind: Ingress
      resource: ingresses
      indexBy: ["$.metadata.namespace"]
      review: true
      ignoreFields: ["$.status"]
    ingressclasses:
      apiVersion: networking.k8s.io/v1
      kind: IngressClass
      resource: ingressclasses
      indexBy: ["$.metadata.name"]
      review: true
      # Every Ingress of a class reads it: what a chart's upgrade writes there is no change to them.
      ignoreFields: ["$.metadata.labels", "$.metadata.generation"]
    services:
      apiVersion: v1
      kind: Service
      resource: services
      indexBy: ["$.metadata.namespace"]
      review: true
      ignoreFields: ["$.status"]
    # Written by a controller, many times a minute: a refusal would reach nobody who could act on it.
    endpointslices:
      apiVersion: discovery.k8s.io/v1
      kind: EndpointSlice
      resource: endpointslices
      indexBy: ["$.metadata.namespace", "$.metadata.labels['kubernetes.io/service-name']"]
      review: false
    # Others are not our business, and those of Helm alone can take gigabytes.
    secrets:
      apiVersion: v1
      kind: Secret
      resource: secrets
      fieldSelector: type=kubernetes.io/tls
      indexBy: ["$.metadata.namespace"]
      review: true

  controllerResources:
    # For publishService. Every served Ingress reads that Service, so fields that hold no address are ignored.
    services:
      apiVersion: v1
      kind: Service
      resource: services
      indexBy: ["$.metadata.name"]
      ignoreFields:
        - $.metadata.annotations
        - $.metadata.finalizers
        - $.metadata.generation
        - $.metadata.labels
        - $.spec.externalTrafficPolicy
        - $.spec.healthCheckNodePort
        - $.spec.loadBalancerSourceRanges
        - $.spec.ports
        - $.spec.selector
        - $.status.conditions

  components:
    ingress:
      sources: [ingresses]
      group: routing
      kind: text
      templateFile: templates/ingress.eta
      effects: [publishValue, recordEvent, statusPatch]
    hosts:
      sources: [ingresses]
      group: hosts
      kind: map
      templateFile: templates/hosts.eta
      consumes: [routing]
    paths:
      sources: [ingresses]
      group: paths
      kind: map
      templateFile: templates/paths.eta
      consumes: [routing]
      effects: [recordEvent]
    backends:
      sources: [ingresses]
      group: backends
      kind: haproxy
      templateFile: templates/backends.eta
      consumes: [routing]
      effects: [recordEvent]
    crt-list:
      sources: [ingresses]
      group: crt-list
      kind: crtList
      whenAnyPathExists: ["$.spec.tls[*]"]
      templateFile: templates/crt-list.eta
      consumes: [routing]
      effects: [recordEvent]
    certificates:
      sources: [secrets]
      group: certificates
      kind: text
      templateFile: templates/certificates.eta
      consumes: [routing]
      effects: [publishValue]

  outputs:
    haproxy.cfg: { kind: haproxy, templateFile: templates/haproxy.cfg.eta }
    hosts.map: { kind: map, template: "<%~ group('hosts') %>" }
    paths.map: { kind: map, template: "<%~ group('paths') %>" }
    crt-list.txt: { kind: crtList, template: "<%~ group('crt-list') %>" }
    certs/: { kind: text, sensitive: true, cell: { group: certificates, name: file } }

  check: { timeout: 10s, memory: 1024, concurrency: 2 }

  extraContext:
    # The Service in rendergate's namespace whose address is written to the status of served Ingresses.
    publishService: ""
    # Fixed addresses, which take precedence over publishService. With neither, no status is written.
    publishedAddresses: [] # [{ ip: 203.0.113.7 }] or [{ hostname: lb.example.com }]
    # IngressClasses with this spec.controller are ours.
    controller: rendergate.dev/haproxy
    # Annotation config-backend: raw lines from Ingresses, as far as the allow-list lets them through.
    configBackend: false
    # Where HAProxy listens: `*` is every address, of IPv6 too in a cluster of IPv6. `options` are further words of every bind
    # line (accept-proxy).
    bind: { http: ["*:8080"], https: ["*:8443"], options: [] }
    # Networks of HTTP proxies before HAProxy, such as a CDN or an ALB: their X-Forwarded-* headers count, nobody else's do.
    # Whoever else is in these networks can name any address.
    trustedProxies: [] # [10.0.7.0/28, 2001:db8:7::/64]
    # /healthz for probes, /metrics for Prometheus, and with `page: true` /status. The last two name every backend.
    status: { bind: "*:8404", page: false, metrics: true }
    # HAProxy's threads; each takes memory for every server. Unset: one per CPU, at most 4 (always 4 before HAProxy 3.0).
    nbthread: null
    # Name servers (address:port) for ExternalName Services; empty: those of /etc/resolv.conf.
    nameservers: []
    # Directives of these two sections beside the ones of templates/haproxy.cfg.eta, or in place of them: the name is the
    # beginning of the line, the value the rest, written as in HAProxy's manual (quotes too: log-format: '"%ci %ST"'); true
    # has no rest, false removes one.
    # Without maxconn HAProxy takes 25,000 connections, or fewer where the limit of open files is low, and starts in any case.
    global: {}
    defaults: { timeout server: 60s, timeout client: 60s }
