# Two kinds that the source does not know: a route, and a second kind of parent that itself has one parent.
config:
  watchedResources:
    ingresses: { namespaces: [shop, infra] }
    portsets:
      apiVersion: example.com/v1
      kind: PortSet
      resource: portsets
      requires: [gateways]
      review: true
      ownership: { by: parent, owners: [gateways], paths: ["$.spec.parentRef"] }
    mailroutes:
      apiVersion: example.com/v1
      kind: MailRoute
      resource: mailroutes
      requires: [gateways]
      review: true
      ownership: { by: parent, owners: [gateways, portsets], paths: ["$.spec.parentRefs[*]"] }
  components:
    mail:
      source: mailroutes
      group: mail
      kind: text
      template: |
        <% if (item.spec.domain === "") fail("spec.domain", "is empty") %>
        <% if (item.spec.domain) { %>
        <%= item.spec.domain %>
        <% } %>
  outputs:
    mail.txt: { kind: text, template: "<%~ group('mail') %>" }
