import { getEnvironmentData } from 'node:worker_threads';
import { EMPTY_GENERATION, type Generation } from '../../graph/generation.js';
import { inOrder, sizeOf } from '../../graph/id-set.js';
import { collectGarbage } from '../../util/heap-tuning.js';
import { describeInput, isInstanceKey, parseInputKey, parseInstanceKey } from '../protocol/keys.js';
import { type GraphProfile, type ProfileApi, type SharedRead, TIMES_COMPONENTS } from '../protocol/profile.js';
import { ProgressBuffer } from '../protocol/progress.js';
import type { Renderer } from './renderer.js';
import type { Handlers } from './request-loop.js';

const MIN_READERS = 10;
const MIN_SHARE = 0.25;
/** Inputs that change with the configuration or the set of APIs, not with an object. */
const SETTINGS: ReadonlySet<string> = new Set(['context', 'presence', 'binding', 'bindings', 'gates']);

/** Derives times from the progress reports, so the render itself contains no profiling code. */
class TimingProgress extends ProgressBuffer {
  readonly times = new Map<string, number>();
  #running = '';
  #since = 0;

  override instance(key: string): void {
    this.#switchTo(parseInstanceKey(key).component);
    super.instance(key);
  }

  override rest(): void {
    this.#switchTo('');
    super.rest();
  }

  #switchTo(component: string): void {
    const now = performance.now();
    if (this.#running !== '') add(this.times, this.#running, now - this.#since);
    this.#running = component;
    this.#since = now;
  }
}

export function createProgress(shared: SharedArrayBuffer): ProgressBuffer {
  return getEnvironmentData(TIMES_COMPONENTS) === true ? new TimingProgress(shared) : new ProgressBuffer(shared);
}

export function profileHandlers(renderer: Renderer): Pick<Handlers, keyof ProfileApi> {
  const { progress } = renderer.context;
  return {
    componentTimes: () => (progress instanceof TimingProgress ? [...progress.times] : []),
    graphProfile: () => {
      renderer.finish();
      return profileGraph(renderer.accepted?.generation ?? EMPTY_GENERATION);
    },
  };
}

function profileGraph(generation: Generation): GraphProfile {
  const byComponent = new Map<string, number>();
  const bySource = new Map<string, number>();
  for (const [key] of generation.ids) {
    if (!isInstanceKey(key)) continue;
    const { component, source } = parseInstanceKey(key);
    add(byComponent, component, 1);
    add(bySource, source, 1);
  }
  const sharedReads = [...findSharedReads(generation, byComponent)];
  sharedReads.sort((a, b) => b.readers - a.readers || (a.component + a.input < b.component + b.input ? -1 : 1));
  collectGarbage();
  const heapBytes = process.memoryUsage().heapUsed;
  return { instancesByComponent: [...byComponent], instancesBySource: [...bySource], sharedReads, heapBytes };
}

function* findSharedReads({ ids, nodes }: Generation, totals: ReadonlyMap<string, number>): Iterable<SharedRead> {
  for (const [key, id] of ids) {
    const node = nodes.get(id);
    if (node?.kind !== 'input' || sizeOf(node.observers) < MIN_READERS) continue;
    if (SETTINGS.has(parseInputKey(key)[0] ?? '')) continue;
    const counts = new Map<string, number>();
    for (const observer of inOrder(node.observers))
      add(counts, parseInstanceKey(nodes.get(observer)?.key ?? '').component, 1);
    for (const [component, readers] of counts) {
      const instances = totals.get(component);
      if (instances !== undefined && readers >= Math.max(MIN_READERS, instances * MIN_SHARE))
        yield { component, input: inputLabel(key), readers, instances };
    }
  }
}

/** Reports are shared, and a template may compute a lookup key from a Secret. */
function inputLabel(key: string): string {
  const [kind, group, cell] = parseInputKey(key);
  if (kind === 'get') return `get ${group} (one key)`;
  return kind === 'select' || kind === 'ranking' ? `${kind} ${group} ${cell} (one key)` : describeInput(key);
}

function add(sums: Map<string, number>, key: string, amount: number): void {
  sums.set(key, (sums.get(key) ?? 0) + amount);
}
