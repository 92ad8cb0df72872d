apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: maintenances.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Maintenance, plural: maintenances }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [html]
              properties:
                # HAProxy sends the page from one buffer.
                html: { type: string, maxLength: 8000 }
