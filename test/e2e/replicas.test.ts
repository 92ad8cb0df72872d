import { join } from 'node:path';
import { writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { REVIEW_WEBHOOKS } from '../../src/cluster/webhook/webhook-configuration.js';
import { developmentCertificate } from '../../src/server/development-certificate.js';
import { freePorts } from '../support/free-ports.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { until } from '../support/until.js';
import { accountKubeconfig } from './setup/account.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { poll } from './setup/poll.js';
import { ingress } from './shop.js';

/** Namespace of what is published. */
const PUBLISHED = 'rendergate-published';

describe('replicas on a real kube-apiserver', () => {
  const scratch = makeScratch('rg-replicas-');
  let plane: ControlPlane;
  let kubeconfig: string;
  const servers: ServeProcess[] = [];
  const ports: number[] = [];

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    kubeconfig = await accountKubeconfig(plane, scratch.path);
    createShop(plane);
    ports.push(...(await freePorts(2)));
    register(ports[0] ?? 0);
    await developmentCertificate(scratch.path, []);
    for (const port of ports) servers.push(await serve(port));
  });

  afterAll(async () => {
    await Promise.all(servers.map((server) => server.stop()));
    await plane.stop();
    scratch.remove();
  });

  afterEach(() => {
    plane.kubectl(['delete', 'ingress', 'slow', 'fresh', 'later', '-n', 'shop', '--ignore-not-found']);
  });

  const apply = (object: object): { readonly code: number; readonly text: string } =>
    plane.kubectl(['apply', '-f', '-'], JSON.stringify(object));
  const serve = (port: number): Promise<ServeProcess> =>
    startServe({
      config: SHIPPED_CONFIG,
      output: join(scratch.path, `out-${port}`),
      certs: scratch.path,
      args: [
        ...['--kubeconfig', kubeconfig, '--namespace', 'rendergate', '--service', 'rendergate'],
        ...[
          '--leader-elect',
          '--tls-secret',
          'rendergate-tls',
          '--publish-secret',
          `${PUBLISHED}/rendergate-published`,
        ],
        ...['--port', String(port)],
      ],
    });
  /** As `rendergate manifests` does, but by URL: this API server is in no cluster's network. No caBundle, no rules. */
  const register = (port: number): void => {
    const webhook = {
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      failurePolicy: 'Fail',
      timeoutSeconds: 10,
      clientConfig: { url: `https://127.0.0.1:${port}/validate` },
    };
    const file = join(scratch.path, 'webhook.json');
    const configuration = {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: { name: 'rendergate' },
      webhooks: REVIEW_WEBHOOKS.map((name) => ({ name, ...webhook })),
    };
    writeFileSync(file, JSON.stringify(configuration));
    plane.mustKubectl(['apply', '--server-side', '-f', file]);
  };
  const registered = (field: string): string =>
    plane.mustKubectl([
      ...['get', 'validatingwebhookconfiguration', 'rendergate'],
      ...['-o', `jsonpath={.webhooks[0].${field}}`],
    ]);
  const denies = (): boolean =>
    apply(ingress('slow', { annotations: { 'rendergate.dev/timeout-server': '5 parsecs' } })).text.includes(
      'denied the request',
    );
  const leadership = async (server: ServeProcess): Promise<string> =>
    /\[\+\]leadership ok: (\w+)/.exec((await server.get('/readyz?verbose')).text)?.[1] ?? '';
  const roles = (): Promise<readonly string[]> => Promise.all(servers.map(leadership));
  const published = (): string =>
    plane.mustKubectl(['get', 'secret', 'rendergate-published', '-n', PUBLISHED, '-o', 'jsonpath={.data}']);

  it('make their certificate and register it and their rules; then a bad change is denied', async () => {
    await poll(() => registered('clientConfig.caBundle') !== '' && registered('rules').includes('ingresses'));
    await poll(denies);
    await poll(() => apply(ingress('fresh', { host: 'fresh.example.com' })).code === 0);
    expect(plane.mustKubectl(['get', 'secret', 'rendergate-tls', '-n', 'rendergate', '-o', 'name'])).toContain('tls');
  });

  it('have one leader, which alone publishes', async () => {
    await until(async () => (await roles()).includes('leader'));
    expect([...(await roles())].sort()).toEqual(['follower', 'leader']);
    await Promise.any(servers.map((server) => server.published()));
    const publications = servers.map((server) => server.log.lines.filter((line) => line['msg'] === 'published').length);
    expect(publications.filter((count) => count > 0)).toHaveLength(1);
  });

  it('put back what somebody else made of their registration', async () => {
    plane.mustKubectl([
      ...['patch', 'validatingwebhookconfiguration', 'rendergate', '--type=json'],
      ...['-p', JSON.stringify([{ op: 'replace', path: '/webhooks/0/rules', value: [] }])],
    ]);
    await poll(() => registered('rules').includes('ingresses'));
  });

  it('go on when the leader is killed: the other takes over, warm, and publishes', async () => {
    const at = (await roles()).indexOf('leader');
    const before = published();
    const [killed] = servers.splice(at, 1);
    const [survivor] = servers;
    if (killed === undefined || survivor === undefined) throw new Error('there are not two replicas');
    await killed.stop('SIGKILL');
    register(survivor.port);
    await until(async () => (await leadership(survivor)) === 'leader');
    const { executed } = await survivor.published();
    expect(executed).toBe(0);
    await poll(() => apply(ingress('later', { host: 'later.example.com' })).code === 0);
    await poll(() => published() !== before);
    await poll(denies);
  });

  it('give the Lease back at their end', async () => {
    expect(await servers[0]?.stop('SIGTERM')).toBe(0);
    const holder = plane.mustKubectl([
      ...['get', 'lease', 'rendergate', '-n', 'rendergate'],
      ...['-o', 'jsonpath={.spec.holderIdentity}'],
    ]);
    expect(holder).toBe('');
    plane.mustKubectl(['delete', 'validatingwebhookconfiguration', 'rendergate']);
  });
});
