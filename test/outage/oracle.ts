import { type Answer, type Endpoint, RELEASED, type Route } from './applications.js';
import type { Guarantees } from './guarantees.js';
import type { Times } from './times.js';

export interface Exchange {
  readonly route: Route;
  readonly sentAt: number;
  readonly answeredAt: number;
  /** The Pod's answer, or why there was none. */
  readonly result: Answer | string;
  /** The Pod that the request's cookie belongs to. */
  readonly sessionAddress?: string | undefined;
}

export interface Violation {
  readonly rule: 'lost request' | 'wrong Service' | 'lost session' | 'withdrawn address' | 'moved backwards';
  readonly detail: string;
}

/** One update takes several commands, and two workers overlap at a reload. */
const UPDATE_MS = 1_500;

/** Judges the responses of one proxy. */
export class Oracle {
  /** By route: each version that was the newest so far, and when the proxy first served it. */
  readonly #progress = new Map<Route, { readonly version: number; readonly at: number }[]>();

  constructor(
    private readonly endpoints: ReadonlyMap<string, Endpoint>,
    private readonly times: Times,
  ) {}

  /** The newest release that the proxy has served. */
  get release(): number {
    return this.#progress.get(RELEASED)?.at(-1)?.version ?? 0;
  }

  judge(exchange: Exchange, guarantees: Guarantees): Violation | undefined {
    const { route, result, sentAt, sessionAddress } = exchange;
    if (typeof result === 'string') {
      const mayFail = !guarantees.serves || (route.kind === 'headless' && !guarantees.keepsPods);
      return mayFail ? undefined : { rule: 'lost request', detail: result };
    }
    const { address } = result;
    const endpoint = this.endpoints.get(address);
    if (endpoint?.service !== route.name) return { rule: 'wrong Service', detail: `${endpoint?.service} answered` };
    if (guarantees.keepsPods && sessionAddress !== undefined && address !== sessionAddress)
      return { rule: 'lost session', detail: `it moved from ${sessionAddress} to ${address}` };
    const withdrawnMs = sentAt - (endpoint.withdrawn?.at ?? Infinity);
    if (withdrawnMs > this.times.limitMs(guarantees.withdrawalSeconds))
      return { rule: 'withdrawn address', detail: `${address} got a request after ${Math.round(withdrawnMs)} ms` };
    if (route === RELEASED) return this.#judgeOrder(exchange, result.release, result.release + 1);
    if (result.viaClusterIp) return undefined;
    return this.#judgeOrder(exchange, endpoint.addedIn, endpoint.withdrawn?.in ?? Infinity);
  }

  /** The response shows that the proxy runs a version of at least `from`, and below `below`. */
  #judgeOrder({ route, sentAt, answeredAt }: Exchange, from: number, below: number): Violation | undefined {
    const progress = this.#progress.get(route) ?? [];
    this.#progress.set(route, progress);
    if (from > (progress.at(-1)?.version ?? 0)) progress.push({ version: from, at: answeredAt });
    const reached = progress.findLast(({ at }) => at + UPDATE_MS < sentAt)?.version ?? 0;
    if (reached < below) return undefined;
    return { rule: 'moved backwards', detail: `it had served version ${reached}, and now one before ${below}` };
  }
}
