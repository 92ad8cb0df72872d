ownConfig: |
  apiVersion: rendergate.dev/v1alpha1
  kind: RenderConfig
  metadata: { name: own }
  spec:
    watchedResources:
      notes: { apiVersion: example.com/v1, kind: Note, resource: notes, review: true }
    check: { command: [lint, "{dir}/notes.txt"] }
    components: {}
    outputs:
      notes.txt: { kind: text, template: "<%= resources.notes.list().length %>" }
acceptLoss: sha256-0123456789abcdef
