import type { Renderer } from '../src/render/worker/renderer.js';
import { Reviewer } from '../src/render/review/reviewer.js';
import { RenderSession } from '../src/render/session/render-session.js';
import { compared } from './comparison.js';
import { ingress, placeOf } from './data.js';
import { changesOf, fedRenderer, reconcile, type TemplateWorld, templateWorld } from './engine.js';
import { type StateDifference, stateDifference } from './state-diff.js';
import { collectGarbage, median, timed } from './statistics.js';
import { allEqual, atMost, reported, type Row } from './table.js';

const SIZES = [300, 1_000, 3_000] as const;
const GROWTH = [300, 3_000, 30_000] as const;
const SIZE_STEPS = [
  'first-result',
  'cache-ready',
  'immediate-successor',
  'unchanged',
  'one-change',
  'overlay-review',
] as const;
/** Runs of everything that is timed before anything counts. */
const WARM_UP = 8;
const ROUNDS = 25;
/** The Ingress that changes: the same one at every size, so that it writes the same text. */
const CHANGED = 137;
/** Longer than any review here takes. */
const PATIENCE_MS = 10_000;

type SizeStep = (typeof SIZE_STEPS)[number];

interface Timed {
  readonly ms: number;
  readonly executed: number;
}

function oneChange(renderer: Renderer, version: number): number {
  renderer.stores.apply(changesOf([ingress(placeOf(CHANGED), version)]));
  return released(renderer);
}

/** The latencies that decision 0023 tells apart, at three sizes, with the component executions of each. */
export function sizeRows(): Promise<readonly Row[]> {
  const world = templateWorld();
  const rows = SIZES.flatMap((size) => {
    const rounds = Array.from({ length: WARM_UP + 5 }, (_, round) => roundOf(world, size, round)).slice(WARM_UP);
    return SIZE_STEPS.map((step) => {
      const times = rounds.flatMap((round) => round[step]);
      const executed = times[0]?.executed ?? 0;
      const note = `JIT warm; ${size} Ingresses, ${executed} component executions`;
      return reported(`${step}-${size}-ms`, median(times.map(({ ms }) => ms)), 'ms', note);
    });
  });
  return Promise.resolve(rows);
}

function roundOf(world: TemplateWorld, size: number, round: number): Record<SizeStep, readonly Timed[]> {
  const renderer = fedRenderer(world, size);
  collectGarbage();
  const first = measured(() => reconcile(renderer).executed);
  // A cold render leaves this work for the thread's idle time.
  const deferredMs = timed(() => renderer.finish());
  const repeated = (run: (version: number) => number): Timed[] =>
    Array.from({ length: 5 }, (_, at) => measured(() => run(round * 10 + at + 1)));
  const warm = {
    unchanged: repeated(() => released(renderer)),
    'one-change': repeated((version) => oneChange(renderer, version)),
    'overlay-review': repeated((version) => review(new Reviewer(renderer), version)),
  };

  const unfinished = fedRenderer(world, size);
  collectGarbage();
  reconcile(unfinished);
  return {
    'first-result': [first],
    'cache-ready': [{ ...first, ms: first.ms + deferredMs }],
    'immediate-successor': [measured(() => oneChange(unfinished, 1))],
    ...warm,
  };
}

function measured(run: () => number): Timed {
  let executed = 0;
  const ms = timed(() => (executed = run()));
  return { ms, executed };
}

function released(renderer: Renderer): number {
  const reply = reconcile(renderer);
  renderer.renders.release(reply.render);
  return reply.executed;
}

/** Another host for one Ingress, over the accepted root; gives the number of instances that ran. */
function review(reviewer: Reviewer, version: number): number {
  const [change] = changesOf([ingress(placeOf(CHANGED), 1_000 + version)]);
  if (change === undefined) throw new Error('there is nothing to review');
  const expiresAt = Date.now() + PATIENCE_MS;
  const { render } = reviewer.review({ without: [], change, timeoutMs: PATIENCE_MS, expiresAt });
  if (render.kind !== 'rendered') throw new Error(`the review ended as ${render.kind}`);
  reviewer.release(render.render);
  return render.executed;
}

/** Work of one change and time of one review as the cluster grows a hundredfold. */
export function growthRows(): Promise<readonly Row[]> {
  const world = templateWorld();
  const renderers = GROWTH.map((size) => {
    const renderer = fedRenderer(world, size);
    reconcile(renderer);
    renderer.finish();
    return renderer;
  });
  const works = renderers.map(workOfChange);
  const [small, , large] = renderers.map((renderer) => new Reviewer(renderer)) as [Reviewer, Reviewer, Reviewer];
  collectGarbage();
  const pairs = Array.from({ length: WARM_UP * 5 + ROUNDS * 8 }, (_, at) => [
    timed(() => review(small, at)),
    timed(() => review(large, at)),
  ]).slice(WARM_UP * 5);
  const [theirs = [], ours = []] = [0, 1].map((side) => pairs.map((pair) => pair[side] ?? Number.NaN));
  const note = "JIT warm; in the renderer's own thread, no checker";
  const time = compared('overlay-review-30000-to-300', { ours, theirs, unit: 'ms' }, { atMost: 1.6 }, note);
  return Promise.resolve([...growthOf(works), time]);
}

type Work = StateDifference & { readonly executed: number; readonly verified: number; readonly edges: number };

/** The second of two changes: the first may fill what no render before it needed. */
function workOfChange(renderer: Renderer): Work {
  oneChange(renderer, 1);
  const base = renderer.accepted;
  if (base === undefined) throw new Error('there is no accepted root');
  const session = new RenderSession(renderer.context, base);
  const [change] = changesOf([ingress(placeOf(CHANGED), 2)]);
  session.applyEdits('ingresses', change === undefined ? [] : [renderer.parseEdit(change)]);
  session.run();
  const after = session.toState(session.outputs());
  const { verified, edgesWalked } = session.graph.counters;
  return { ...stateDifference(base, after), executed: session.executedKeys.length, verified, edges: edgesWalked };
}

function growthOf(works: readonly Work[]): Row[] {
  const note = (count: (work: Work) => number): string =>
    `counted, whatever the JIT; at 300, 3,000 and 30,000 Ingresses: ${works.map(count).join(', ')}`;
  const equal = (name: string, unit: string, count: (work: Work) => number): Row =>
    allEqual(`growth-${name}`, works.map(count), unit, note(count));
  const trees = (name: string, count: (work: Work) => number): Row => {
    const [small = Number.NaN, , large = Number.NaN] = works.map(count);
    return atMost(`growth-${name}`, large / small, 2.5, 'x', note(count));
  };
  return [
    equal('executed', 'instances', (work) => work.executed),
    equal('verified', 'nodes', (work) => work.verified),
    equal('edges', 'edges', (work) => work.edges),
    equal('chunk-characters', 'characters', (work) => work.chunkCharacters),
    trees('index-nodes', (work) => work.indexNodes),
    trees('chunk-nodes', (work) => work.chunkNodes),
  ];
}
