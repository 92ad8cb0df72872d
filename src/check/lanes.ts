import type { CheckLane } from './checker.js';

type SharedLane = Exclude<CheckLane, 'audit' | 'retry'>;

/** Releases the slot. Calling it again does nothing. */
export type Release = () => void;

interface Waiter {
  readonly admit: () => void;
}

interface Lane {
  running: number;
  /** First come, first served. A Set lets an aborted waiter leave in constant time. */
  readonly waiting: Set<Waiter>;
}

/**
 * Slots for checker processes. At most `concurrency` are taken at once, and one lane takes at most `concurrency - 1`
 * (at least one), so reviews and the reconcile loop cannot starve each other. A free slot goes to the lane that was not
 * served last.
 */
export class Lanes {
  private readonly lanes: Readonly<Record<SharedLane, Lane>> = {
    reconcile: { running: 0, waiting: new Set() },
    admission: { running: 0, waiting: new Set() },
  };
  private next: SharedLane = 'reconcile';

  constructor(
    private readonly concurrency: number,
    private readonly perLane = slotsPerLane(concurrency),
  ) {}

  /** Waits for a slot. Undefined if the signal ends the wait. */
  enter(lane: SharedLane, signal: AbortSignal): Promise<Release | undefined> {
    if (signal.aborted) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      const waiting = this.lanes[lane].waiting;
      const leave = (): void => {
        waiting.delete(waiter);
        resolve(undefined);
      };
      const waiter: Waiter = {
        admit: () => {
          signal.removeEventListener('abort', leave);
          resolve(this.take(lane));
        },
      };
      signal.addEventListener('abort', leave, { once: true });
      waiting.add(waiter);
      this.admit();
    });
  }

  private take(lane: SharedLane): Release {
    const state = this.lanes[lane];
    state.running += 1;
    let held = true;
    return () => {
      if (!held) return;
      held = false;
      state.running -= 1;
      this.admit();
    };
  }

  private admit(): void {
    for (let lane = this.choose(); lane !== undefined; lane = this.choose()) {
      const [waiter] = this.lanes[lane].waiting;
      if (waiter === undefined) return;
      this.lanes[lane].waiting.delete(waiter);
      this.next = other(lane);
      waiter.admit();
    }
  }

  private choose(): SharedLane | undefined {
    const { reconcile, admission } = this.lanes;
    if (reconcile.running + admission.running >= this.concurrency) return undefined;
    return [this.next, other(this.next)].find((lane) => this.mayRun(this.lanes[lane]));
  }

  private mayRun(lane: Lane): boolean {
    return lane.waiting.size > 0 && lane.running < this.perLane;
  }
}

export function slotsPerLane(concurrency: number): number {
  return Math.max(1, concurrency - 1);
}

function other(lane: SharedLane): SharedLane {
  return lane === 'reconcile' ? 'admission' : 'reconcile';
}
