import { portions } from '../render/host/portions.js';
import { refKey } from '../render/protocol/keys.js';
import type { ThreadApi } from '../render/protocol/messages.js';
import type { HttpAnswer } from '../render/protocol/need.js';
import { isIn, type ListedPart, type ObjectChange } from '../render/protocol/objects.js';
import { setLast } from '../util/set-last.js';

type StoreRequest = ThreadApi['store'][0];

export interface InputSink {
  store(request: StoreRequest): void;
  supply(answers: readonly HttpAnswer[]): void;
}

/**
 * Passes changed objects and URL contents to the render thread, except while it is paused.
 *
 * To find a faulty object, a cycle compares the checks of several renders, which must differ only in what is quarantined.
 * A change between them could release the object again, or make bisection blame a revision that was never checked.
 * Only the newest state of each input is buffered, so frequent updates cost no further memory during a slow check.
 */
export class InputBuffer {
  #isPaused = false;
  readonly #lists = new Map<string, StoreRequest>();
  /** Each is newer than any buffered list that covers its object. */
  readonly #changes = new Map<string, ObjectChange>();
  readonly #contents = new Map<string, HttpAnswer>();

  constructor(private readonly sink: InputSink) {}

  change(changes: readonly ObjectChange[]): void {
    if (!this.#isPaused) return this.sink.store({ changes });
    for (const change of changes) setLast(this.#changes, refKey(change), change);
  }

  relist(part: ListedPart, changes: readonly ObjectChange[]): void {
    if (!this.#isPaused) return this.sink.store({ changes, relist: part });
    for (const [key, change] of this.#changes) if (isIn(part, change)) this.#changes.delete(key);
    setLast(this.#lists, JSON.stringify([part.alias, part.namespace]), { changes, relist: part });
  }

  supply(answers: readonly HttpAnswer[]): void {
    if (!this.#isPaused) return this.sink.supply(answers);
    for (const answer of answers) this.#contents.set(answer.key, answer);
  }

  hasContent(key: string): boolean {
    return this.#contents.has(key);
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    for (const list of drain(this.#lists)) this.sink.store(list);
    for (const changes of portions(drain(this.#changes))) this.sink.store({ changes });
    if (this.#contents.size > 0) this.sink.supply(drain(this.#contents));
  }
}

function drain<T>(map: Map<string, T>): readonly T[] {
  const values = [...map.values()];
  map.clear();
  return values;
}
