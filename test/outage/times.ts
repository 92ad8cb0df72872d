/** The product's default timers, in seconds. */
export const TIMERS = { leaseDuration: 15, apiTimeout: 30, confirmTimeout: 60, reloadInterval: 3 } as const;

/** What the product promises with those timers, in seconds. */
export const LIMITS = {
  /** A withdrawn address gets no request after this long, if the proxy reaches a server with a live watch. */
  withdrawal: 20,
  /** The same for a proxy that reaches only the API server. */
  withdrawalWithoutServer: 80,
  /** A change of an Ingress is served after this long, even if the leader has to be replaced first. */
  change: 40,
  /** Added to the others if a connection to the API server has fallen silent. */
  silence: 45,
  /** `status` and the metrics name a failure after this long. */
  diagnosis: 90,
  /** After the last repair, everything is current and nothing is reported. */
  recovery: 120,
} as const;

/** For the work that shorter timers do not speed up, such as checks and reloads on a busy machine. */
const WORK_MS = 6_000;

/** Runs the timers `speed` times as fast. */
export class Times {
  constructor(readonly speed: number) {}

  flag(timer: keyof typeof TIMERS): string {
    return String(TIMERS[timer] / this.speed);
  }

  ms(seconds: number): number {
    return (seconds * 1_000) / this.speed;
  }

  /** At speed 1, this is exactly the promised time. */
  limitMs(seconds: number): number {
    return this.ms(seconds) + WORK_MS * (1 - 1 / this.speed);
  }

  /** The round trip of a slow link. With shorter timers, the real work of a request takes up the rest. */
  get slowMs(): number {
    return this.ms(this.speed === 1 ? 4 : 2);
  }
}
