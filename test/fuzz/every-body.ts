import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { findKey } from '../../src/render/protocol/keys.js';
import { BodyCache } from '../../src/store/body-cache.js';
import { compileDropped, ingest, ingestReference, type StoredObject } from '../../src/store/canonical.js';

const DROPPED = compileDropped(['$.status']);

/** Bodies of all versions that there ever were: whatever a render, an old session or a trace asks for is there at once. */
export class EveryBody extends BodyCache {
  readonly #all = new Map<string, StoredObject>();

  learn({ alias, namespace, name, text = '' }: ObjectChange): void {
    const key = findKey(alias, namespace, name);
    this.#all.set(key + JSON.stringify(ingestReference(text, DROPPED)), ingest(text, DROPPED));
  }

  override read(key: string, reference: StoredObject): StoredObject | undefined {
    return this.#all.get(key + JSON.stringify(reference));
  }
}
