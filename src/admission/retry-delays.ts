import { setLast } from '../util/set-last.js';
import type { Verdict } from './verdict.js';

/** A user, for as long as it has open or deferred reviews. */
interface Backlog {
  readonly since: number;
  open: number;
  judged: number;
  /** By object: how often its client was told to retry, and the timer that gives up on it. */
  readonly deferred: Map<string, { readonly times: number; readonly expiry: NodeJS.Timeout }>;
}

/** The reasons that load causes. An early retry would meet them again. */
export const DUE_TO_LOAD: ReadonlySet<string> = new Set([
  'overload',
  'queue-full',
  'late',
  'backlog',
  'checker-aborted',
]);

/** The first verdicts of a burst are slow and predict little, so the longest delay grows by this with each retry. */
const STEP_SECONDS = 20;
const MAX_SECONDS = 120;
/** Without a backlog, the longest delay doubles up to this. Other users may be the cause. */
const MAX_BACKOFF_SECONDS = 30;
/** How much later than it was told a client may come back. */
const GRACE_SECONDS = 30;
const MAX_DEFERRED = 10_000;

/**
 * Chooses `Retry-After`. client-go waits exactly that long and gives up after ten retries, so a user's retries are spread over the
 * time that its backlog will take (docs/concepts/admission.md#overload).
 */
export class RetryDelays {
  readonly #backlogs = new Map<string, Backlog>();

  constructor(private readonly random: () => number = Math.random) {}

  /** Counts a review. The returned function takes its verdict, and gives it back with the delay. */
  open(user: string, object: string): (verdict: Verdict) => Verdict {
    const backlog = this.#backlogs.get(user) ?? newBacklog();
    const earlier = backlog.deferred.get(object);
    const forget = (): void => {
      clearTimeout(backlog.deferred.get(object)?.expiry);
      backlog.deferred.delete(object);
      if (backlog.open + backlog.deferred.size === 0) this.#backlogs.delete(user);
    };
    this.#backlogs.set(user, backlog);
    backlog.open++;
    forget();
    return (verdict) => {
      backlog.open--;
      if (verdict.kind !== 'unjudged') backlog.judged++;
      if (verdict.kind !== 'unjudged' || !DUE_TO_LOAD.has(verdict.reason)) {
        forget();
        return verdict;
      }
      const times = (earlier?.times ?? 0) + 1;
      const retryAfterSeconds = 1 + Math.floor(this.random() * longestDelay(backlog, times));
      const expiry = setTimeout(forget, (retryAfterSeconds + GRACE_SECONDS) * 1000).unref();
      setLast(backlog.deferred, object, { times, expiry }, MAX_DEFERRED);
      return { ...verdict, retryAfterSeconds };
    };
  }
}

function newBacklog(): Backlog {
  return { since: performance.now(), open: 0, judged: 0, deferred: new Map() };
}

function longestDelay({ since, open, judged, deferred }: Backlog, times: number): number {
  const secondsEach = (performance.now() - since) / 1000 / Math.max(1, judged);
  const forBacklog = Math.min((open + deferred.size) * secondsEach, STEP_SECONDS * times, MAX_SECONDS);
  return Math.max(forBacklog, Math.min(2 ** times, MAX_BACKOFF_SECONDS));
}
