import { type InstanceId, instanceLabel, parseInstanceKey } from './keys.js';

export interface RenderProgress {
  readonly stage: RenderStage;
  /** Instances done and known so far in this render. */
  readonly done: number;
  readonly known: number;
  readonly heapMiB: number;
  /** The running instance. In a review, the one that ran last. */
  readonly running?: InstanceId | undefined;
  /** The label of `running`, for messages only. */
  readonly instance: string;
}

const RENDER_STAGES = ['idle', 'loading', 'instances', 'outputs', 'holding', 'fetching'] as const;
export type RenderStage = (typeof RENDER_STAGES)[number];

const WORDS = {
  stage: 0,
  done: 1,
  known: 2,
  heap: 3,
  cancel: 4,
  keyLength: 5,
  render: 6,
  request: 7,
  cold: 8,
} as const;
/** No reconcile render is running. The cancel word does not affect reviews. */
const NO_RENDER = 0;
const KEY_OFFSET = 64;
/** Component (63) + alias (63) + namespace (63) + name (253), and a margin. */
const KEY_BYTES = 512;

/**
 * Shared memory through which the main thread observes a busy render thread (docs/internals/architecture.md#threads). The main thread
 * writes only the cancel word.
 */
export class ProgressBuffer {
  readonly #words: Int32Array;
  readonly #key: Buffer;

  constructor(readonly shared: SharedArrayBuffer = new SharedArrayBuffer(KEY_OFFSET + KEY_BYTES)) {
    this.#words = new Int32Array(shared, 0, KEY_OFFSET / 4);
    this.#key = Buffer.from(shared, KEY_OFFSET, KEY_BYTES);
  }

  read(): RenderProgress {
    const length = Math.min(Atomics.load(this.#words, WORDS.keyLength), KEY_BYTES);
    const running = length === 0 ? undefined : parseInstanceKey(this.#key.toString('utf8', 0, length));
    return {
      stage: RENDER_STAGES[Atomics.load(this.#words, WORDS.stage)] ?? 'idle',
      done: Atomics.load(this.#words, WORDS.done),
      known: Atomics.load(this.#words, WORDS.known),
      heapMiB: Atomics.load(this.#words, WORDS.heap),
      running,
      instance: running === undefined ? '' : instanceLabel(running),
    };
  }

  stage(stage: RenderStage): void {
    Atomics.store(this.#words, WORDS.stage, RENDER_STAGES.indexOf(stage));
  }

  counts(done: number, known: number): void {
    Atomics.store(this.#words, WORDS.done, done);
    Atomics.store(this.#words, WORDS.known, known);
  }

  heap(mebibytes: number): void {
    Atomics.store(this.#words, WORDS.heap, Math.round(mebibytes));
  }

  /** Records the current request, or 0 for none, so that a crash can be attributed to it. */
  request(id: number): void {
    Atomics.store(this.#words, WORDS.request, id);
  }

  get currentRequest(): number {
    return Atomics.load(this.#words, WORDS.request);
  }

  /** Stores the raw key. Reads are rare, so they do the decoding. */
  instance(key: string): void {
    Atomics.store(this.#words, WORDS.keyLength, this.#key.write(key, 'utf8'));
  }

  /** No instance is running. A review keeps its last one, because the change is also responsible for the work that follows. */
  rest(): void {
    if (this.reconciles) Atomics.store(this.#words, WORDS.keyLength, 0);
  }

  /** Starts a reconcile render. `cancel` identifies it by this number. */
  begin(render = Atomics.load(this.#words, WORDS.cancel) + 1): void {
    this.instance('');
    Atomics.store(this.#words, WORDS.render, render);
  }

  /** Whether the running reconcile render is cold. After a journal gap it is, although there is an accepted root. */
  get isCold(): boolean {
    return Atomics.load(this.#words, WORDS.cold) === 1;
  }

  set isCold(isCold: boolean) {
    Atomics.store(this.#words, WORDS.cold, Number(isCold));
  }

  end(): void {
    this.isCold = false;
    Atomics.store(this.#words, WORDS.render, NO_RENDER);
  }

  /** Whether a reconcile render is running. */
  get reconciles(): boolean {
    return Atomics.load(this.#words, WORDS.render) !== NO_RENDER;
  }

  /**
   * Asks this reconcile render, by default the running one, to stop between two instances. It need not have started. A late
   * call is harmless, because it does not affect other renders.
   */
  cancel(render = Atomics.load(this.#words, WORDS.render)): void {
    Atomics.store(this.#words, WORDS.cancel, render);
  }

  get cancelled(): boolean {
    const render = Atomics.load(this.#words, WORDS.render);
    return render !== NO_RENDER && render === Atomics.load(this.#words, WORDS.cancel);
  }
}
