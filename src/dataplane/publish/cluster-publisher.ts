import { setLast } from '../../util/set-last.js';
import type { ServerState, Withdrawal } from '../stream/messages.js';
import type { StreamServer } from '../stream/stream-server.js';
import type { DurableCopy, EncodedPublication } from './durable-copy.js';
import type { Confirmation } from './heartbeat.js';
import { OccurrenceEncoder } from './occurrence-encoder.js';
import type { Publication } from './publication.js';
import type { PublishTarget } from './publish-targets.js';
import { indexText, type OccurrenceIndex } from './published-occurrence.js';
import { PublishedPart } from './published-part.js';

export interface ClusterPublisherOptions {
  readonly stream: Pick<StreamServer, 'announce' | 'hasFollowers'>;
  readonly durable: DurableCopy;
  /** Undefined unless this replica leads at this moment. */
  readonly termNumber: () => number | undefined;
  /** How long ago the newest publication had the cluster's endpoints. Undefined if that is unknown. */
  readonly ageMs: () => number | undefined;
  /** The addresses that it should no longer have. */
  readonly withdrawals: () => readonly Withdrawal[] | undefined;
}

/** Replaced parts stay up to this size, for followers that have or still fetch an earlier publication. */
const REPLACED_BYTES = 4 * 1024 * 1024;
/** Beyond this, the new parts of a publication are packed at once. Followers will need them whole. */
const UNPACKED_BYTES = 4 * 1024 * 1024;

/** Publishes for HAProxies in other Pods: over the stream at once, and then to the Secrets. */
export class ClusterPublisher implements PublishTarget {
  readonly #encoder = new OccurrenceEncoder();
  /** Oldest first. */
  readonly #replaced = new Map<string, PublishedPart>();
  #newest: EncodedPublication | undefined;
  #sequence = 0;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(private readonly options: ClusterPublisherOptions) {}

  get index(): OccurrenceIndex | undefined {
    return this.#newest?.index;
  }

  /** What the stream says of the publication. */
  get announcement(): ServerState['publication'] {
    const { index } = this;
    if (index === undefined || index.position?.term !== this.options.termNumber()) return undefined;
    const withdrawals = this.options.withdrawals();
    return {
      index: indexText(index),
      ageMs: this.options.ageMs(),
      withdrawals: withdrawals?.length ? withdrawals : undefined,
    };
  }

  /** What the heartbeat says of the Secrets. */
  get storedConfirmation(): Confirmation | undefined {
    const { stored } = this.options.durable;
    const ageMs = this.options.ageMs();
    if (stored === undefined || ageMs === undefined) return undefined;
    const replacedMs = stored.replacedAt === undefined ? 0 : performance.now() - stored.replacedAt;
    return { digest: stored.index.digest, ageMs: Math.max(ageMs, replacedMs) };
  }

  /** The packed part or, if the follower has `bases` and they are still known here, a delta from those. */
  async part(digest: string, bases: readonly string[] = []): Promise<Buffer | undefined> {
    const find = (one: string): PublishedPart | undefined => this.#newest?.parts.get(one) ?? this.#replaced.get(one);
    const known = bases.flatMap((base) => find(base) ?? []);
    return known.length > 0 && known.length === bases.length ? find(digest)?.from(known) : find(digest)?.packed();
  }

  /** While no follower is connected, nothing is published until the Secrets are written, so it waits for that. */
  async publish(publication: Publication, occurrence: string, term = new AbortController().signal): Promise<void> {
    const { stream, durable } = this.options;
    const encoding = this.#queue.then(() => this.#encode(publication, occurrence, term));
    this.#queue = encoding.catch(() => undefined);
    const encoded = await encoding;
    this.#replaceWith(encoded);
    stream.announce();
    if (stream.hasFollowers) durable.writeInBackground(encoded);
    else await durable.writeNow(encoded);
  }

  announce(): void {
    if (this.options.termNumber() !== undefined) this.options.stream.announce();
  }

  isIntact(signal: AbortSignal): Promise<boolean> {
    return this.options.durable.isIntact(signal);
  }

  async #encode(publication: Publication, occurrence: string, term: AbortSignal): Promise<EncodedPublication> {
    const encoded = await this.#encoder.encode(publication, occurrence);
    const parts = new Map<string, PublishedPart>();
    let room = UNPACKED_BYTES;
    for (const [digest, read] of encoded.parts) {
      const known = this.#newest?.parts.get(digest);
      const part = known ?? new PublishedPart(digest, await read());
      parts.set(digest, part);
      if (known === undefined && (room -= part.size) < 0) await part.packed();
    }
    const termNumber = this.options.termNumber();
    if (termNumber === undefined || term.aborted) throw new Error('this replica no longer leads');
    const position = { term: termNumber, sequence: ++this.#sequence };
    return { index: { ...encoded.index, position }, parts, term };
  }

  #replaceWith(next: EncodedPublication): void {
    const previous = this.#newest;
    this.#newest = next;
    if (previous === undefined) return;
    previous.replacedAt = performance.now();
    for (const [digest, part] of previous.parts) {
      if (!next.parts.has(digest)) setLast(this.#replaced, digest, part);
    }
    let bytes = 0;
    for (const [digest, { size }] of [...this.#replaced].reverse()) {
      bytes += size;
      if (bytes > REPLACED_BYTES) this.#replaced.delete(digest);
    }
  }
}
