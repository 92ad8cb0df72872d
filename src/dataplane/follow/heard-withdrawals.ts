import { isDeepStrictEqual } from 'node:util';
import { setLast } from '../../util/set-last.js';
import type { Confirmation } from '../publish/heartbeat.js';
import type { Withdrawal } from '../stream/messages.js';

interface Heard {
  readonly withdrawals: readonly Withdrawal[];
  readonly at: number;
}

/** A proxy runs one publication while it hears of the next ones. */
const MAX_PUBLICATIONS = 16;

/** What a leader has withdrawn from each recent publication. That stays in force if the leader is lost. */
export class HeardWithdrawals {
  readonly #byDigest = new Map<string, Heard>();

  /** The same object for as long as they do not change. Undefined if there are none. */
  of(digest: string): readonly Withdrawal[] | undefined {
    return this.#byDigest.get(digest)?.withdrawals;
  }

  heard(digest: string, announced: readonly Withdrawal[] = []): void {
    if (announced.length === 0) return void this.#byDigest.delete(digest);
    const known = this.of(digest);
    const withdrawals = known !== undefined && isDeepStrictEqual(known, announced) ? known : announced;
    setLast(this.#byDigest, digest, { withdrawals, at: performance.now() }, MAX_PUBLICATIONS);
  }

  /** Without the stream, only a heartbeat tells that the addresses have returned. */
  confirmed({ digest, ageMs }: Confirmation): void {
    const heard = this.#byDigest.get(digest);
    if (heard !== undefined && heard.at < performance.now() - ageMs) this.#byDigest.delete(digest);
  }
}
