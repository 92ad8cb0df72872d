import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { loadCheckedConfig } from '../../src/app/load.js';
import { renderConfigDefinition } from '../../src/install/crd.js';
import { webhook } from '../../src/install/webhook.js';
import { developmentCertificate } from '../../src/server/development-certificate.js';
import { options } from '../install/installed.js';
import { freePorts } from '../support/free-ports.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { until } from '../support/until.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { poll } from './setup/poll.js';
import { document, renderConfigOn, withComment, withMistake } from './setup/render-config-object.js';
import { badIngress } from './shop.js';

const scratch = makeScratch('rg-render-config-');
let plane: ControlPlane;
const { apply, condition } = renderConfigOn(() => plane);

beforeAll(async () => {
  plane = await startControlPlane(requireAssets());
  createShop(plane, 'rendergate');
  expect(apply(JSON.stringify(renderConfigDefinition())).code).toBe(0);
  plane.mustKubectl(['wait', '--for=condition=Established', 'crds', '--all']);
});

afterAll(async () => {
  await plane.stop();
  scratch.remove();
});

describe('a RenderConfig of two replicas', () => {
  const replicas: ServeProcess[] = [];
  const roles = async (): Promise<string[]> => {
    const texts = await Promise.all(replicas.map(async (replica) => (await replica.get('/readyz?verbose')).text));
    return texts.map((text) => /leadership ok: (leader|follower)/.exec(text)?.[1] ?? '').sort();
  };
  const registered = (): readonly { name: string; rules?: object[]; clientConfig: { caBundle?: string } }[] => {
    const get = ['get', 'validatingwebhookconfiguration', 'rendergate', '-o', 'json'];
    return (JSON.parse(plane.mustKubectl(get)) as { webhooks: ReturnType<typeof registered> }).webhooks;
  };

  beforeAll(async () => {
    await developmentCertificate(scratch.path, []);
    const [configuration] = webhook(loadCheckedConfig(SHIPPED_CONFIG), {
      ...options,
      namespace: 'rendergate',
      fullname: 'rendergate',
    });
    const { webhooks } = configuration as unknown as { webhooks: { clientConfig: object; rules: unknown[] }[] };
    const ports = await freePorts(2);
    for (const entry of webhooks) entry.clientConfig = { url: `https://127.0.0.1:${ports[0]}/validate` };
    // Armed by an earlier leader.
    Object.assign(webhooks[0] ?? {}, {
      rules: [
        { apiGroups: ['networking.k8s.io'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['ingresses'] },
      ],
    });
    plane.mustKubectl(['apply', '--server-side', '-f', '-'], JSON.stringify(configuration));
    expect(apply(document(withMistake)).text).toContain('serverside-applied');
    const start = (port: number): Promise<ServeProcess> =>
      startServe({
        output: join(scratch.path, `out-${port}`),
        certs: scratch.path,
        args: [
          ...['--kubeconfig', plane.kubeconfig, '--namespace', 'rendergate', '--render-config', 'main'],
          ...['--service', 'rendergate', '--leader-elect', '--tls-secret', 'rendergate-tls', '--port', String(port)],
        ],
      });
    replicas.push(...(await Promise.all(ports.map(start))));
  });

  afterAll(async () => {
    await Promise.all(replicas.map((replica) => replica.stop()));
    // The next leader would wait for it to expire.
    plane.mustKubectl(['delete', 'lease', '--all', '-n', 'rendergate']);
  });

  it('elects a leader, which tells what is wrong with the first one, and keeps the rules as they are', async () => {
    expect((await condition('Accepted', 'False')).reason).toBe('Invalid');
    await until(async () => (await roles()).join() === 'follower,leader');
    await poll(() => registered().every(({ clientConfig }) => clientConfig.caBundle !== undefined));
    expect(registered().map(({ rules }) => rules?.length)).toEqual([1, 2, undefined, undefined, 1]);
    for (const replica of replicas) expect((await replica.get('/readyz')).status).toBe(500);
  });

  it('comes into use at both, published by one, and its rules are registered', async () => {
    expect(apply(document(withComment('both'))).code).toBe(0);
    await condition('Programmed', 'True');
    for (const replica of replicas) await until(async () => (await replica.get('/readyz')).status === 200);
    await poll(() => registered()[0]?.rules?.some(({ resources }) => resources.includes('ingressclasses')) === true);
    const publishing = (): readonly ServeProcess[] =>
      replicas.filter(({ log }) => log.lines.some(({ msg }) => msg === 'published'));
    await until(() => publishing().length > 0);
    expect(publishing()).toHaveLength(1);
    let text = '';
    await poll(() => {
      ({ text } = plane.kubectl(['apply', '--server-side', '--dry-run=server', '-f', '-'], document(withMistake)));
      return text.includes('denied the request');
    });
    expect(text).toContain('renderconfigs rendergate/main has 1 mistake\n');
    expect(plane.kubectl(['apply', '--dry-run=server', '-f', '-'], JSON.stringify(badIngress('bad'))).text).toContain(
      'denied the request',
    );
  });
});

describe('a configuration in files, of two replicas', () => {
  const replicas: ServeProcess[] = [];
  afterAll(async () => {
    await Promise.all(replicas.map((replica) => replica.stop()));
  });

  it('comes into use at both when it changes, published by one', async () => {
    const config = join(scratch.path, 'files');
    cpSync(SHIPPED_CONFIG, config, { recursive: true });
    const template = join(config, 'proxy/haproxy.cfg.eta');
    const text = readFileSync(template, 'utf8');
    writeFileSync(template, `# one\n${text}`);
    const args = ['--kubeconfig', plane.kubeconfig, '--namespace', 'rendergate', '--leader-elect'];
    const start = (name: string): Promise<ServeProcess> =>
      startServe({ config, output: join(scratch.path, name), args });
    replicas.push(...(await Promise.all(['left', 'right'].map(start))));
    const texts = (): readonly string[] =>
      replicas
        .map(({ current }) => join(current, 'haproxy.cfg'))
        .filter((file) => existsSync(file))
        .map((file) => readFileSync(file, 'utf8').split('\n')[0] ?? '');
    await until(() => texts().join() === '# one');
    writeFileSync(template, `# two\n${text}`);
    for (const replica of replicas)
      await until(async () => (await replica.get('/readyz?verbose')).text.includes('render-config ok: generation 2\n'));
    await until(() => texts().join() === '# two');
  });
});
