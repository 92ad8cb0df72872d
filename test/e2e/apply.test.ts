import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { application, ingressClass, type Manifest } from '../../bench/data.js';
import { KubeStore } from '../../bench/kube-store.js';
import { readDocuments } from '../../src/render/output/resource-documents.js';
import { copyConfig } from '../cases/config-copy.js';
import { manifests, rendergate } from '../cli/run-cli.js';
import { filesIn } from '../support/files-in.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { Random } from '../fuzz/random.js';
import { until } from '../support/until.js';
import { accountKubeconfig } from './setup/account.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { poll } from './setup/poll.js';
import { EdgeWorld, service } from './setup/edge-world.js';

/** `RENDERGATE_BULK=5000` is the run that decision 0024 asks for; it takes minutes. */
const BULK = Number(process.env['RENDERGATE_BULK'] ?? 600);

/** Of the shipped configuration, and a ConfigMap for each Ingress. */
const MAP_OF_EACH_ROUTE = [
  [
    ['components', 'map'],
    {
      source: 'ingresses',
      group: 'maps',
      kind: 'resources',
      template: `---
apiVersion: v1
kind: ConfigMap
metadata: { name: <%= item.metadata.name %>, namespace: edge }
data: { host: <%= item.spec.rules[0].host %> }
`,
    },
  ],
  [['outputs', 'maps.yaml'], { kind: 'resources', template: "<%~ group('maps') %>\n" }],
  [['apply'], { kinds: [{ apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' }], namespaces: ['edge'] }],
] as const;
const ROUTE_KINDS = [
  { apiVersion: 'networking.k8s.io/v1', kind: 'IngressClass' },
  { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' },
  { apiVersion: 'v1', kind: 'Service' },
  { apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice' },
];

const base64 = (bytes: number): string => Buffer.alloc(bytes, 'x').toString('base64');

describe('rendered resources on a real kube-apiserver', () => {
  const scratch = makeScratch('rg-apply-');
  let plane: ControlPlane;
  let world: EdgeWorld;
  let server: ServeProcess | undefined;

  beforeAll(async () => {
    // Each route has a Service with an address.
    plane = await startControlPlane(requireAssets(), ['--service-cluster-ip-range', '10.0.0.0/12']);
    world = new EdgeWorld(plane, scratch);
  });

  afterAll(async () => {
    await world.close();
    await plane.stop();
    scratch.remove();
  });

  afterEach(async () => {
    await server?.stop();
    server = undefined;
  });

  async function start(config: string, kubeconfig: string): Promise<ServeProcess> {
    const args = ['--kubeconfig', kubeconfig, '--namespace', 'rendergate'];
    server = await startServe({ config, output: join(scratch.path, 'out'), args });
    return server;
  }
  const serve = (conflicts: 'report' | 'force' = 'report'): Promise<ServeProcess> =>
    start(world.config({ conflicts }), world.kubeconfig());

  const store = (...objects: object[]): Promise<void> => world.store(...objects);
  const remove = (...names: string[]): Promise<void> => world.remove(...names);
  const uids = (): Promise<ReadonlyMap<string, string>> => world.uids();
  const maps = (): Promise<string[]> => world.maps();
  const line = (name: string): string => world.line(name);
  const applied = async (running: ServeProcess, from = running.log.lines.length): Promise<void> =>
    void (await running.log.wait(({ msg }) => msg === 'resources applied', from));
  const readyz = async (running: ServeProcess): Promise<string> => (await running.get('/readyz?verbose')).text;

  it('are applied, mended when they were deleted or a field was removed, and pruned', async () => {
    await store(service('a', { line: "it's: {a} #1\n---\nkind: Role" }), service('b'));
    const running = await serve();
    await applied(running, 0);
    expect([await maps(), line('a')]).toEqual([['a', 'b'], "it's: {a} #1\n---\nkind: Role"]);

    plane.mustKubectl(['delete', 'configmap', 'a', '-n', 'edge']);
    plane.mustKubectl([
      'patch',
      'configmap',
      'b',
      '-n',
      'edge',
      '--type=json',
      '-p',
      '[{"op":"remove","path":"/data/more"}]',
    ]);
    let from = running.log.lines.length;
    await store(service('c'));
    await applied(running, from);
    expect(await maps()).toEqual(['a', 'b', 'c']);
    expect(plane.mustKubectl(['get', 'configmap', 'b', '-n', 'edge', '-o', 'jsonpath={.data.more}'])).toBe('always');

    from = running.log.lines.length;
    await remove('b');
    await applied(running, from);
    expect([await maps(), line('foreign')]).toEqual([['a', 'c'], 'theirs']);
    const { text } = await running.get('/metrics');
    expect(text).toMatch(/\nrendergate_resources_pruned_total 1\n/);
    expect(text).toMatch(/\nrendergate_resource_wait_seconds_count\{outcome="applied"\} 3\n/);
  });

  it('that another holds a field of are reported with the manager and the field, until force is configured', async () => {
    const running = await serve();
    await applied(running, 0);
    const theirs = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'a', namespace: 'edge' },
      data: { line: 'x' },
    };
    const args = ['apply', '--server-side', '--field-manager=editor', '--force-conflicts', '-f', '-'];
    plane.mustKubectl(args, JSON.stringify(theirs));
    await store(service('d'));
    expect(await running.log.wait(({ msg }) => msg === 'resource not applied')).toMatchObject({
      object: 'configmaps edge/a',
      from: 'services shop/a, component map',
      reason: 'conflict',
      problem: expect.stringMatching(/conflict with "editor".*\.data\.line/),
    });
    await running.log.wait(({ msg }) => msg === 'resources failed');
    expect([line('a'), await maps()]).toEqual(['x', ['a', 'c', 'd']]);
    expect(await readyz(running)).toContain('resources are not all applied: configmaps edge/a');
    expect((await running.get('/metrics')).text).toContain('rendergate_resource_failures_total{reason="conflict"} 1');
    await running.stop();

    const forcing = await serve('force');
    await applied(forcing, 0);
    expect(line('a')).toContain("it's");
  });

  it('never change or delete what another has made, whatever its name', async () => {
    const running = await serve('force');
    await applied(running, 0);
    await store(service('evil', { as: 'foreign', line: 'ours' }));
    expect(await running.log.wait(({ msg }) => msg === 'resource not applied')).toMatchObject({
      object: 'configmaps edge/foreign',
      reason: 'foreign',
      from: 'services shop/evil, component map',
    });
    // Deleted by hand and made anew by another: then it is theirs.
    plane.mustKubectl(['delete', 'configmap', 'd', '-n', 'edge']);
    plane.mustKubectl(['create', 'configmap', 'd', '-n', 'edge', '--from-literal=line=theirs']);
    // One at a time: a pass that still renders d would find the replacement before the prune does.
    await remove('d');
    await running.log.wait(({ msg }) => msg === 'resource recreated by another client');
    const from = running.log.lines.length;
    await remove('evil');
    await applied(running, from);
    expect([line('foreign'), line('d')]).toEqual(['theirs', 'theirs']);
    plane.mustKubectl(['delete', 'configmap', 'd', '-n', 'edge']);
  });

  it('are neither lost nor left behind when the process is killed while it applies or prunes', async () => {
    const random = new Random(7);
    let unfinished = 0;
    const names = Array.from({ length: 150 }, (_, at) => `n${String(at).padStart(3, '0')}`);
    const killAt = async (reached: () => Promise<boolean>): Promise<void> => {
      const running = await serve();
      await until(reached);
      await running.stop('SIGKILL');
    };
    for (let round = 0; round < 3; round++) {
      await store(...names.map((name) => service(name, { line: `round ${round}` })));
      const some = 3 + random.int(80);
      await killAt(async () => (await maps()).length >= some);
      const made = await uids();
      unfinished += Number(made.size < names.length);
      let running = await serve();
      await applied(running, 0);
      expect(await maps()).toEqual(['a', 'c', ...names]);
      // None was made twice.
      expect([...(await uids())]).toEqual(expect.arrayContaining([...made]));
      await running.stop('SIGKILL');

      const extra = names.slice(round * 20);
      await remove(...extra);
      const left = 3 + random.int(80);
      await killAt(async () => (await maps()).length <= names.length - left);
      running = await serve();
      await applied(running, 0);
      expect(await maps()).toEqual(['a', 'c', ...names.filter((name) => !extra.includes(name))]);
      expect([line('foreign'), (await maps()).length]).toEqual(['theirs', 2 + names.length - extra.length]);
      await running.stop('SIGKILL');
    }
    // It was killed in the midst of it, and not always too late.
    expect(unfinished).toBeGreaterThan(0);
  }, 450_000);

  it.each([
    ['ConfigMap', 'configmaps', (bytes: number) => ({ data: { k: 'x' }, binaryData: { l: base64(bytes - 1) } })],
    [
      'Secret',
      'secrets',
      (bytes: number) => ({ data: { k: base64(99), l: base64(bytes - 1) }, stringData: { k: 'x' } }),
    ],
  ])('may be a %s as large as the API server takes', async (kind, resource, fields) => {
    const allowed = { kinds: [{ apiVersion: 'v1', kind, resource }], namespaces: ['edge'] };
    const object = (bytes: number): object => ({
      apiVersion: 'v1',
      kind,
      metadata: { name: 'large', namespace: 'edge' },
      ...fields(bytes),
    });
    const read = (body: object): unknown =>
      readDocuments(`---\n${JSON.stringify(body)}`, { ...allowed, conflicts: 'report', resyncMs: 1_000 });
    const path = `/api/v1/namespaces/edge/${resource}`;
    const largest = object(1024 * 1024);
    const tooLarge = object(1024 * 1024 + 1);

    await world.client.json({ method: 'POST', path, body: largest });
    expect(read(largest)).toHaveLength(1);
    await world.client.json({ method: 'DELETE', path: `${path}/large` });
    await expect(world.client.json({ method: 'POST', path, body: tooLarge })).rejects.toThrow(
      /more than 1048576 bytes/,
    );
    expect(() => read(tooLarge)).toThrow(/more than 1 MiB/);
  });

  it('keep up with a bulk of routes and its teardown: one occurrence at a time, clean to the end', async () => {
    const held = await maps();
    const { path: config } = copyConfig(scratch.folder('routes'), { values: MAP_OF_EACH_ROUTE });
    const running = await start(config, await accountKubeconfig(plane, scratch.path, { config }));
    const store = new KubeStore(world.client);
    await store.create([ingressClass()]);

    // A configuration that differs from the stored one has its first cycle as a follower, which applies nothing.
    const cycles = (): number =>
      running.log.lines.filter(
        ({ msg, role }) => ['published', 'reconciled'].includes(String(msg)) && role !== 'follower',
      ).length;
    const applications = (): number => running.log.lines.filter(({ msg }) => msg === 'resources applied').length;
    const inBatches = async (job: (routes: readonly (readonly Manifest[])[]) => Promise<void>): Promise<void> => {
      for (let at = 0; at < BULK; at += 50) {
        await job(Array.from({ length: Math.min(50, BULK - at) }, (_, next) => application(at + next)));
        // Never more than the one that is in flight.
        expect(cycles() - applications()).toBeLessThanOrEqual(1);
      }
    };
    /** Everything is applied, and what is published is what a cold process makes of the cluster's objects. */
    const settled = async (count: number): Promise<void> => {
      await poll(async () => (await maps()).length === count);
      await until(() => cycles() === applications());
      const objects = [{ apiVersion: 'v1', kind: 'List', items: await store.all(ROUTE_KINDS) }];
      const resources = scratch.folder(`held-${count}`);
      const output = scratch.folder(`cold-${count}`);
      const args = ['--config', config, '--resources', manifests(resources, objects), '-o', output];
      expect(await rendergate(['render', ...args])).toMatchObject({ code: 0 });
      const { 'maps.yaml': documents = '', 'gateway-services.yaml': services, ...files } = filesIn(output);
      delete files['host-delegates.yaml'];
      expect(services).toBe('');
      expect(documents.match(/^---$/gm) ?? []).toHaveLength(count);
      // The EndpointSlices of the last batch may come after its Ingresses.
      await poll(() => isDeepStrictEqual(filesIn(running.current), files));
      expect(files['hosts.map']?.match(/example\.com/g) ?? []).toHaveLength(2 * count);
    };

    // Each is an Ingress and what it leads to, which is there for as long as the Ingress is.
    await inBatches(async (routes) => {
      await store.create(routes.flatMap((route) => route.slice(1)));
      await store.create(routes.flatMap((route) => route.slice(0, 1)));
    });
    await settled(BULK);
    await inBatches(async (routes) => {
      for (const objects of [routes.flatMap((route) => route.slice(0, 1)), routes.flatMap((route) => route.slice(1))])
        await Promise.all(objects.map((object) => store.remove(object)));
    });
    await settled(0);
    // Fewer cycles than batches: what came meanwhile was taken in together.
    expect(applications()).toBeLessThan((2 * BULK) / 50);
    expect(running.log.lines.filter(({ level }) => Number(level) >= 40)).toEqual([]);
    const { text } = await running.get('/metrics');
    // What the tests before had applied is rendered no more.
    expect(text).toContain(`\nrendergate_resources_pruned_total ${held.length + BULK}\n`);
  }, 900_000);
});
