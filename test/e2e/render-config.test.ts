import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { renderConfigDefinition } from '../../src/install/crd.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { until } from '../support/until.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { createShop } from './setup/create-shop.js';
import { poll } from './setup/poll.js';
import {
  type Document,
  document,
  type Entry,
  renderConfigOn,
  withComment,
  withMistake,
} from './setup/render-config-object.js';
import { badIngress, ingress, readReply, type Reply, reviewOf } from './shop.js';
import { awaitRegistrations, printedWebhook } from './webhook.js';

describe('a RenderConfig of a real kube-apiserver', () => {
  const scratch = makeScratch('rg-render-config-');
  let plane: ControlPlane;
  let server: ServeProcess;

  const { apply, get, stored, condition } = renderConfigOn(() => plane);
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
    plane = await startControlPlane(requireAssets());
    createShop(plane, 'rendergate');
  });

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
    await poll(() => events().includes('Warning Invalid main spec.components.hosts.template'));
    await server.log.wait((line) => line['msg'] === 'the RenderConfig was not activated');

    expect(apply(document(withComment('first'))).code).toBe(0);
    await condition('Programmed', 'True');
    await until(async () => (await ready()).status === 200);
    await until(() => published().includes('# first'));
    expect(await review(ingress('fresh'))).toMatchObject({ allowed: true });
    expect((await review(badIngress('bad'))).allowed).toBe(false);
    await poll(() => events().includes('Normal InUse main'));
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
    await poll(() => {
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
    expect(message).toMatch(/would not be served any more: .*\ningresses shop\/.*no good/);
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
    await poll(() => events().includes('Warning Refused main the checker refuses'));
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
      expect([at, allowed, status['code']]).toEqual([at, at % 2 === 0, at % 2 === 0 ? undefined : 400]);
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
      extends: 'shipped-current',
      extraContext: { publishService: 'edge', defaults: { retries: 7 } },
      components: { certificates: null, 'crt-list': { whenAnyPathExists: null } },
      outputs: { 'certs/': null },
    };
    expect(apply(withSpec(spec))).toEqual({ code: 0, text: expect.stringContaining('applied') });
    expect(JSON.parse(get('-o', 'jsonpath={.spec}'))).toEqual(spec);
    await until(() => published().includes('retries 7'));

    plane.mustKubectl(['create', 'service', 'loadbalancer', 'edge', '--tcp=80', '-n', 'rendergate']);
    const listed = (): string => plane.mustKubectl(['get', 'ingress', 'stored', '-n', 'shop']);
    for (const ip of ['203.0.113.8', '203.0.113.9']) {
      const patch = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip }] } } });
      plane.mustKubectl(['patch', 'service', 'edge', '-n', 'rendergate', '--subresource=status', '-p', patch]);
      await poll(() => listed().includes(ip));
    }
    expect(listed()).not.toContain('203.0.113.8');
    // An Ingress keeps its last address while the setting names a Service.
    plane.mustKubectl(['delete', 'service', 'edge', '-n', 'rendergate']);
    expect(apply(withSpec({ ...spec, extraContext: { publishService: '' } })).code).toBe(0);
    await poll(() => !listed().includes('203.0.113.9'));
  });

  it('that takes routes is held until the command in its status is run', async () => {
    expect(apply(document(withComment('declared'))).code).toBe(0);
    await until(() => published().includes('# declared'));
    const patch = JSON.stringify({ spec: { extraContext: { controller: 'example.com/other' } } });
    plane.mustKubectl(['patch', 'renderconfig', 'main', '-n', 'rendergate', '--type=merge', '-p', patch]);
    const { message } = await condition('Programmed', 'False');
    expect(message).toMatch(/objects would lose routes: ingresses shop\/later.*changed: extraContext.controller/);
    expect(published()).toContain('backend shop_later');

    plane.mustKubectl(/run kubectl (.*)/.exec(message)[1].split(' '));

    await condition('Programmed', 'True');
    await until(() => !published().includes('backend shop_later'));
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
});
