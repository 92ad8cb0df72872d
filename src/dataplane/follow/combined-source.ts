import { type OccurrenceIndex, PART_BYTES, unpackedPart, unpackPart } from '../publish/published-occurrence.js';
import { isDelta, withDelta } from '../stream/delta.js';
import { PART_PATH } from '../stream/messages.js';
import type { StreamClient } from '../stream/stream-client.js';
import type { LocalCopy } from './local-copy.js';
import type { OccurrenceSource } from './occurrence-follower.js';
import { basesOf } from './part-bases.js';
import type { PublicationOrder } from './publication-order.js';
import type { SecretSource } from './secret-source.js';

export interface CombinedSourceOptions {
  readonly stream: StreamClient;
  readonly secrets: SecretSource;
  readonly copy: LocalCopy | undefined;
  readonly order: PublicationOrder;
  readonly onReceived: (index: OccurrenceIndex, signal: AbortSignal) => Promise<void>;
}

/** A starting proxy waits this long for the servers, before it takes Secrets that may be behind. */
const CONNECT_MS = 2_000;

/** The newest occurrence of the stream, the Secrets and the local copy. A part can come from any, since its digest names it. */
export class CombinedSource implements OccurrenceSource {
  #restored: OccurrenceIndex | undefined;
  /** The last index whose parts are all in the local copy. */
  #copied: OccurrenceIndex | undefined;
  #waitsUntil = performance.now() + CONNECT_MS;
  /** Ends the requests to the API server when a leader connects. They may hang, and would hold up the stream. */
  #withoutLeader: AbortController | undefined;

  constructor(private readonly options: CombinedSourceOptions) {
    this.#restored = options.copy?.readIndex();
    this.#copied = this.#restored;
  }

  get problem(): string | undefined {
    const { stream, secrets } = this.options;
    return stream.pool.leaders.length > 0 ? undefined : secrets.problem;
  }

  leaderConnected(): void {
    this.#withoutLeader?.abort();
    this.#withoutLeader = undefined;
  }

  newest(): OccurrenceIndex | undefined {
    const { stream, secrets, order } = this.options;
    const streamed = stream.pool.leaders.map(({ state }) => state?.index);
    const stored = secrets.newest();
    if (streamed.length > 0 || (stream.isSettled && stored !== undefined)) this.#waitsUntil = 0;
    if (performance.now() < this.#waitsUntil) return undefined;
    return order.choose([...streamed, stored, this.#restored].filter((index) => index !== undefined));
  }

  async part(digest: string, signal: AbortSignal, index: OccurrenceIndex): Promise<Buffer> {
    const { copy } = this.options;
    const kept = this.#restored && copy?.readPart(digest);
    const restored = kept && (await unpackPart(kept, digest).catch(() => undefined));
    if (restored !== undefined) return restored;
    // A copy that lacks a part must not keep this proxy from the Secrets.
    if (this.#restored?.parts.includes(digest) === true) this.#restored = undefined;

    const previous = this.#copied?.parts ?? [];
    const bases = basesOf(previous, index.parts, index.parts.indexOf(digest));
    const body = await this.#fetch(digest, signal, bases);
    const verified = (packed: Buffer): Promise<Buffer> => this.#verifyAndSave(digest, packed);
    if (bases.length === 0) return verified(body);
    // Whether the delta or the local copy is at fault, the whole part helps.
    return this.#withBases(body, bases)
      .then(verified)
      .catch(async () => verified(await this.#fetch(digest, signal)));
  }

  received(index: OccurrenceIndex, signal: AbortSignal): Promise<void> {
    const { copy, order, onReceived } = this.options;
    this.#restored = undefined;
    copy?.saveIndex(index);
    this.#copied = copy && index;
    order.received(index);
    return onReceived(index, signal);
  }

  async #verifyAndSave(digest: string, packed: Buffer): Promise<Buffer> {
    const part = await unpackPart(packed, digest);
    this.options.copy?.savePart(digest, packed);
    return part;
  }

  /** A leader that no longer has the bases sends the packed part. */
  async #withBases(body: Buffer, bases: readonly string[]): Promise<Buffer> {
    if (!isDelta(body)) return body;
    const parts = bases.map((base) => unpackedPart(this.options.copy?.readPart(base) ?? Buffer.alloc(0)));
    return withDelta(Buffer.concat(await Promise.all(parts)), body, PART_BYTES.most);
  }

  async #fetch(digest: string, signal: AbortSignal, bases: readonly string[] = []): Promise<Buffer> {
    const { stream, secrets } = this.options;
    if (stream.pool.leaders.length === 0) {
      const request = AbortSignal.any([signal, (this.#withoutLeader ??= new AbortController()).signal]);
      try {
        return await secrets.packedPart(digest, request);
      } catch (error) {
        if (stream.pool.leaders.length === 0) throw error;
      }
    }
    const query = bases.length === 0 ? '' : `?base=${bases.join('&base=')}`;
    const requests = stream.pool.leaders.map((leader) => leader.get(PART_PATH + digest + query));
    return Promise.any(requests).catch((error: AggregateError) => Promise.reject(error.errors[0] as Error));
  }
}
