import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import type { KubernetesObject } from '../cases/case-schema.js';
import { type ConfigChanges, copyConfig } from '../cases/config-copy.js';
import { TextServer } from '../http/text-server.js';
import type { LogLine } from '../support/log-lines.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { eventually, until } from '../support/until.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { ingress, shopObjects } from './shop.js';
import { awaitRegistrations, printedWebhook, registerWebhook } from './webhook.js';

const SCREEN = { lines: 24, columns: 120 };

/** Whoever types kubectl, with the printed registration between. */
describe('kubectl with the webhook on a real kube-apiserver', () => {
  const scratch = makeScratch('rg-kubectl-');
  let plane: ControlPlane;
  let server: ServeProcess;

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    createShop(plane, 'team', 'rendergate');
    server = await serve(SHIPPED_CONFIG);
    await server.published();
    register();
  });

  afterAll(async () => {
    await server?.stop();
    await plane?.stop();
    scratch.remove();
  });

  afterEach(() => void plane.kubectl(['delete', 'ingress', '-n', 'shop', '-l', 'test=kubectl']));

  const serve = (config: string, ...args: string[]): Promise<ServeProcess> =>
    startServe({
      config,
      output: join(scratch.path, 'out'),
      args: ['--kubeconfig', plane.kubeconfig, '--namespace', 'rendergate', ...args],
    });
  const register = (): void => registerWebhook(plane, printedWebhook(server));
  function unregister(): void {
    plane.mustKubectl(['delete', 'validatingwebhookconfiguration', 'rendergate']);
    awaitRegistrations(plane);
  }

  type Parts = Parameters<typeof ingress>[1];
  const good = (name: string, parts: Parts = {}): KubernetesObject =>
    ingress(name, { ...parts, metadata: { labels: { test: 'kubectl' }, ...parts.metadata } });
  const bad = (name: string, metadata: object = {}): KubernetesObject =>
    good(name, { annotations: { 'rendergate.dev/timeout-server': '5 parsecs' }, metadata: { ...metadata } });
  const within = (namespace: string, object: KubernetesObject): KubernetesObject => ({
    ...object,
    metadata: { ...(object['metadata'] as object), namespace },
  });
  const kubectl = (args: readonly string[], object?: object) =>
    plane.kubectl([...args, ...(object === undefined ? [] : ['-f', '-'])], JSON.stringify(object));
  const reviews = (name: string): readonly LogLine[] =>
    server.log.lines.filter(({ msg, object }) => msg === 'review' && String(object).includes(name));
  const review = (name: string): Promise<LogLine> =>
    server.log.wait(({ msg, object }) => msg === 'review' && String(object).includes(name));
  const isServed = (host: string): boolean => readFileSync(join(server.current, 'hosts.map'), 'utf8').includes(host);
  /** Stored, although it breaks the check, as what was there before the webhook. */
  async function smuggle(object: KubernetesObject): Promise<void> {
    unregister();
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(object));
    const { name } = object['metadata'] as { readonly name: string };
    await server.log.wait(({ msg, object: put }) => msg === 'object quarantined' && String(put).endsWith(name));
    register();
  }

  it.each([
    ['create', ['create']],
    ['apply', ['apply']],
    ['server-side apply', ['apply', '--server-side']],
    ['a server-side dry run', ['apply', '--dry-run=server']],
  ])('%s: a good one passes, a bad one is denied', async (title, args) => {
    const name = title.replaceAll(' ', '-');
    expect(kubectl(args, good(name))).toMatchObject({ code: 0 });
    expect(await review(`shop/${name}`)).toMatchObject({ operation: 'CREATE', verdict: 'allowed' });
    const { code, text } = kubectl(args, bad(`${name}-bad`));
    expect([code, text]).toEqual([1, expect.stringContaining('denied the request: ingresses shop/')]);
    const isDry = args.includes('--dry-run=server');
    expect(kubectl(['get', 'ingress', name, '-n', 'shop']).code).toBe(isDry ? 1 : 0);
    await until(() => isServed(`${name}.example.com`) === !isDry);
  });

  it('generateName: reviewed before it has a name, and served under the one that it gets', async () => {
    const object = good('', { host: 'generated.example.com', metadata: { generateName: 'many-', name: undefined } });
    const { text } = kubectl(['create', '-o', 'name'], object);
    expect(text).toMatch(/^ingress\.networking\.k8s\.io\/many-\w{5}\n$/);
    await until(() => isServed('generated.example.com'));
    const broken = {
      annotations: { 'rendergate.dev/timeout-server': 'x' },
      metadata: { generateName: 'many-', name: undefined },
    };
    expect(kubectl(['create'], good('', { ...broken, host: 'broken.example.com' })).text).toContain(
      'denied the request',
    );
  });

  it('status: is not sent; delete: is reviewed and allowed', async () => {
    kubectl(['apply'], good('short'));
    const status = { loadBalancer: { ingress: [{ ip: '198.51.100.7' }] } };
    const patch = ['-p', JSON.stringify({ status })];
    expect(
      kubectl(['patch', 'ingress', 'short', '-n', 'shop', '--subresource=status', '--type=merge', ...patch]).code,
    ).toBe(0);
    expect(kubectl(['delete', 'ingress', 'short', '-n', 'shop']).code).toBe(0);
    await until(() => !isServed('short.example.com'));
    await eventually(() =>
      expect(reviews('shop/short').map(({ operation, verdict }) => `${String(operation)} ${String(verdict)}`)).toEqual([
        'CREATE allowed',
        'DELETE allowed',
      ]),
    );
  });

  it('label: an update that changes nothing of the output needs no checker', async () => {
    kubectl(['apply'], good('labelled'));
    // Before that, the update would add the route to the output.
    await until(() => isServed('labelled.example.com'));
    expect(kubectl(['label', 'ingress', 'labelled', '-n', 'shop', 'colour=blue']).code).toBe(0);
    await until(() => reviews('labelled').length === 2);
    const verdicts = reviews('labelled').map(({ operation, verdict, checkerRuns }) => [
      operation,
      verdict,
      checkerRuns,
    ]);
    expect(verdicts).toEqual([
      ['CREATE', 'allowed', 1],
      ['UPDATE', 'allowed', 0],
    ]);
  });

  it('apply -f of a directory: what is good in it goes through, what is bad is named', async () => {
    const folder = join(scratch.path, 'directory');
    mkdirSync(folder);
    const objects = [good('dir-a'), bad('dir-b'), good('dir-c')];
    for (const [at, object] of objects.entries()) writeFileSync(join(folder, `${at}.json`), JSON.stringify(object));
    const { code, text } = plane.kubectl(['apply', '-f', folder]);
    expect([code, text]).toEqual([
      1,
      expect.stringMatching(/dir-a created\n.*dir-c created\n.*when creating ".*1\.json"/s),
    ]);
    expect(text).toContain('denied the request: ingresses shop/dir-b: metadata.annotations');
    await until(() => isServed('dir-a.example.com') && isServed('dir-c.example.com'));
    expect(isServed('dir-b.example.com')).toBe(false);
  });

  it('a deny is on one screen: object, field, cause, line, effect and fix', () => {
    const { text } = kubectl(['apply'], bad('slow'));
    const lines = text.trimEnd().split('\n');
    const shown = lines.reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / SCREEN.columns)), 0);
    expect(shown).toBeLessThanOrEqual(SCREEN.lines);
    const [first = ''] = lines;
    expect(first).toMatch(
      /^Error from server \(BadRequest\): error when creating "STDIN": .*"validate\.rendergate\.dev" denied the request: ingresses shop\/slow/,
    );
    expect(first).toMatch(/metadata\.annotations\["rendergate\.dev\/timeout-server"\]: unexpected character ' '/);
    for (const part of [
      'line: ',
      'from:   template backends, proxy/backends.eta:',
      'effect: ',
      'fix:    use a whole number ',
    ])
      expect(lines.some((line) => line.startsWith(part))).toBe(true);
  });

  it('a Namespace goes with all that is in it, a broken object too', async () => {
    const [service] = shopObjects().filter(({ kind }) => kind === 'Service');
    const spec = { ...(service?.['spec'] as object), clusterIP: undefined };
    plane.mustKubectl(['apply', '-f', '-'], JSON.stringify(within('team', { ...service, spec } as KubernetesObject)));
    for (const name of ['one', 'two']) expect(kubectl(['apply'], within('team', good(name))).code).toBe(0);
    await smuggle(within('team', bad('broken')));
    await until(() => isServed('one.example.com') && isServed('two.example.com'));
    plane.mustKubectl(['delete', 'namespace', 'team', '--wait=false']);
    // What the namespace controller does, which belongs to no API server.
    for (const resource of ['services', 'ingresses', 'secrets'])
      plane.mustKubectl(['delete', resource, '--all', '-n', 'team']);
    const finalized = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'team' }, spec: { finalizers: [] } };
    const raw = '/api/v1/namespaces/team/finalize';
    plane.mustKubectl(['replace', '--raw', raw, '-f', '-'], JSON.stringify(finalized));
    await until(() => kubectl(['get', 'namespace', 'team']).text.includes('NotFound'));
    await until(() => !isServed('one.example.com') && !isServed('two.example.com'));
    expect(
      reviews('team/').filter(({ operation, verdict }) => operation === 'DELETE' && verdict !== 'allowed'),
    ).toEqual([]);
  });

  it('a finalizer can be removed, from a broken object too, and then it is gone', async () => {
    const metadata = { finalizers: ['example.com/hold'] };
    expect(kubectl(['apply'], good('held', { metadata })).code).toBe(0);
    await smuggle(bad('held-broken', metadata));
    for (const name of ['held', 'held-broken']) {
      plane.mustKubectl(['delete', 'ingress', name, '-n', 'shop', '--wait=false']);
      expect(kubectl(['get', 'ingress', name, '-n', 'shop']).code).toBe(0);
      const { code, text } = kubectl([
        'patch',
        'ingress',
        name,
        '-n',
        'shop',
        '--type=merge',
        '-p',
        '{"metadata":{"finalizers":null}}',
      ]);
      expect([code, text]).toEqual([0, expect.stringContaining('patched')]);
      expect(kubectl(['get', 'ingress', name, '-n', 'shop']).text).toContain('NotFound');
    }
    await until(() => !isServed('held.example.com'));
  });

  it('while the server is away nothing is admitted; without its registration all is, and what is broken waits aside', async () => {
    await server.stop('SIGKILL');
    expect(kubectl(['apply'], good('closed')).text).toMatch(/failed calling webhook "validate\.rendergate\.dev"/);
    unregister();
    for (const object of [good('open'), bad('open-bad')]) expect(kubectl(['apply'], object).code).toBe(0);
    server = await serve(SHIPPED_CONFIG);
    await server.published();
    expect([isServed('open.example.com'), isServed('open-bad.example.com')]).toEqual([true, false]);
    register();
    expect(kubectl(['apply'], good('open-bad')).code).toBe(0);
    await until(() => isServed('open-bad.example.com'));
  });

  it('during a cold render it waits and succeeds, since it is asked to retry', async () => {
    await server.stop('SIGKILL');
    // Otherwise the last accepted configuration would answer during the render.
    rmSync(join(scratch.path, 'out/accepted-config.json'));
    // The render waits for a URL, which answers when each kubectl was told to come again.
    const names = ['cold-apply', 'cold-server-side', 'cold-create'];
    const origin = await TextServer.start();
    let reasonsDuringRender;
    origin.answers.set('/slow', (_, response) => {
      void until(() => names.every((name) => reviews(`shop/${name}`).length > 0)).then(() => {
        reasonsDuringRender ??= new Set(names.flatMap((name) => reviews(`shop/${name}`)).map(({ reason }) => reason));
        response.end('now');
      });
    });
    const values: ConfigChanges['values'] = [
      [['admission', 'budget'], '1s'],
      [['http'], { origins: { [origin.origin]: {} }, timeout: '30s' }],
    ];
    const { path } = copyConfig(scratch.folder('slow-config'), { values, withTemplates: true });
    const template = join(scratch.path, 'slow-config/ingress/ingress.eta');
    writeFileSync(template, `<% http.fetch('${origin.origin}/slow') %>${readFileSync(template, 'utf8')}`);
    // Where it is registered already.
    server = await serve(path, '--port', String(server.port));
    const calls = [
      plane.kubectlAside(['apply', '-f', '-'], JSON.stringify(good('cold-apply'))),
      plane.kubectlAside(['apply', '--server-side', '-f', '-'], JSON.stringify(good('cold-server-side'))),
      plane.kubectlAside(['create', '-f', '-'], JSON.stringify(good('cold-create'))),
    ];
    expect(await Promise.all(calls)).toEqual(
      Array(3).fill({ code: 0, text: expect.stringMatching(/(created|serverside-applied)\n$/) }),
    );
    for (const name of names) {
      // An answer is on its way before it is in the log.
      await until(() => reviews(`shop/${name}`).at(-1)?.['verdict'] === 'allowed');
      const verdicts = reviews(`shop/${name}`).map(
        ({ verdict, code, reason }) => `${String(verdict)} ${String(code)} ${String(reason)}`,
      );
      expect(verdicts.length).toBeGreaterThan(1);
      expect(verdicts[0]).toBe('unjudged 503 cold');
      // On a slow machine the first checks take longer than the short budget, too.
      for (const verdict of verdicts.slice(0, -1)) expect(verdict).toMatch(/^unjudged 50[34] /);
      // Both reasons mean that HAProxy has checked a render with the change.
      expect(verdicts.at(-1)).toMatch(/^allowed 200 (passed|known)$/);
    }
    expect(reasonsDuringRender).toEqual(new Set(['cold']));
    await until(() => isServed('cold-apply.example.com') && isServed('cold-create.example.com'));
    await origin.close();
  });
});
