import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ApiClient } from '../../src/cluster/client/api-client.js';
import { issueCertificate } from '../../src/cluster/certificates/issue-certificate.js';
import {
  CONFIGURATION,
  configurationPath,
  type Webhook,
  type WebhookConfiguration,
} from '../../src/cluster/webhook/webhook-configuration.js';
import { freePorts } from '../support/free-ports.js';
import { makeScratch } from '../support/scratch.js';
import { until } from '../support/until.js';
import { requireAssets, requireTool } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { WebhookInstall } from './setup/webhook-install.js';
import { ingress } from './shop.js';

const CONTROLLER = 'rendergate.dev/haproxy';
const CLASSES = '/apis/networking.k8s.io/v1/ingressclasses';
const INGRESSES = '/apis/networking.k8s.io/v1/namespaces/shop/ingresses';
const SERVICES = '/api/v1/namespaces/shop/services';
const SECRETS = '/api/v1/namespaces/shop/secrets';
const BAD = { 'rendergate.dev/timeout-server': '5 parsecs' };
const WAIT_MS = 30_000;

interface Write {
  readonly method: 'POST' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly body?: object;
  readonly contentType?: string;
}

const post = (path: string, body: object): Write => ({ method: 'POST', path, body });
const patch = (path: string, body: object): Write => ({
  method: 'PATCH',
  path,
  body,
  contentType: 'application/merge-patch+json',
});
const remove = (path: string): Write => ({ method: 'DELETE', path });
const newClass = (name: string, controller: string): Write =>
  post(CLASSES, { metadata: { name }, spec: { controller } });
const newIngress = (ingressClassName: string | undefined, annotations: Record<string, string> = {}): Write =>
  post(INGRESSES, ingress('new', { annotations, spec: { ingressClassName } }));
const newIngressIn = (namespace: string): Write =>
  post(INGRESSES.replace('shop', namespace), ingress('new', { metadata: { namespace } }));
const newService = (name: string, path = SERVICES): Write =>
  post(path, { metadata: { name }, spec: { ports: [{ port: 80 }] } });
const newSecret = (type: string): Write =>
  post(SECRETS, { metadata: { name: 'new' }, type, data: { 'tls.crt': '', 'tls.key': '' } });
const legacyClass = (name: string): Record<string, string> => ({ 'kubernetes.io/ingress.class': name });

/** Each write, and the webhook that gets it. */
const ROUTES: [string, string, Write][] = [
  ['an Ingress of our class', 'validate', newIngress('haproxy')],
  ['an Ingress of our later class', 'validate', newIngress('later')],
  ['an Ingress without a class', 'best-effort', newIngress(undefined)],
  ['our class by annotation', 'validate', newIngress(undefined, legacyClass('haproxy'))],
  [
    'a foreign annotation on our Ingress',
    'validate',
    patch(`${INGRESSES}/ours`, { metadata: { annotations: legacyClass('nginx') } }),
  ],
  ['a move to our class', 'validate', patch(`${INGRESSES}/theirs`, { spec: { ingressClassName: 'haproxy' } })],
  ['a move from our class', 'validate', patch(`${INGRESSES}/ours`, { spec: { ingressClassName: 'nginx' } })],
  [
    'new annotations on a terminating Ingress',
    'validate',
    patch(`${INGRESSES}/terminating`, { metadata: { annotations: BAD } }),
  ],
  [
    'a new spec of a terminating Ingress',
    'validate',
    patch(`${INGRESSES}/terminating`, { spec: { rules: [{ host: 'a.example.com' }] } }),
  ],
  ['a new class of ours', 'validate', newClass('new', CONTROLLER)],
  ['a Service', 'dependencies', newService('new')],
  ['a TLS Secret', 'dependencies', newSecret('kubernetes.io/tls')],
  ['an Ingress deletion', 'best-effort', remove(`${INGRESSES}/ours`)],
  ['a Service deletion', 'best-effort', remove(`${SERVICES}/web`)],
  ['a class deletion', 'best-effort', remove(`${CLASSES}/haproxy`)],
  ['a finalizer removal', 'best-effort', patch(`${INGRESSES}/terminating`, { metadata: { finalizers: null } })],
  ['an update of our class', 'best-effort', patch(`${CLASSES}/haproxy`, { metadata: { labels: { version: '2' } } })],
  ['a class name without an IngressClass', 'best-effort', newIngress(undefined, legacyClass('gce'))],
  ['an Ingress in the install namespace', 'best-effort', newIngressIn('rendergate')],
  ['an Ingress of a foreign class', 'none', newIngress('nginx')],
  ['a foreign class by annotation', 'none', newIngress(undefined, legacyClass('nginx'))],
  ['a foreign Ingress deletion', 'none', remove(`${INGRESSES}/theirs`)],
  ['a new foreign class', 'none', newClass('new', 'example.com/other')],
  ['an Opaque Secret', 'none', newSecret('Opaque')],
  [
    'a status update',
    'none',
    patch(`${INGRESSES}/ours/status`, { status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } }),
  ],
  ['a Service in the install namespace', 'none', newService('new', SERVICES.replace('shop', 'rendergate'))],
  ['an Ingress in kube-system', 'none', newIngressIn('kube-system')],
];

