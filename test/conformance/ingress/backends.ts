import { join } from 'node:path';
import type { V1Ingress, V1IngressServiceBackend } from '@kubernetes/client-node';
import { type Image, WEB_IMAGE } from '../../e2e/setup/images.js';
import { PROJECT_ROOT } from '../../support/project.js';

const PORT = 3000;

export const ECHO_REFERENCE = 'registry.example/echo:conformance';
export const ECHO_IMAGE: Image = {
  ...WEB_IMAGE,
  files: [{ source: join(PROJECT_ROOT, 'dist/test/conformance/ingress/echo-server.js'), target: '/app/echo.mjs' }],
  entrypoint: ['node', '/app/echo.mjs'],
  stopSignal: 'SIGKILL',
};

/** The Services that an Ingress refers to, each once. */
export function servicesOf({ spec }: V1Ingress): V1IngressServiceBackend[] {
  const paths = spec?.rules?.flatMap(({ http }) => http?.paths ?? []) ?? [];
  const services = [spec?.defaultBackend, ...paths.map(({ backend }) => backend)].flatMap((one) => one?.service ?? []);
  return [...new Map(services.map((service) => [service.name, service])).values()];
}

/** The Service and the Deployment of an echo server. */
export function echoManifests({ name, port }: V1IngressServiceBackend): object[] {
  const labels = { app: name };
  const container = {
    name: 'echo',
    image: ECHO_REFERENCE,
    args: [name, String(PORT)],
    readinessProbe: { httpGet: { port: PORT } },
  };
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { selector: labels, ports: [{ name: port?.name, port: port?.number ?? 80, targetPort: PORT }] },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [container] } },
      },
    },
  ];
}
