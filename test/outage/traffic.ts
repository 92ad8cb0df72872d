import { setTimeout as delay } from 'node:timers/promises';
import { type Answer, type Route, ROUTES } from './applications.js';
import { commonGuarantees, type Guarantees, HEALTHY } from './guarantees.js';
import { httpGet } from './http-get.js';
import type { Exchange, Oracle } from './oracle.js';
import { PORTS, type ProxyPod } from './pods.js';

const PAUSE_MS = 250;
const TIMEOUT_MS = 10_000;

/** Sends requests for every route to one proxy until the process ends, and has each response judged. */
export class Traffic {
  /** The proxy is still starting. */
  guarantees: Guarantees = { ...HEALTHY, serves: false, keepsPods: false };
  requests = 0;
  /** The first violation of each rule on each route. */
  readonly #violations = new Map<string, string>();
  /** The routes whose last request went straight to a Pod. */
  readonly #direct = new Set<Route>();
  #session: { readonly cookie: string; readonly address: string } | undefined;

  constructor(
    readonly proxy: ProxyPod,
    readonly oracle: Oracle,
  ) {
    for (const route of ROUTES) void this.#run(route);
  }

  get usesPods(): boolean {
    return this.#direct.size === ROUTES.length && this.#session !== undefined;
  }

  takeViolations(): readonly string[] {
    const lines = [...this.#violations].map(([what, detail]) => `${this.proxy.name}, ${what}: ${detail}`);
    this.#violations.clear();
    return lines;
  }

  async #run(route: Route): Promise<never> {
    for (; ; await delay(PAUSE_MS)) {
      const before = this.guarantees;
      const exchange = await this.#send(route);
      this.requests++;
      if (typeof exchange.result === 'string' || exchange.result.viaClusterIp) this.#direct.delete(route);
      else this.#direct.add(route);
      // A request that spans the start or the end of an outage belongs to it. One outage can follow another at once.
      const violation = this.oracle.judge(exchange, commonGuarantees(before, this.guarantees));
      if (violation === undefined) continue;
      const what = `${route.name}, ${violation.rule}`;
      if (!this.#violations.has(what)) this.#violations.set(what, `${violation.detail} (time ${Date.now()})`);
    }
  }

  async #send(route: Route): Promise<Exchange> {
    const hasSession = route.kind === 'cookie' && !route.changes;
    const session = hasSession ? this.#session : undefined;
    const sentAt = performance.now();
    const { status, headers, body } = await httpGet(`http://${this.proxy.network.ip}:${PORTS.http}/`, TIMEOUT_MS, {
      headers: { host: `${route.name}.example.com`, ...(session && { cookie: session.cookie }) },
    });
    const exchange = { route, sentAt, answeredAt: performance.now(), sessionAddress: session?.address };
    if (status !== 200) return { ...exchange, result: status === 0 ? body : `status ${status}` };
    const answer = JSON.parse(body) as Answer;
    const cookie = headers['set-cookie']?.[0]?.split(';')[0];
    if (hasSession && cookie !== undefined) this.#session = { cookie, address: answer.address };
    return { ...exchange, result: answer };
  }
}
