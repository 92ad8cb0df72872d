# While a Maintenance exists, the Ingress or route of the same name answers 503 with its page.
apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
spec:
  extends: shipped
  watchedResources:
    maintenances: { apiVersion: example.com/v1, kind: Maintenance, resource: maintenances, review: true }
  components:
    my-maintenance-pages:
      source: maintenances
      kind: text
      group: my-maintenance
      effects: [publishValue]
      template: |
        <% const { namespace, name } = item.metadata;
        shared.publish('pages', `${identifier(namespace, name)}.html`, item.spec.html); %>
  outputs:
    maintenance/: { kind: text, cell: { group: my-maintenance, name: pages } }
  snippets:
    extra-backend/maintenance:
      template: |
        <% const { namespace, name } = args.object.metadata; %>
        <% if (resources.maintenances.find(namespace, name)) { %>
        http-request return status 503 content-type text/html file <%= `maintenance/${identifier(namespace, name)}.html` %>
        <% } %>
