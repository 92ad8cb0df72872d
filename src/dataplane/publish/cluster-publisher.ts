import { setLast } from '../../util/set-last.js';
import type { ServerState, Withdrawal } from '../stream/messages.js';
import type { StreamServer } from '../stream/stream-server.js';
import type { DurableCopy, PackedOccurrence, PackedPart } from './durable-copy.js';
import { digestWithoutPods } from './endpoint-churn.js';
import type { Confirmation } from './heartbeat.js';
import { OccurrenceEncoder } from './occurrence-encoder.js';
import type { Publication } from './publication.js';
import type { PublishTarget } from './publish-targets.js';
import { indexText, type OccurrenceIndex, packPart } from './published-occurrence.js';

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

/** Replaced parts stay up to this size, for followers that are still fetching an earlier publication. */
const REPLACED_BYTES = 4 * 1024 * 1024;

/** Publishes for HAProxies in other Pods: over the stream at once, and then to the Secrets. */
export class ClusterPublisher implements PublishTarget {
  readonly #encoder = new OccurrenceEncoder();
  /** Oldest first. */
  readonly #replaced = new Map<string, Buffer>();
  #newest: PackedOccurrence | undefined;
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

  part(digest: string): Buffer | undefined {
    return this.#newest?.parts.get(digest)?.packed ?? this.#replaced.get(digest);
  }

  /** While no follower is connected, nothing is published until the Secrets are written, so it waits for that. */
  async publish(publication: Publication, occurrence: string, term = new AbortController().signal): Promise<void> {
    const { stream, durable } = this.options;
    const packing = this.#queue.then(() => this.#pack(publication, occurrence, term));
    this.#queue = packing.catch(() => undefined);
    const packed = await packing;
    this.#replaceWith(packed);
    stream.announce();
    if (stream.hasFollowers) durable.writeInBackground(packed);
    else await durable.writeNow(packed);
  }

  announce(): void {
    if (this.options.termNumber() !== undefined) this.options.stream.announce();
  }

  isIntact(signal: AbortSignal): Promise<boolean> {
    return this.options.durable.isIntact(signal);
  }

  async #pack(publication: Publication, occurrence: string, term: AbortSignal): Promise<PackedOccurrence> {
    const encoded = await this.#encoder.encode(publication, occurrence);
    const parts = new Map<string, PackedPart>();
    for (const [digest, read] of encoded.parts) {
      parts.set(digest, this.#newest?.parts.get(digest) ?? (await packed(await read())));
    }
    const termNumber = this.options.termNumber();
    if (termNumber === undefined || term.aborted) throw new Error('this replica no longer leads');
    const position = { term: termNumber, sequence: ++this.#sequence };
    return { index: { ...encoded.index, position }, parts, term };
  }

  #replaceWith(next: PackedOccurrence): void {
    const previous = this.#newest;
    this.#newest = next;
    if (previous === undefined) return;
    previous.replacedAt = performance.now();
    for (const [digest, { packed }] of previous.parts) {
      if (!next.parts.has(digest)) setLast(this.#replaced, digest, packed);
    }
    let bytes = 0;
    for (const [digest, packed] of [...this.#replaced].reverse()) {
      bytes += packed.length;
      if (bytes > REPLACED_BYTES) this.#replaced.delete(digest);
    }
  }
}

/** The thread pool compresses while this thread hashes. */
async function packed(part: Buffer): Promise<PackedPart> {
  const packing = packPart(part);
  return { digestWithoutPods: digestWithoutPods(part), packed: await packing };
}
