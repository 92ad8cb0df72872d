import type { ApiClient } from '../../../src/cluster/client/api-client.js';
import { badIngress, ingress } from '../shop.js';

const INGRESSES = '/apis/networking.k8s.io/v1/namespaces/shop/ingresses';
/** One in so many brings a new output, one in so many a bad one; the others change a label. */
const NEW_EVERY = 10;
const BAD_EVERY = 25;
/** Together, so that the API server takes several connections. */
const AT_ONCE = 5;

/** So many reviews a second, by dry runs of real API calls, whatever becomes of those before. */
export class ReviewLoad {
  done = 0;
  denied = 0;
  /** Of those that were neither allowed nor, as a bad one has to be, denied. */
  readonly failures: string[] = [];
  slowestMs = 0;
  readonly #timer: NodeJS.Timeout;
  readonly #calls = new Set<Promise<void>>();
  #count = 0;

  constructor(
    private readonly client: ApiClient,
    perSecond: number,
  ) {
    this.#timer = setInterval(() => this.#burst(), (1_000 * AT_ONCE) / perSecond);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#calls);
  }

  #burst(): void {
    for (let one = 0; one < AT_ONCE; one++) {
      const call = this.#call(this.#count++).finally(() => this.#calls.delete(call));
      this.#calls.add(call);
    }
  }

  async #call(count: number): Promise<void> {
    const started = performance.now();
    const isBad = count % BAD_EVERY === 0;
    try {
      await this.#review(count, isBad);
      if (isBad) this.failures.push(`${count}: a bad one was admitted`);
      else this.done++;
    } catch (error) {
      const text = String(error);
      if (isBad && / 400: .*denied the request: ingresses shop\//.test(text)) this.denied++;
      else this.failures.push(`${count}: ${text}`);
    }
    this.slowestMs = Math.max(this.slowestMs, performance.now() - started);
  }

  #review(count: number, isBad: boolean): Promise<object> {
    const query = { dryRun: 'All', fieldManager: 'load' };
    const create = { method: 'POST', path: INGRESSES, query } as const;
    if (isBad) return this.client.json({ ...create, body: badIngress(`bad-${count}`) });
    if (count % NEW_EVERY === 0) return this.client.json({ ...create, body: ingress(`new-${count}`) });
    const contentType = 'application/merge-patch+json';
    const body = { metadata: { labels: { count: String(count) } } };
    return this.client.json({ method: 'PATCH', path: `${INGRESSES}/stored`, query, contentType, body });
  }
}
