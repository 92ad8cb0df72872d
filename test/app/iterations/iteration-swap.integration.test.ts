import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import pino from 'pino';
import { Webhook } from '../../../src/admission/webhook.js';
import { Iteration } from '../../../src/app/iterations/iteration.js';
import type { Candidate, Outcome } from '../../../src/app/iterations/candidate.js';
import { IterationSwap } from '../../../src/app/iterations/iteration-swap.js';
import type { RuntimeOptions } from '../../../src/app/runtime.js';
import type { Cluster, ClusterSink } from '../../../src/cluster/cluster.js';
import type { ObjectChange } from '../../../src/render/protocol/objects.js';
import { until } from '../../support/until.js';
import { component, output, renderConfig, site, siteObject } from '../../support/render-config.js';
import { makeScratch } from '../../support/scratch.js';
import { byLine, Held, ScriptedChecker, unavailable } from '../../support/scripted-checker.js';

const LINE = '<%= item.spec.line %>\n';
const BREAKS = "<% if (item.spec.line === 'b') fail('spec.line', 'no b'); %><%= item.spec.line %>\n";

/** The objects of a cluster, for each iteration anew. */
class Objects implements Cluster {
  readonly absent = [];
  read = (): Promise<[]> => Promise.resolve([]);
  readonly problems: readonly string[] = [];
  readonly failures: readonly string[] = [];

  constructor(
    private readonly changes: readonly ObjectChange[],
    private readonly onClose: () => void,
  ) {}

  objects(): readonly ObjectChange[] {
    return this.changes;
  }

  watch(_log: unknown, _sink: ClusterSink): Promise<{ readonly synced: Promise<void> }> {
    return Promise.resolve({ synced: Promise.resolve() });
  }

  isLive(): boolean {
    return true;
  }

  close(): Promise<void> {
    this.onClose();
    return Promise.resolve();
  }
}

class World {
  readonly checker = new ScriptedChecker();
  readonly outcomes: string[] = [];
  readonly published: string[] = [];
  readonly closed: number[] = [];
  opened = 0;
  objects = [site('a', { line: 'a' }), site('b', { line: 'b' })];
  publishing: Pick<RuntimeOptions, 'output' | 'reloader'> = { output: undefined };
  readonly swap = new IterationSwap({
    open: (candidate) => this.#open(candidate),
    onOutcome: ({ generation }, outcome) => void this.outcomes.push(`${generation} ${told(outcome)}`),
  });

  candidate(generation: number, text: string, wasRefused = false): Candidate {
    return { config: renderConfig({ components: [component('site', text)] }), generation, wasRefused };
  }

  offer(...about: Parameters<World['candidate']>): void {
    this.swap.offer(this.candidate(...about));
  }

  async settled(outcome: string): Promise<void> {
    await until(() => this.outcomes.at(-1)?.startsWith(outcome) === true);
  }

  async review(line: string): Promise<{ allowed: boolean; status?: { code: number } }> {
    const request = {
      uid: 'u',
      namespace: 'shop',
      name: 'x',
      operation: 'CREATE',
      object: siteObject('x', { line }),
      kind: { group: 'example.org', version: 'v1', kind: 'Site' },
    };
    const body = JSON.stringify({ apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request });
    const { signal } = new AbortController();
    const webhook = new Webhook({
      admissionInUse: () => this.swap.current?.runtime.admission,
      onReview: () => undefined,
    });
    const reply = await webhook.handle({ body, timeout: '10s', receivedAt: performance.now(), signal });
    return (JSON.parse(reply.body) as { response: { allowed: boolean } }).response;
  }

  #open({ config, generation }: Candidate): Promise<Iteration> {
    this.opened++;
    return Iteration.open({
      config,
      checker: this.checker,
      log: pino({ level: 'silent' }),
      cluster: new Objects(this.objects, () => this.closed.push(generation)),
      ...this.publishing,
      onReconcile: ({ result }) => void this.published.push(`${generation} ${result}`),
    });
  }
}

function told(outcome: Outcome): string {
  return outcome.kind === 'in-use' ? 'in-use' : `${outcome.kind} ${outcome.message}`;
}

