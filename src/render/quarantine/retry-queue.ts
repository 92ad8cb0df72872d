import { refKey } from '../protocol/keys.js';
import type { ObjectRef } from '../protocol/objects.js';

/** Bounds the time for which one retry occupies the render thread. */
const BATCH_SIZE = 32;

/** Quarantined objects that wait for a retry, by namespace, so that one tenant's objects cannot starve another's. */
export class RetryQueue {
  /** A retry renders on the accepted root, so an object waits here until that root has the change. */
  readonly #staged = new Map<string, ObjectRef>();
  readonly #ready = new Map<string, Map<string, ObjectRef>>();

  get hasReady(): boolean {
    return this.#ready.size > 0;
  }

  stage({ alias, namespace, name }: ObjectRef): void {
    const ref = { alias, namespace, name };
    this.#staged.set(refKey(ref), ref);
  }

  /** A render was accepted. */
  promote(): void {
    for (const ref of this.#staged.values()) this.add(ref);
    this.#staged.clear();
  }

  add(ref: ObjectRef): void {
    this.#ready.getOrInsert(ref.namespace, new Map()).set(refKey(ref), ref);
  }

  /** The next batch of objects that pass the test. The others that it meets are dropped. */
  take(isWanted: (ref: ObjectRef) => boolean): readonly ObjectRef[] {
    for (const [namespace, refs] of this.#ready) {
      const wanted = [...refs.values()].filter(isWanted);
      this.#ready.delete(namespace);
      for (const ref of wanted.slice(BATCH_SIZE)) this.add(ref);
      if (wanted.length > 0) return wanted.slice(0, BATCH_SIZE);
    }
    return [];
  }
}
