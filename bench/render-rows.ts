import { RenderThread } from '../src/render/host/render-thread.js';
import type { ObjectChange } from '../src/render/protocol/objects.js';
import type { Renderer } from '../src/render/worker/renderer.js';
import { type PlainFile, plainStoresOf, renderPlain } from './baseline.js';
import { cluster, ingress, placeOf } from './data.js';
import { changesOf, fedRenderer, reconcile, shippedConfig, type TemplateWorld, templateWorld } from './engine.js';
import { collectGarbage, median, medianRatio, timed } from './statistics.js';
import { reported, type Row } from './table.js';

const SIZE = 3_000;
/** Runs of both sides before anything counts. */
const WARM_UP = 8;
/** Changes in a row, of which the median counts, for one run of baseline A: that one clears what the processor had cached. */
const CHANGES_PER_PAIR = 20;

const FRESH = 'JIT cold: first render of a thread just started, against A with a warm one; without flat text';

/** Cold render of 3,000 Ingresses against baseline A, and on a thread that has just started. */
export async function coldRows(): Promise<readonly Row[]> {
  const world = templateWorld();
  const engine: number[] = [];
  const plain: number[] = [];
  // The engine drops what it has compiled for objects of which none is left: the last render stays, as in the thread.
  const kept: Renderer[] = [];
  for (let round = 0; round < WARM_UP + 15; round++) {
    const pair = coldPair(world, SIZE);
    kept.splice(0, kept.length, pair.renderer);
    if (round < WARM_UP) continue;
    engine.push(pair.engineMs);
    plain.push(pair.plainMs);
  }
  const thread = await freshThreadMs();
  const note = `JIT warm (${WARM_UP} runs of both first), same process and compartment, flat text included`;
  return [
    reported('cold-render-3000', medianRatio(engine, plain), 'x A', note),
    reported('cold-render-3000-fresh-thread', median(thread) / median(plain), 'x A', FRESH),
  ];
}

/** Throws if the engine and baseline A render different files. */
export function coldPair(
  world: TemplateWorld,
  size: number,
): { engineMs: number; plainMs: number; renderer: Renderer } {
  const renderer = fedRenderer(world, size);
  const stores = plainStoresOf(world.config, renderer.stores.snapshots());
  let plainFiles: readonly PlainFile[] = [];
  let files: readonly PlainFile[] = [];
  collectGarbage();
  const plainMs = timed(() => (plainFiles = renderPlain(world.host, world.plan, stores)));
  collectGarbage();
  const engineMs = timed(() => (files = renderer.files(reconcile(renderer).render, true)));
  assertEqual(files, plainFiles);
  return { engineMs, plainMs, renderer };
}

/** A thread of its own, as the program starts it, with nothing compiled or optimized yet. */
async function freshThreadMs(): Promise<number[]> {
  const times: number[] = [];
  for (let round = 0; round < 3; round++) {
    const thread = new RenderThread(shippedConfig());
    await thread.request('store', { changes: changesOf(cluster(SIZE)) });
    const reply = await thread.request('reconcile', { timeoutMs: undefined });
    if (reply.kind === 'rendered') times.push(reply.renderMs);
    await thread.terminate();
  }
  return times;
}

const CHUNKS = `JIT warm (${WARM_UP} runs of both first), same process; the render alone, its text left in chunks, without the thread that bounds its time`;

/** One changed Ingress against baseline A at 3,000. */
export function changeRows(): Promise<readonly Row[]> {
  const world = templateWorld();
  const { engine, unflattened, plain } = changeTimes(world);
  const note = `JIT warm (${WARM_UP} runs of both first), same process, parsing the object and flat text included`;
  return Promise.resolve([
    reported('one-change-3000', medianRatio(plain, engine), 'x faster than A', note),
    reported('one-change-3000-chunks', medianRatio(plain, unflattened), 'x faster than A', CHUNKS),
  ]);
}

function changeTimes(world: TemplateWorld): { engine: number[]; unflattened: number[]; plain: number[] } {
  const renderer = fedRenderer(world, SIZE);
  reconcile(renderer);
  const engine: number[] = [];
  const unflattened: number[] = [];
  const plain: number[] = [];
  let version = 0;
  const nextChange = (): readonly ObjectChange[] => changesOf([ingress(placeOf((++version * 71) % SIZE), version)]);
  for (let round = 0; round < WARM_UP + 40; round++) {
    const renders = Array.from({ length: CHANGES_PER_PAIR }, () => renderAlone(renderer, nextChange()));
    const changed = Array.from({ length: CHANGES_PER_PAIR }, () => changedFiles(renderer, nextChange()));
    const stores = plainStoresOf(world.config, renderer.stores.snapshots());
    let plainFiles: readonly PlainFile[] = [];
    const plainMs = timed(() => (plainFiles = renderPlain(world.host, world.plan, stores)));
    assertEqual(changed.at(-1)?.files ?? [], plainFiles);
    if (round < WARM_UP) continue;
    engine.push(median(changed.map(({ ms }) => ms)));
    unflattened.push(median(renders));
    plain.push(plainMs);
  }
  return { engine, unflattened, plain };
}

/** Milliseconds of the render, as it tells itself. */
function renderAlone(renderer: Renderer, changes: readonly ObjectChange[]): number {
  renderer.stores.apply(changes);
  const { render, renderMs } = reconcile(renderer, false);
  renderer.renders.release(render);
  return renderMs;
}

/** From the object's text to flat files. */
function changedFiles(
  renderer: Renderer,
  changes: readonly ObjectChange[],
): { readonly ms: number; readonly files: readonly PlainFile[] } {
  let files: readonly PlainFile[] = [];
  const ms = timed(() => {
    renderer.stores.apply(changes);
    const { render } = reconcile(renderer);
    files = renderer.files(render, true);
    renderer.renders.release(render);
  });
  return { ms, files };
}

/** Two programs that compute different things are not compared. */
function assertEqual(engine: readonly PlainFile[], plain: readonly PlainFile[]): void {
  if (engine.length !== plain.length) throw new Error(`${engine.length} files, baseline A has ${plain.length}`);
  engine.forEach(({ name, text }, at) => {
    const other = plain[at];
    if (other?.name !== name || other.text !== text) throw new Error(`${name} differs from what baseline A renders`);
  });
}