describe('a configuration that comes into the place of another', () => {
  let world: World;
  afterEach(() => world.swap.close());

  const openInUse = async (text = LINE): Promise<void> => {
    world = new World();
    world.offer(1, text);
    await world.settled('1 in-use');
  };

  it('is used once it has rendered and passed; the old one ends after its last review', async () => {
    await openInUse();
    const held = new Held();
    world.checker.verdict = held.verdict;
    const old = world.review('old');
    await held.started;
    world.checker.verdict = byLine;
    world.offer(2, `new ${LINE}`);
    await world.settled('2 in-use');
    expect(await world.review('young')).toMatchObject({ allowed: true });
    expect(world.checker.texts.at(-1)).toContain('new young');
    expect(world.closed).toEqual([]);
    held.end();
    expect(await old).toMatchObject({ allowed: true });
    await until(() => world.closed.includes(1));
  });

  it('is refused where an object would be put aside for it that is served now; nothing of it is left', async () => {
    await openInUse();
    world.offer(2, BREAKS);
    await world.settled('2 refused 1 object would not be served any more: sites shop/b\nsites shop/b: ');
    await until(() => world.closed.includes(2));
    expect(world.swap.generation).toBe(1);
    expect(await world.review('b')).toMatchObject({ allowed: true });
  });

  it('may put aside what is put aside already', async () => {
    await openInUse(BREAKS);
    world.offer(2, `new ${BREAKS}`);
    await world.settled('2 in-use');
  });

  it('is refused with the words of the checker, or where there is none', async () => {
    await openInUse();
    world.offer(2, `refused ${LINE}`);
    await world.settled('2 refused');
    world.checker.verdict = () => unavailable('missing');
    world.offer(3, `other ${LINE}`);
    await world.settled('3 refused the checker is missing');
    expect(world.swap.generation).toBe(1);
  });

  it('gives way to a newer one, whatever it is at', async () => {
    await openInUse();
    const held = new Held();
    world.checker.verdict = held.verdict;
    world.offer(2, `two ${LINE}`);
    await held.started;
    world.checker.verdict = byLine;
    world.offer(3, `three ${LINE}`);
    await world.settled('3 in-use');
    expect(world.outcomes.filter((outcome) => outcome.startsWith('2'))).toEqual([expect.stringMatching(/^2 pending/)]);
    expect(world.closed).toContain(2);
  });

  it('is tried, too, while the one in use runs out of memory again and again', async () => {
    world = new World();
    const greedy =
      '<% if (resources.zones.list().length > 0) for (const hoard = []; ; ) hoard.push(toJson(hoard.length)); %>';
    const outputs = [output('out.txt', `${greedy}<%~ group('lines') %>`)];
    world.swap.offer({ config: renderConfig({ outputs, render: { heapMiB: 32 } }), generation: 1, wasRefused: false });
    await world.settled('1 in-use');
    const zone = { alias: 'zones', namespace: '', name: 'z', text: '{"metadata":{"name":"z"}}' };
    world.objects.push(zone);
    world.swap.current?.runtime.coordinator.change([zone]);
    await until(() => world.swap.current?.runtime.host.rooted === false);
    world.offer(2, LINE);
    await world.settled('2 in-use');
  });

  it('costs nothing where it is the one in use again', async () => {
    await openInUse();
    world.offer(2, BREAKS);
    await world.settled('2 refused');
    const { opened } = world;
    world.offer(3, LINE);
    await world.settled('3 in-use');
    expect([world.opened, world.swap.generation]).toEqual([opened, 3]);
  });

  it('publishes in the term that the old one published in', async () => {
    await openInUse();
    const term = new AbortController();
    world.swap.lead(term.signal);
    await until(() => world.published.includes('1 unchanged'));
    world.offer(2, `new ${LINE}`);
    await until(() => world.published.includes('2 unchanged'));
    const before = world.published.length;
    term.abort();
    await until(() => world.published.slice(before).some((line) => line.startsWith('2')));
    expect(world.published.slice(before).every((line) => line.startsWith('2'))).toBe(true);
  });
});

describe('the first configuration', () => {
  let world: World;
  afterEach(() => world.swap.close());

  it('stays in use when a newer one comes while HAProxy still takes it', async () => {
    const scratch = makeScratch('rg-swap-');
    const term = new AbortController();
    const reload = (signal = term.signal): Promise<void> =>
      new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('over'))));
    world = new World();
    world.publishing = { output: scratch.path, reloader: { reload } };
    world.offer(1, LINE);
    world.swap.lead(term.signal);
    await until(() => existsSync(join(scratch.path, 'current')));
    world.offer(2, `refused ${LINE}`);
    await world.settled('2 refused');
    expect([world.swap.generation, world.closed]).toEqual([1, [2]]);
    expect(await world.review('x')).toMatchObject({ allowed: true });
    term.abort();
    scratch.remove();
  });

  it('ends its first render whatever comes meanwhile, and a bad one does not cost it', async () => {
    world = new World();
    const held = new Held();
    world.checker.verdict = held.verdict;
    world.offer(1, LINE);
    await held.started;
    world.checker.verdict = byLine;
    world.offer(2, `refused ${LINE}`);
    world.swap.withdraw();
    world.offer(3, `refused ${LINE}`);
    expect(world.outcomes.at(-1)).toBe('3 pending waiting for the first render to finish');
    held.end();
    await world.settled('3 refused');
    expect([world.swap.generation, world.closed]).toEqual([1, [3]]);
  });

  it('gives way to a newer one when its first render does not get on', async () => {
    world = new World();
    const components = [component('site', '<% for (;;); %>')];
    const config = renderConfig({ components, render: { timeoutMs: 100 } });
    world.swap.offer({ config, generation: 1, wasRefused: false });
    await world.settled('1 failing its first render is not making progress; site of sites shop/a was running last');
    world.offer(2, LINE);
    await world.settled('2 in-use');
    expect(world.closed).toEqual([1]);
  });

  it('lets reviews wait for its first render, and may put objects aside', async () => {
    world = new World();
    world.offer(1, BREAKS);
    await until(() => world.swap.current !== undefined);
    expect(world.swap.generation).toBeUndefined();
    expect(await world.review('x')).toMatchObject({ allowed: true });
    expect(world.swap.generation).toBe(1);
  });

  it('is not given up for what may pass', async () => {
    world = new World();
    world.checker.verdict = () => unavailable('missing');
    world.offer(1, LINE);
    await world.settled('1 failing the checker is missing');
    world.checker.verdict = byLine;
    await world.settled('1 in-use');
    expect(world.opened).toBe(1);
  });

  it('may put nothing aside where it was refused before: a restart brings no broken one into use', async () => {
    world = new World();
    world.offer(1, BREAKS, true);
    await world.settled('1 refused 1 object');
    await until(() => world.closed.includes(1));
    expect(world.swap.current).toBeUndefined();
    world.offer(2, LINE);
    await world.settled('2 in-use');
  });
});
