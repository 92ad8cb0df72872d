import type { IncomingMessage } from 'node:http';

/**
 * `too-large`: reading stopped at the size limit. `crowded`: the budget for all bodies is used up. `aborted`: the
 * client disconnected.
 */
export type BodyOutcome =
  { readonly kind: 'read'; readonly bytes: Buffer } | { readonly kind: 'too-large' | 'crowded' | 'aborted' };

/** Nearly all reviews are below this. */
const SMALL_BODY_BYTES = 256 * 1024;

/**
 * Limits the bytes of all buffered bodies, since a limit per request would let many connections fill the memory.
 * `forSmall` of them are reserved for small bodies, so that a few stalled large ones cannot block other reviews.
 */
export class BodyBudget {
  #held = 0;

  constructor(
    private readonly max: number,
    private readonly forSmall = 0,
  ) {}

  /** `size` is the body's size so far, including these bytes. */
  take(bytes: number, size = bytes): boolean {
    const max = size > SMALL_BODY_BYTES ? this.max - this.forSmall : this.max;
    if (this.#held + bytes > max) return false;
    this.#held += bytes;
    return true;
  }

  give(bytes: number): void {
    this.#held -= bytes;
  }
}

/** Whether Content-Length is over the limit, so that the body need not be read. */
export function declaresTooMuch(req: IncomingMessage, maxBytes: number): boolean {
  return Number(req.headers['content-length'] ?? 0) > maxBytes;
}

/**
 * Reads a body of at most `maxBytes`. The caller must give its size back to the budget. Never rejects. Express's own
 * parsers would read an oversized body to its end before responding.
 */
export function readBody(req: IncomingMessage, maxBytes: number, budget: BodyBudget): Promise<BodyOutcome> {
  return new Promise((resolve) => {
    const chunks: Buffer[] = [];
    let size = 0;
    let taken = 0;
    const finish = (outcome: BodyOutcome): void => {
      req.off('data', onData);
      req.off('end', onEnd);
      req.off('close', onGone);
      if (outcome.kind !== 'read') {
        budget.give(taken);
        taken = 0;
      }
      resolve(outcome);
    };
    const onData = (chunk: Buffer): void => {
      size += chunk.length;
      const fits = size <= maxBytes;
      if (fits && budget.take(chunk.length, size)) {
        taken += chunk.length;
        chunks.push(chunk);
        return;
      }
      req.pause();
      finish({ kind: fits ? 'crowded' : 'too-large' });
    };
    const onEnd = (): void => finish({ kind: 'read', bytes: joined(chunks, size) });
    const onGone = (): void => finish({ kind: 'aborted' });
    // An aborted request emits `error` (ECONNRESET) and then `close`. This listener is never removed: a paused request
    // can still fail after its refusal, and an unhandled error would end the process.
    req.on('error', onGone);
    req.on('close', onGone);
    req.on('end', onEnd);
    req.on('data', onData);
  });
}

function joined(chunks: readonly Buffer[], size: number): Buffer {
  const [only] = chunks;
  return chunks.length === 1 && only !== undefined ? only : Buffer.concat(chunks, size);
}
