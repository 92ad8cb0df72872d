# Added to the RenderConfig for haproxy.publishNodeAddresses. The install limits the watch to its own namespace.
watchedResources:
  haproxyPods:
    apiVersion: v1
    kind: Pod
    resource: pods
    labelSelector: app.kubernetes.io/name=rendergate,app.kubernetes.io/component=haproxy
    ignoreFields: ["$.metadata.annotations", "$.spec", "$.status.containerStatuses", "$.status.initContainerStatuses"]
components:
  # Ingresses read the published addresses and not the Pods, so they are rendered again only when the set changes.
  node-addresses:
    sources: [haproxyPods]
    group: node-addresses
    kind: text
    effects: [publishValue]
    template: |
      <%
      const { conditions, hostIP, hostIPs } = item.status ?? {};
      const isReady = conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
      if (isReady && !item.metadata.deletionTimestamp) {
        for (const { ip } of hostIPs ?? [{ ip: hostIP }]) if (ip) shared.publish('address', ip, { ip });
      }
      %>
extraContext:
  publishNodeAddresses: true
