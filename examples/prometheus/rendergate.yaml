apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata: { name: alerts }
spec:
  watchedResources:
    alertrules: { apiVersion: example.com/v1, kind: AlertRule, resource: alertrules, review: true }
  check:
    command: [promtool, check, rules, "{dir}/rules.yml"]
    scope: independent
  components:
    rule:
      source: alertrules
      kind: yaml
      group: rules
      template: |
        <% const { namespace, name } = item.metadata; %>
        - name: <%= `${namespace}/${name}` %>
          rules:
            - alert: <%= name %>
              expr: <%= item.spec.expr %>
              for: <%= item.spec.for ?? '0s' %>
              labels: <%= { team: namespace } %>
  outputs:
    rules.yml:
      kind: yaml
      template: |
        groups:
        <%~ group('rules') %>
