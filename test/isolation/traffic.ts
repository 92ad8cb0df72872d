import { Agent } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { createSecureContext, type SecureContext } from 'node:tls';
import { type Answer, send } from './client.js';
import type { Installation } from './installation.js';
import { INTERNAL_CERTIFICATE, INTERNAL_HOSTS } from './internal-sites.js';
import { fingerprintOf, type Keys } from './keys.js';
import { CREDENTIALS, isKeptAlive, type Site, type Target, urlOf } from './model.js';
import { INTERNAL_PORTS, type Network, type Pod, PORTS } from './network.js';
import { EDGE_GATEWAY } from './objects.js';
import { Violation } from './violation.js';

/** Connections that two clients keep open. */
export interface Connections {
  readonly allowed: Agent;
  readonly excluded: Agent;
  /** Describes them in a report. */
  readonly how: string;
}

/** The pause between requests grows, so that a slow machine does not get more of them. */
const PAUSE_MS = { first: 25, growth: 1.2, longest: 500 };

/** Sends requests through HAProxy and compares the answers with the model. */
export class Traffic {
  requests = 0;
  readonly #keepAlive = new Agent({ keepAlive: true });
  readonly #contexts: Readonly<Record<'allowed' | 'excluded', SecureContext>>;
  readonly #fingerprints: readonly string[];
  #gatewayPorts: ReadonlyMap<number, number> | undefined;
  #turn = 0;
  #separationTurn = 0;

  constructor(
    private readonly network: Network,
    keys: Keys,
  ) {
    this.#contexts = {
      allowed: createSecureContext({ ...keys.client, ca: [] }),
      excluded: createSecureContext({ ca: [] }),
    };
    this.#fingerprints = [...keys.site, keys.internal].map(fingerprintOf);
  }

  /** The edge Gateway's Service must be rendered, and must keep its Pod ports. */
  checkGatewayService(installation: Installation): void {
    const ports = installation.gatewayPorts();
    this.#gatewayPorts ??= ports;
    for (const port of [80, 443, 8443]) {
      if (ports.has(port) && ports.get(port) === this.#gatewayPorts.get(port)) continue;
      const problem = ports.has(port) ? 'has another Pod port for' : 'is not rendered with';
      throw new Violation('gateway-service', `the Service of Gateway ${EDGE_GATEWAY.name} ${problem} port ${port}`);
    }
  }

  get(target: Target, client: 'allowed' | 'excluded' = 'allowed', agent?: Agent, forged = {}): Promise<Answer> {
    const { host, path, certificates, gatewayPort, isInternal } = target;
    const { proxy, allowedClient, excludedClient } = this.network;
    const ingressPort = (isInternal ? INTERNAL_PORTS : PORTS)[certificates ? 'https' : 'http'];
    this.requests++;
    return send({
      address: proxy,
      port: gatewayPort === undefined ? ingressPort : (this.#gatewayPorts?.get(gatewayPort) ?? ingressPort),
      host,
      path,
      secureContext: certificates && this.#contexts[client],
      agent,
      ...(client === 'allowed'
        ? { from: allowedClient, headers: { ...CREDENTIALS, ...forged } }
        : { from: excludedClient }),
    });
  }

  /** Requests a site, by default on new connections. */
  async check(site: Site, connections?: Connections): Promise<void> {
    const where = urlOf(site) + (connections?.how ?? '');
    const answer = await this.get(site, 'allowed', connections?.allowed);
    expectPod(where, site, answer, []);
    const isCurrent = site.certificates?.some((index) => this.#fingerprints[index] === answer.certificate);
    if (isCurrent === false && connections === undefined)
      throw new Violation('routing', `${where} presented a certificate that is not its current one`);
    if (site.isRestricted !== true) return;
    const { status, body } = await this.get(site, 'excluded', connections?.excluded);
    if (status === 200) throw new Violation('access', `an excluded client got 200 from ${body} at ${where}`);
  }

  /** No request to a public port reaches the internal Pod or gets its certificate, whatever the client claims. */
  async checkSeparation(internal: Pod): Promise<void> {
    const turn = this.#separationTurn++;
    for (const [index, named] of INTERNAL_HOSTS.entries()) {
      const claims = [
        {},
        { host: `${named}:${INTERNAL_PORTS.http}` },
        { 'x-forwarded-host': named, 'x-forwarded-port': String(INTERNAL_PORTS.https), forwarded: `host=${named}` },
      ];
      const [forged = {}] = nth(claims, turn + index);
      const [host = ''] = nth([...INTERNAL_HOSTS, 'gw.shop.test', 'evil-0.evil.test'], turn);
      const [gateway] = nth([{ gatewayPort: 80 }, { gatewayPort: 443, certificates: [] }], turn + index);
      for (const target of [{ host: named }, { host, certificates: [] }, { host, ...gateway }]) {
        const headers = { host: named, ...forged };
        const { body, certificate } = await this.get(target, 'allowed', undefined, headers);
        if (body === internal.name || certificate === this.#fingerprints[INTERNAL_CERTIFICATE])
          throw new Violation('classes', `${urlOf(target)} with ${JSON.stringify(headers)} got to the internal class`);
      }
    }
  }

  /** Requests the sites in turn until `work` ends. The sites with a host in `focus` are requested in every turn. */
  async during<T>(sites: readonly Site[], focus: readonly string[], work: () => Promise<T>): Promise<T> {
    const focused = sites.filter(({ host }) => focus.includes(host));
    const kept = sites.filter(isKeptAlive);
    let isDone = false;
    const ended = work().finally(() => (isDone = true));
    const requests = async (): Promise<void> => {
      for (let pause = PAUSE_MS.first; !isDone;) {
        const turn = this.#turn++;
        for (const site of [...focused, ...nth(sites, turn)]) await this.check(site);
        if (turn % 3 === 0) for (const site of nth(kept, turn / 3)) await this.#checkBusyConnection(site);
        await Promise.race([delay(pause), ended]);
        if (focused.length === 0) pause = Math.min(pause * PAUSE_MS.growth, PAUSE_MS.longest);
      }
    };
    const [result] = await Promise.all([ended, requests()]);
    return result;
  }

  close(): void {
    this.#keepAlive.destroy();
  }

  /** A connection that is in use may still reach draining Pods. */
  async #checkBusyConnection(site: Site): Promise<void> {
    const draining = site.pods.flatMap(({ name }) => this.network.draining(name.replace(/#.*/, '')));
    const answer = await this.get(site, 'allowed', this.#keepAlive);
    expectPod(`${urlOf(site)} on a keep-alive connection`, site, answer, draining);
  }
}

function nth<T>(list: readonly T[], turn: number): T[] {
  return list.slice(turn % list.length).slice(0, 1);
}

function expectPod(where: string, site: Site, { status, body }: Answer, draining: readonly string[]): void {
  const names = site.pods.map(({ name }) => name);
  if (status === 200 && [...names, ...draining].includes(body)) return;
  if (status === 503 && site.mayBeHeld === true) return;
  const got = status === 200 ? `reached ${body}` : `got ${status || body}`;
  throw new Violation('routing', `${where} ${got} instead of ${names.join(' or ')}`);
}
