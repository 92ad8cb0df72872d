import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { Random } from '../fuzz/random.js';
import { makeScratch } from '../support/scratch.js';
import { type ServeProcess, startServe } from '../support/server.js';
import { eventually, until } from '../support/until.js';
import { requireAssets } from './setup/assets.js';
import { type ControlPlane, startControlPlane } from './setup/control-plane.js';
import { poll } from './setup/poll.js';
import { EdgeWorld, service } from './setup/edge-world.js';
import { FaultProxy } from './setup/fault-proxy.js';
import type { FaultName } from './setup/faults.js';
import { MapHistory } from './setup/map-history.js';

/** More than one page of a list. */
const FILLERS = 600;
const SHOPS = 40;
/** Faults. */
const STORM = 24;

/** Without 410, which only lists and watches get. A write that gets it is repeated only at the next resync. */
const CALL_FAULTS: readonly FaultName[] = [
  ...(['reset before', 'reset after', '429', '500', '503 of a balancer'] as const),
  ...(['slow', 'truncated', 'cut off', 'silence'] as const),
];
const WATCH_FAULTS: readonly FaultName[] = [
  ...(['duplicates', 'repeats older', 'reordered', 'gone event', 'half a line', 'garbled line'] as const),
  ...(['falls silent', 'silence'] as const),
];

describe('a network that fails between us and a real kube-apiserver', () => {
  const scratch = makeScratch('rg-faults-');
  const random = new Random(11);
  const names = Array.from({ length: SHOPS }, (_, at) => `s${String(at).padStart(2, '0')}`);
  let plane: ControlPlane;
  let proxy: FaultProxy;
  let world: EdgeWorld;
  let history: MapHistory;
  let server: ServeProcess;
  let version = 0;

  beforeAll(async () => {
    plane = await startControlPlane(requireAssets());
    proxy = await FaultProxy.start(plane.url);
    world = new EdgeWorld(plane, scratch);
    plane.mustKubectl(['create', 'namespace', 'other']);
    await world.store(...Array.from({ length: FILLERS }, (_, at) => service(`filler-${at}`, {}, 'other')));
    await world.store(...names.map(next));
    history = await MapHistory.start(world.client);
  });

  afterAll(async () => {
    await server?.stop();
    await history?.close();
    await world?.close();
    await proxy?.stop();
    await plane?.stop();
    scratch.remove();
  });

  afterEach(() => proxy.heal());

  const next = (name: string): object => service(name, { line: `v${++version}` });
  const output = join(scratch.path, 'out');
  const serve = (): Promise<ServeProcess> =>
    startServe({
      config: world.config(),
      output,
      args: ['--kubeconfig', world.kubeconfig(proxy.url), '--namespace', 'rendergate', '--api-timeout', '1'],
    });

  /** Some change, one goes, one comes back: every kind of event. */
  async function change(): Promise<void> {
    const [gone = '', ...others] = random.shuffled(names);
    for (const some of [others.slice(0, 4), others.slice(2, 6)]) await world.store(...some.map(next));
    await world.remove(gone);
    await world.store(...others.slice(6, 8).map(next));
    await world.store(next(gone));
  }

  /** The law of the issue: what came out is what a cold process makes of the server's objects, each applied once. */
  async function expectWhole(): Promise<void> {
    const cold = await world.coldState();
    await poll(async () => JSON.stringify(await world.state(output)) === JSON.stringify(cold));
    const uids = await world.uids();
    await poll(async () => JSON.stringify(sorted(await world.owned())) === JSON.stringify(sorted(uids)));
    expect(history.mistakes).toEqual([]);
    expect(world.line('foreign')).toBe('theirs');
  }

  it('at the start: slow lists, pages that have expired or are half there, writes that fail or are not heard of', async () => {
    const lists: FaultName[] = ['slow', '410', 'truncated'];
    const writes: FaultName[] = ['429', 'reset after', '503 of a balancer', 'truncated', 'reset before'];
    proxy.fail(({ kind }) => (kind === 'list' ? lists.shift() : kind === 'write' ? writes.shift() : undefined));
    server = await serve();
    await server.published();
    await expectWhole();
    expect([lists, writes]).toEqual([[], []]);
  });

  it.each(WATCH_FAULTS)('of a watch: %s', async (name) => {
    let left = name.includes('silen') ? 1 : 2;
    proxy.fail(({ kind }) => (kind === 'watch' && left-- > 0 ? name : undefined));
    await until(() => proxy.counts.has(name));
    await change();
    await expectWhole();
  });

  it('of calls, each in another way: none is lost, none is done twice', async () => {
    const faults = CALL_FAULTS.flatMap((name) => [name, undefined]);
    let at = 0;
    proxy.fail(({ kind }) => (kind === 'watch' || kind === 'list' ? undefined : faults[at++ % faults.length]));
    while (at < 2 * faults.length) await change();
    proxy.heal();
    await expectWhole();
  });

  it('of the answers to what is made: it stays, and is pruned when its time comes', async () => {
    const made = ['made-0', 'made-1', 'made-2'];
    const unheard = new Set(made);
    proxy.fail(({ method, path }) =>
      method === 'PATCH' && unheard.delete(path.split('/').at(-1) ?? '') ? 'reset after' : undefined,
    );
    await world.store(...made.map(next));
    await until(() => unheard.size === 0);
    await expectWhole();
    await world.remove(...made);
    await expectWhole();
  });

  it('in every way at once, while objects change', async () => {
    proxy.fail(({ kind }) => {
      if (!random.chance(15)) return undefined;
      if (kind === 'watch') return random.pick<FaultName>([...WATCH_FAULTS, '410', '429', 'reset before']);
      return random.pick<FaultName>(kind === 'list' ? [...CALL_FAULTS, '410'] : CALL_FAULTS);
    });
    const faults = (): number => [...proxy.counts.values()].reduce((sum, count) => sum + count, 0);
    for (const before = faults(); faults() < before + STORM;) await change();
    proxy.heal();
    await expectWhole();
    await eventually(async () => {
      const { text } = await server.get('/readyz?verbose');
      expect(text).toMatch(/^readyz check passed$/m);
    });
  });
});

function sorted(map: ReadonlyMap<string, string>): readonly (readonly [string, string])[] {
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1));
}