/** The tests run in order and share one cluster. */
describe('arming the webhook on a real kube-apiserver', () => {
  const scratch = makeScratch('rg-arming-');
  let plane: ControlPlane;
  let client: ApiClient;
  let first: WebhookInstall;
  let second: WebhookInstall;
  let registration: string;

  const apply = (text: string, ...flags: string[]): string => plane.mustKubectl(['apply', ...flags, '-f', '-'], text);
  const unregister = (): Promise<unknown> => client.json(remove(configurationPath(first.name)));
  const read = ({ name } = first): Promise<WebhookConfiguration> => client.json({ path: configurationPath(name) });
  const webhooks = async (install = first): Promise<readonly Webhook[]> => (await read(install)).webhooks ?? [];
  const dryRun = (write: Write): Promise<string> =>
    client.json({ ...write, query: { dryRun: 'All' } }).then(() => 'admitted', String);
  const answers = (write: Write, text: string): Promise<void> =>
    until(async () => (await dryRun(write)).includes(text), WAIT_MS, text);
  const denies = (className: string): Promise<void> =>
    answers(newIngress(className, BAD), '"validate.rendergate.dev" denied');

  /** The API server's own counts of webhook calls. */
  async function callCounts(): Promise<string[]> {
    const metrics = await readText(await client.stream({ path: '/metrics', accept: 'text/plain' }, WAIT_MS));
    return metrics.match(/^apiserver_admission_webhook_request_total.*$/gm) ?? [];
  }

  async function calledBy(write: Write): Promise<string> {
    const before = await callCounts();
    await dryRun(write);
    const changed = (await callCounts()).filter((line) => !before.includes(line));
    return changed.map((line) => /name="([^.]+)/.exec(line)?.[1]).join() || 'none';
  }
  const routes = (write: Write, name: string): Promise<void> =>
    until(async () => (await calledBy(write)) === name, WAIT_MS, `a call of ${name}`);

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    client = new ApiClient({ kubeconfig: plane.kubeconfig });
    const [firstPort = 0, secondPort = 0] = await freePorts(2);
    first = new WebhookInstall(plane, scratch.path, 'rendergate', firstPort);
    second = new WebhookInstall(plane, scratch.path, 'second', secondPort);
    registration = await first.prepare();
    first.configure();
    for (const write of [
      post('/api/v1/namespaces', { metadata: { name: 'shop' } }),
      newClass('haproxy', CONTROLLER),
      newClass('nginx', 'example.com/nginx'),
      newService('web'),
      post(INGRESSES, ingress('ours')),
      post(INGRESSES, ingress('theirs', { spec: { ingressClassName: 'nginx' } })),
      post(INGRESSES, ingress('terminating', { metadata: { finalizers: ['example.com/hold'] } })),
      remove(`${INGRESSES}/terminating`),
    ])
      await client.json(write);
  });

  afterAll(async () => {
    await first?.stop();
    await second?.stop();
    await client?.close();
    await plane?.stop();
    scratch.remove();
  });

  it('blocks nothing if no replica ever starts', async () => {
    apply(registration, '--server-side');
    for (const [title, , write] of ROUTES) expect([title, await dryRun(write)]).toEqual([title, 'admitted']);
    expect(await callCounts()).toEqual([]);
  });

  it('stays unarmed until the API server can reach the replica', async () => {
    apply(registration.replace(/"port":\d+/g, '"port":1'), '--server-side');
    const { log } = await first.start();
    const line = await log.wait(({ msg }) => msg === 'waiting for the API server to reach the webhook');
    expect(line['problem']).toContain('connection refused');
    expect((await webhooks())[0]?.rules).toBeUndefined();
    apply(registration, '--server-side');
    await denies('haproxy');
  });

  it('follows a class that is added, or taken over from another controller', async () => {
    await client.json(newClass('later', 'example.com/other'));
    await routes(newIngress('later'), 'none');
    await client.json(remove(`${CLASSES}/later`));
    await routes(newIngress('later'), 'best-effort');
    await client.json(newClass('later', CONTROLLER));
    await denies('later');
  });

  it.each(ROUTES)('sends %s to %s', async (_title, name, write) => {
    expect(await calledBy(write)).toBe(name);
  });

  it('reviews an Ingress without a class, and blocks it in an outage, while our class is the default', async () => {
    const markDefault = (value: string | null): Promise<unknown> => {
      const annotations = { 'ingressclass.kubernetes.io/is-default-class': value };
      return client.json(patch(`${CLASSES}/haproxy`, { metadata: { annotations } }));
    };
    // The API server gives a new Ingress the default class, so only an older one has none.
    await client.json(post(INGRESSES, ingress('classless', { spec: { ingressClassName: undefined } })));
    const update = patch(`${INGRESSES}/classless`, { metadata: { annotations: BAD } });

    await markDefault('true');
    await answers(update, '"validate.rendergate.dev" denied');
    await first.stop();
    expect(await dryRun(update)).toContain('failed calling webhook "validate.');

    await first.start();
    await markDefault(null);
    await routes(update, 'best-effort');
    await client.json(remove(`${INGRESSES}/classless`));
  });

  it('follows a live change of selectors and templates', async () => {
    first.configure({
      watchedResources: { secrets: { fieldSelector: null } },
      outputs: { 'count.txt': { kind: 'text', template: '<%= resources.ingresses.list().length %>' } },
    });
    await routes(newSecret('Opaque'), 'dependencies');
    expect(await calledBy(newIngress('nginx'))).toBe('validate');
    first.configure({ watchedResources: { secrets: { review: false }, services: { review: false } } });
    await routes(newService('new'), 'none');
    first.configure();
    await routes(newService('new'), 'dependencies');
    expect(await calledBy(newSecret('Opaque'))).toBe('none');
  });

  it('arms a second install once its CA is injected, and leaves that caBundle alone', async () => {
    const printed = await second.prepare({ certManager: { enabled: true } });
    expect(printed).toContain('"cert-manager.io/inject-ca-from":"second/rendergate"');
    apply(printed, '--server-side');
    await client.json(newClass('second', 'rendergate.dev/second'));
    second.configure({ extraContext: { controller: 'rendergate.dev/second' } });
    const { cert, key, ca } = await issueCertificate({
      names: ['rendergate.second.svc'],
      authority: 'test',
      lifetimeMs: 86_400_000,
    });
    const certFile = join(second.folder, 'tls.crt');
    const keyFile = join(second.folder, 'tls.key');
    writeFileSync(certFile, cert);
    writeFileSync(keyFile, key);
    const { log } = await second.start(['--tls-cert', certFile, '--tls-key', keyFile]);
    await log.wait(({ problem }) => String(problem).includes('x509'));
    expect(await dryRun(newIngress('second', BAD))).toBe('admitted');

    const caBundle = Buffer.from(ca).toString('base64');
    const injected = (await webhooks(second)).map(({ name }) => ({ name, clientConfig: { caBundle } }));
    plane.mustKubectl(['patch', CONFIGURATION.resource, second.name, '-p', JSON.stringify({ webhooks: injected })]);
    await denies('second');
    expect(await webhooks(second)).toMatchObject(injected);

    await second.stop();
    expect(await dryRun(newIngress('second'))).toContain('failed calling webhook');
    expect(await dryRun(newIngress('haproxy'))).toBe('admitted');
    await denies('haproxy');
    await client.json(remove(configurationPath(second.name)));
  });

  it('does not touch the registration when the server restarts', async () => {
    const before = await read();
    await first.stop();
    await first.start();
    await denies('haproxy');
    expect(await read()).toEqual(before);
  });

  it('blocks only the writes of the validate webhook during an outage', async () => {
    await first.stop();
    for (const [title, name, write] of ROUTES) {
      const expected = name === 'validate' ? 'failed calling webhook "validate.' : 'admitted';
      expect([title, await dryRun(write)]).toEqual([title, expect.stringContaining(expected)]);
    }
  });

  /** The server is stopped first, so that it cannot repair what the upgrade removes. */
  async function expectUpgradeKeepsRules(install: (policy: string) => unknown): Promise<void> {
    await unregister();
    await install('Ignore');
    await first.start();
    await denies('haproxy');
    await first.stop();
    const before = await webhooks();
    await install('Fail');
    expect(await webhooks()).toEqual(
      before.map((entry) =>
        entry.name.startsWith('dependencies') ? { ...entry, failurePolicy: 'Fail', timeoutSeconds: 29 } : entry,
      ),
    );
    await answers(newService('new'), 'failed calling webhook "dependencies.');
    expect(await dryRun(remove(`${SERVICES}/web`))).toBe('admitted');
  }

  const MODES = ['--server-side=true', '--server-side=false'];

  it.each(MODES)('stays armed through kubectl apply %s', (mode) =>
    expectUpgradeKeepsRules(async (dependencyFailurePolicy) =>
      apply(await first.prepare({ admission: { dependencyFailurePolicy } }), mode),
    ),
  );

  it.each(MODES)('stays armed through helm upgrade %s', (mode) =>
    expectUpgradeKeepsRules((policy) =>
      first.helmUpgrade(requireTool('helm'), mode, '--set', `admission.dependencyFailurePolicy=${policy}`),
    ),
  );
});
