import { cpSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { load } from 'js-yaml';
import { loadCheckedConfig } from '../../src/app/load.js';
import { inlineDocument } from '../../src/config/inline-config.js';
import { renderConfigDefinition } from '../../src/install/crd.js';
import { webhook } from '../../src/install/webhook.js';
import { developmentCertificate } from '../../src/server/development-certificate.js';
import { findHaproxy } from '../cases/checker-shim.js';
import { options } from '../install/installed.js';
import { freePorts } from '../support/free-ports.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { until } from './defined-answer.js';
import { findAssets, HOW_TO_GET } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { badIngress, ingress, readReply, type Reply, reviewOf, shopObjects } from './shop.js';
import { awaitRegistrations, printedWebhook } from './webhook.js';

const assets = findAssets();
const canRun = assets !== undefined && findHaproxy() !== undefined;
if (!canRun)
  process.stderr.write(
    `test/e2e/render-config.test.ts is left out: it needs haproxy and a control plane; ${HOW_TO_GET}\n`,
  );

interface Entry {
  template?: string;
  templateFile?: string;
  group?: string;
  requires?: string[];
  [field: string]: unknown;
}

interface Document {
  metadata: { name: string; namespace?: string };
  spec: {
    components: Record<string, Entry>;
    outputs: Record<string, Entry>;
    [field: string]: unknown;
  };
}

interface Stored {
  readonly metadata: { readonly generation: number };
  readonly status?: {
    readonly observedGeneration: number;
    readonly conditions: readonly {
      readonly type: string;
      readonly status: string;
      readonly reason: string;
      readonly message: string;
      readonly observedGeneration: number;
    }[];
  };
}

const shipped = inlineDocument(SHIPPED_CONFIG, loadCheckedConfig(SHIPPED_CONFIG));

/** The shipped configuration as an object, changed by the test. */
function document(change: (spec: Document['spec']) => void = () => undefined): string {
  const made = load(shipped) as Document;
  made.metadata = { name: 'main', namespace: 'rendergate' };
  change(made.spec);
  return JSON.stringify(made);
}

const withMistake = (spec: Document['spec']): void => {
  spec.components['hosts'] = { ...spec.components['hosts'], template: 'good\n<% if ( { %>\n' };
};

const withComment = (text: string) => (spec: Document['spec']) => {
  const cfg = spec.outputs['haproxy.cfg'];
  if (cfg !== undefined) cfg.template = `# ${text}\n${cfg.template ?? ''}`;
};

(canRun ? describe : describe.skip)('a RenderConfig of a real kube-apiserver', () => {
  const scratch = makeScratch('rg-render-config-');
  let plane: ControlPlane;
  let server: ServeProcess;

  const apply = (text: string): { readonly code: number; readonly text: string } =>
    plane.kubectl(['apply', '--server-side', '-f', '-'], text);
  const get = (...output: string[]): string =>
    plane.mustKubectl(['get', 'renderconfig', 'main', '-n', 'rendergate', ...output]);
  const stored = (): Stored => JSON.parse(get('-o', 'json')) as Stored;
  /** Resolves with the condition of the newest generation once it has this status. */
  const condition = async (type: string, status: string): Promise<{ reason: string; message: string }> => {
    for (;;) {
      const { metadata, status: told } = stored();
      const found = told?.conditions.find((one) => one.type === type);
      if (found?.observedGeneration === metadata.generation && found.status === status) return found;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  };
  const events = (): string =>
    plane.mustKubectl([
      ...['get', 'events.events.k8s.io', '-n', 'rendergate', '-o'],
      'jsonpath={range .items[*]}{.type} {.reason} {.regarding.name} {.note}{"\\n"}{end}',
    ]);
  const ready = async (): Promise<{ status: number; text: string }> => server.get('/readyz?verbose');
  /** Empty before the first publication, which comes after the configuration is in use. */
  const published = (): string =>
    existsSync(server.current) ? readFileSync(join(server.current, 'haproxy.cfg'), 'utf8') : '';
  const review = async (object: Parameters<typeof reviewOf>[0]): Promise<Reply> =>
    readReply(await server.post(reviewOf(object)));
  const threads = (): number => readdirSync(`/proc/${server.pid}/task`).length;
  const register = (): void =>
    void plane.mustKubectl(['apply', '--server-side', '-f', '-'], JSON.stringify(printedWebhook(server)));
  const unregister = (): void => {
    plane.mustKubectl(['delete', 'validatingwebhookconfiguration', 'rendergate', '--ignore-not-found']);
    awaitRegistrations(plane);
  };

  beforeAll(async () => {
    if (assets !== undefined) plane = await startControlPlane(assets);
    for (const name of ['shop', 'rendergate']) plane.mustKubectl(['create', 'namespace', name]);
    for (const object of shopObjects()) {
      const text = JSON.stringify(object).replace('"clusterIP":"203.0.113.200",', '');
      plane.mustKubectl(['apply', '-f', '-'], text);
    }
  }, 120_000);

  afterAll(async () => {
    await server.stop();
    await plane.stop();
    scratch.remove();
  });

  it('has a definition that applies clean', () => {
    const { code, text } = apply(JSON.stringify(renderConfigDefinition()));
    expect([code, text]).toEqual([
      0,
      'customresourcedefinition.apiextensions.k8s.io/renderconfigs.rendergate.dev serverside-applied\n',
    ]);
    const wait = ['wait', '--for=condition=Established', '--timeout=30s', 'crd/renderconfigs.rendergate.dev'];
    plane.mustKubectl(wait);
    const conditions = plane.mustKubectl(['get', 'crd', 'renderconfigs.rendergate.dev', '-o', 'json']);
    expect(conditions).not.toContain('NonStructuralSchema');
  });

  it('missing at the start: the server is not ready and says why; reviews are not judged', async () => {
    server = await startServe({
      output: join(scratch.path, 'out'),
      args: ['--kubeconfig', plane.kubeconfig, '--namespace', 'rendergate', '--render-config', 'main'],
    });
    await until(async () => (await ready()).text.includes('there is no such object'));
    expect((await ready()).status).toBe(500);
    const reply = await review(ingress('early'));
    expect([reply.allowed, reply.status['code']]).toEqual([false, 503]);
    expect(reply.message).toContain('there is no RenderConfig in use');
    const metrics = async (): Promise<string> => (await server.get('/metrics')).text;
    await until(async () => (await metrics()).includes('\nrendergate_unjudged_reviews_total 1'));
    expect(await metrics()).toContain('\nrendergate_cold 1');
  });

  it('broken at the start: told in status, Event, log and /readyz; mended: in use', async () => {
    expect(apply(document(withMistake)).code).toBe(0);
    const { reason, message } = await condition('Accepted', 'False');
    expect([reason, message]).toEqual(['Invalid', expect.stringContaining('spec.components.hosts.template, line 2')]);
    expect((await ready()).text).toContain('[-]render-config failed: renderconfigs rendergate/main: spec.components');
    await until(() => events().includes('Warning Invalid main spec.components.hosts.template'));
    await server.log.wait((line) => line['msg'] === 'the RenderConfig was not activated');

    expect(apply(document(withComment('first'))).code).toBe(0);
    await condition('Programmed', 'True');
    await until(async () => (await ready()).status === 200);
    await until(() => published().includes('# first'));
    expect(await review(ingress('fresh'))).toMatchObject({ allowed: true });
    expect((await review(badIngress('bad'))).allowed).toBe(false);
    await until(() => events().includes('Normal InUse main'));
  });

  it('shows its columns', () => {
    expect(plane.mustKubectl(['explain', 'renderconfig.spec.components'])).toContain('whenAnyPathExists');
    const { generation } = stored().metadata;
    const [head = '', row = ''] = get().split('\n');
    expect(head.trim().split(/\s{2,}/)).toEqual(['NAME', 'ACCEPTED', 'PROGRAMMED', 'AGE', 'MESSAGE']);
    expect(row.trim().split(/\s{2,}/)).toEqual([
      ...['main', 'True', 'True', expect.stringMatching(/^\d+s$|^\d+m/)],
      `generation ${generation} is rendered, checked and in use`,
    ]);
  });

  it('is refused by the API server itself where it names a file', () => {
    const { code, text } = apply(
      document((spec) => {
        spec.components['hosts'] = { ...spec.components['hosts'], templateFile: '/etc/passwd' };
      }),
    );
    expect([code, text]).toEqual([1, expect.stringContaining('spec.components[hosts]: Invalid value')]);
    expect(text).toContain('in the cluster there is none: put the text into template');
  });

  it('broken, is denied by the webhook with all mistakes on one screen', async () => {
    register();
    const broken = document((spec) => {
      const { hosts, paths, backends } = spec.components as Record<'hosts' | 'paths' | 'backends', Entry>;
      hosts.requires = ['service'];
      paths.optionalConsums = [];
      backends.template = `${backends.template ?? ''}\n<%= nonsense( %>\n`;
    });
    let text = '';
    await until(() => {
      ({ text } = plane.kubectl(['apply', '--server-side', '--dry-run=server', '-f', '-'], broken));
      return text.includes('denied the request');
    });
    expect(text).toContain('admission webhook "renderconfigs.rendergate.dev" denied the request');
    expect(text).toContain('renderconfigs rendergate/main has 3 mistakes');
    expect(text).toContain('"service" is not an alias in spec.watchedResources; did you mean "services"?');
    expect(text).toContain(
      'spec.components.paths.optionalConsums: there is no such field; did you mean "optionalConsumes"?',
    );
    expect(text).toMatch(/spec\.components\.backends\.template, line \d+, column \d+: /);
    expect(text.split('\n').length).toBeLessThan(24);
    const refused = plane.kubectl(
      ['apply', '--server-side', '--dry-run=server', '-f', '-'],
      document((spec) =>
        Object.assign(spec['extraContext'] as object, { defaults: { 'timeout server': '5 parsecs' } }),
      ),
    );
    expect(refused).toEqual({ code: 1, text: expect.stringContaining('extraContext.defaults["timeout server"]') });
    // A good one passes, and says nothing.
    const dryRun = (edit: (spec: Document['spec']) => unknown) =>
      plane.kubectl(['apply', '--server-side', '--dry-run=server', '-f', '-'], document(edit));
    const good = dryRun((spec) =>
      Object.assign(spec['extraContext'] as object, { defaults: { 'timeout server': '5s' } }),
    );
    expect(good).toEqual({ code: 0, text: expect.not.stringContaining('Warning') });
    // Without --client-ca, the review does not run a new template.
    expect(dryRun(withComment('dry'))).toEqual({ code: 0, text: expect.stringContaining('it has new templates') });
    unregister();
  });

  it('that breaks at run time is reported, and the one in use stays; its thread ends', async () => {
    const before = { text: published(), threads: threads() };
    const inUse = stored().metadata.generation;
    expect(
      apply(
        document((spec) => {
          const { backends } = spec.components as Record<'backends', Entry>;
          backends.template = `<% fail('spec.rules', 'no good') %>${backends.template ?? ''}`;
        }),
      ).code,
    ).toBe(0);
    const { reason, message } = await condition('Programmed', 'False');
    expect(reason).toBe('Refused');
    expect(message).toMatch(/would not be served any more\ningresses shop\/.*no good/);
    expect(message).toContain(`effect: generation ${inUse} stays in use`);
    expect(get()).toContain('would not be served any more');
    expect((await ready()).status).toBe(200);
    expect((await ready()).text).toContain(`generation ${inUse} is in use`);
    expect(await review(ingress('fresh'))).toMatchObject({ allowed: true });
    expect((await review(badIngress('bad'))).allowed).toBe(false);
    expect(published()).toBe(before.text);
    await until(() => threads() <= before.threads);
  });

  it('that HAProxy refuses is reported with its words', async () => {
    expect(
      apply(
        document((spec) => {
          const cfg = spec.outputs['haproxy.cfg'] as Entry;
          cfg.template = `${cfg.template ?? ''}\nfrontend broken\n  bind nowhere:at:all\n`;
        }),
      ).code,
    ).toBe(0);
    const { message } = await condition('Programmed', 'False');
    expect(message).toContain('the checker refuses the configuration, and the error cannot be traced to an object');
    await until(() => events().includes('Warning Refused main the checker refuses'));
    expect(published()).toContain('# first');
  });

  it('mended, is swapped in without a failed review, and the output changes', async () => {
    const replies: Reply[] = [];
    let isOver = false;
    const stream = (async () => {
      for (let at = 0; !isOver; at++)
        replies.push(await review(at % 2 === 0 ? ingress(`s${at}`) : badIngress(`s${at}`)));
    })();
    expect(apply(document(withComment('second'))).code).toBe(0);
    // kubectl would hold up the reviews of this process.
    await until(() => published().includes('# second') && replies.length > 10);
    await condition('Programmed', 'True');
    isOver = true;
    await stream;
    expect(replies.length).toBeGreaterThan(3);
    for (const [at, { allowed, status }] of replies.entries())
      expect([at, allowed, status['code']]).toEqual([at, at % 2 === 0, at % 2 === 0 ? undefined : 422]);
    // An object that comes now is the new one's.
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(ingress('later', { host: 'later.example.com' })));
    await until(() => readFileSync(join(server.current, 'hosts.map'), 'utf8').includes('later.example.com'));
  });

  it('a newer change supersedes a candidate whose render does not end', async () => {
    const endless = document((spec) => {
      const { backends } = spec.components as Record<'backends', Entry>;
      backends.template = '<% for (;;) {} %>';
    });
    expect(apply(endless).code).toBe(0);
    expect(await condition('Programmed', 'Unknown')).toMatchObject({ reason: 'Pending' });
    expect(await review(ingress('fresh'))).toMatchObject({ allowed: true });
    expect(apply(document(withComment('third'))).code).toBe(0);
    await condition('Programmed', 'True');
    await until(() => published().includes('# third'));
  });

  it('extends the shipped one, and publishes the address of a Service', async () => {
    const withSpec = (spec: object): string => JSON.stringify({ ...(JSON.parse(document()) as object), spec });
    expect(apply(withSpec({ extraContext: {} })).text).toContain('components is required unless extends is set');
    const spec = {
      extends: 'shipped',
      extraContext: { publishService: 'edge', defaults: { retries: 7 } },
      components: { certificates: null, 'crt-list': { whenAnyPathExists: null } },
      outputs: { 'certs/': null },
    };
    expect(apply(withSpec(spec))).toEqual({ code: 0, text: expect.stringContaining('applied') });
    expect(JSON.parse(get('-o', 'jsonpath={.spec}'))).toEqual(spec);
    await until(() => published().includes('retries 7'));

    plane.mustKubectl(['create', 'service', 'loadbalancer', 'edge', '--tcp=80', '-n', 'rendergate']);
    const patch = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip: '203.0.113.9' }] } } });
    plane.mustKubectl(['patch', 'service', 'edge', '-n', 'rendergate', '--subresource=status', '-p', patch]);
    const hasAddress = (): boolean =>
      plane.mustKubectl(['get', 'ingress', 'stored', '-n', 'shop']).includes('203.0.113.9');
    await until(hasAddress);
    plane.mustKubectl(['delete', 'service', 'edge', '-n', 'rendergate']);
    await until(() => !hasAddress());
  });

  it('deleted: the last one keeps serving, with a warning', async () => {
    plane.mustKubectl(['delete', 'renderconfig', 'main', '-n', 'rendergate']);
    await server.log.wait(
      (line) => line['msg'] === 'there is no RenderConfig' && String(line['effect']).includes('stays'),
    );
    expect((await ready()).status).toBe(200);
    expect((await ready()).text).toMatch(/render-config ok: generation \d+ is in use; it: there is no such object/);
    expect(await review(ingress('fresh'))).toMatchObject({ allowed: true });
    expect(await server.stop('SIGTERM')).toBe(0);
  });

  describe('of two replicas', () => {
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
    });

    it('elects a leader, which tells what is wrong with the first one, and keeps the rules as they are', async () => {
      expect((await condition('Accepted', 'False')).reason).toBe('Invalid');
      await until(async () => (await roles()).join() === 'follower,leader');
      await until(() => registered().every(({ clientConfig }) => clientConfig.caBundle !== undefined));
      expect(registered().map(({ rules }) => rules?.length)).toEqual([1, 2, undefined, undefined, 1]);
      for (const replica of replicas) expect((await replica.get('/readyz')).status).toBe(500);
    });

    it('comes into use at both, published by one, and its rules are registered', async () => {
      expect(apply(document(withComment('both'))).code).toBe(0);
      await condition('Programmed', 'True');
      for (const replica of replicas) await until(async () => (await replica.get('/readyz')).status === 200);
      await until(() => registered()[0]?.rules?.length === 2);
      const publishing = (): readonly ServeProcess[] =>
        replicas.filter(({ log }) => log.lines.some(({ msg }) => msg === 'published'));
      await until(() => publishing().length > 0);
      expect(publishing()).toHaveLength(1);
      let text = '';
      await until(() => {
        ({ text } = plane.kubectl(['apply', '--server-side', '--dry-run=server', '-f', '-'], document(withMistake)));
        return text.includes('denied the request');
      });
      expect(text).toContain('renderconfigs rendergate/main has 1 mistake\n');
      expect(plane.kubectl(['apply', '--dry-run=server', '-f', '-'], JSON.stringify(badIngress('bad'))).text).toContain(
        'denied the request',
      );
    });
  });

  describe('in files, of two replicas', () => {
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
        await until(async () =>
          (await replica.get('/readyz?verbose')).text.includes('render-config ok: generation 2\n'),
        );
      await until(() => texts().join() === '# two');
    });
  });
});
