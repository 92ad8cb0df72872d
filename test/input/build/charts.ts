export const TEMPLATE = `{{- if .Values.enabled }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
spec:
  ingressClassName: edge
  rules:
    - host: {{ .Values.host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: web, port: { number: 80 } }
{{- end }}
`;

/** The files of a chart in version 1.0.0 with one Ingress, in a directory of its name. */
export function chart(
  name: string,
  files: Record<string, string> = {},
  dependencies: object[] = [],
): Record<string, string> {
  const all = {
    'Chart.yaml': JSON.stringify({ apiVersion: 'v2', name, version: '1.0.0', dependencies }),
    'values.yaml': 'enabled: true\nhost: default.example.com\n',
    'templates/ingress.yaml': TEMPLATE,
    ...files,
  };
  return Object.fromEntries(Object.entries(all).map(([path, text]) => [`${name}/${path}`, text]));
}

/** By default, of the chart `web` from the HelmRepository `charts`. */
export function helmRelease(spec: object): object {
  const source = { chart: 'web', version: '1.0.0', sourceRef: { kind: 'HelmRepository', name: 'charts' } };
  return {
    apiVersion: 'helm.toolkit.fluxcd.io/v2',
    kind: 'HelmRelease',
    metadata: { name: 'web', namespace: 'shop' },
    spec: { chart: { spec: source }, ...spec },
  };
}
