import { channel } from 'node:diagnostics_channel';
import type { ObjectRef } from '../render/protocol/objects.js';
import type { RenderedResource } from '../render/protocol/outputs.js';

/**
 * One published render (decision 0024). It is known by its identity alone: two of the same resources are two, and nobody
 * can make another that passes for it.
 */
export class Occurrence {
  readonly publishedAt = performance.now();

  constructor(
    /** Change batches taken in before it was rendered; for people. */
    readonly revision: number,
    readonly resources: readonly RenderedResource[],
    /** The leadership term it belongs to: once it has aborted nothing of it is applied any more. */
    readonly term: AbortSignal,
    /** HAProxy runs the output of the same render; else the apply gate holds the resources. */
    readonly isInUse: boolean,
    /** The objects that were in quarantine for this render. Their resources are not pruned. */
    readonly quarantined: readonly ObjectRef[] = [],
  ) {
    Object.freeze(this);
  }
}

/** That an occurrence was handled: `applied` and pruned whole, `failed` at least in part, or `held` by the apply gate. */
export interface Receipt {
  readonly occurrence: Occurrence;
  readonly outcome: 'applied' | 'failed' | 'held';
}

/** Diagnostics channels whose message is the occurrence. The benchmarks count those in flight with them. */
export const PUBLISHED = channel('rendergate:occurrence:published');
export const ACKNOWLEDGED = channel('rendergate:occurrence:acknowledged');

type Taker = (occurrence: Occurrence) => void;
type ReceiptListener = (receipt: Receipt) => void;

/** Where the coordinator publishes occurrences, and the applier acknowledges them. */
export class OccurrenceBoard {
  readonly #takers = new Set<Taker>();
  readonly #receiptListeners = new Set<ReceiptListener>();

  /** Told of every occurrence from now on. Returns how to end that. */
  onOccurrence(taker: Taker): () => void {
    this.#takers.add(taker);
    return () => void this.#takers.delete(taker);
  }

  /** Told of every receipt from now on, whoever's it is. Returns how to end that. */
  onReceipt(listener: ReceiptListener): () => void {
    this.#receiptListeners.add(listener);
    return () => void this.#receiptListeners.delete(listener);
  }

  publish(occurrence: Occurrence): void {
    PUBLISHED.publish(occurrence);
    for (const take of [...this.#takers]) take(occurrence);
  }

  acknowledge(receipt: Receipt): void {
    ACKNOWLEDGED.publish(receipt.occurrence);
    for (const listen of [...this.#receiptListeners]) listen(receipt);
  }

  /** How many wait for a receipt; for tests. */
  get listeners(): number {
    return this.#receiptListeners.size;
  }
}

/**
 * Publishes the occurrence and resolves with its receipt; undefined when its term ends first. It listens before it
 * publishes, so that no receipt is too early, and no longer than needed; a receipt of another occurrence changes nothing.
 */
export function publishAndWait(board: OccurrenceBoard, occurrence: Occurrence): Promise<Receipt | undefined> {
  const { term } = occurrence;
  if (term.aborted) return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const end = (receipt: Receipt | undefined): void => {
      stopListening();
      term.removeEventListener('abort', cancel);
      resolve(receipt);
    };
    const cancel = (): void => end(undefined);
    const stopListening = board.onReceipt((receipt) => {
      if (receipt.occurrence === occurrence) end(receipt);
    });
    term.addEventListener('abort', cancel, { once: true });
    board.publish(occurrence);
  });
}
