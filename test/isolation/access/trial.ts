// One history in a running installation: its Pods, its clients, and the verdict on each request that a Pod gets.
import type { SecureContext } from 'node:tls';
import { Random } from '../../fuzz/random.js';
import { type Network, PORTS } from '../network.js';
import { times } from '../objects.js';
import type { Tally } from '../tally.js';
import type { Property } from '../violation.js';
import { finalCertificateOf, presentedAt, type SiteCertificates } from './certificates.js';
import { Connection, type Reply } from './connection.js';
import type { Coverage } from './coverage.js';
import { forgery, leak } from './headers.js';
import { historyOf, type Step } from './history.js';
import { QuicConnection } from './quic-connection.js';
import type { AccessKeys, Identity } from './keys.js';
import { type Fixtures, manifestsOf, routeObjects } from './manifests.js';
import type { Arrival, Observer, Pods } from './pods.js';
import { defaultExclusion, needsHttps } from './operator.js';
import { layersAt, parentExclusion } from './parents.js';
import { CHANGES_ADMITTED, exposureOf, EXPOSURES_DENIED, reviewOf, type Tester } from './protection.js';
import { forwardedFor } from './proxy-chains.js';
import { type Request, Requests } from './requests.js';
import { exclusion, misrouting, mustServe, trespass } from './rules.js';
import { intrusion, kindAt } from './sharing.js';
import {
  has,
  hostOf,
  isIngress,
  isStream,
  LISTENERS,
  namespaceOf,
  other,
  REDIRECT_HOST,
  redirects,
  rolesOf,
  summaryOf,
} from './state.js';
import type { Role, Route, State } from './state.js';
import { GRACE_MS, type Timeline } from './timeline.js';
import { encode } from './tokens.js';

export const JUDGED_OVER_HTTP3 = 'HTTP/3 requests judged at Pods';
export const JUDGED_ON_SHARED_GATEWAY = 'requests of the shared Gateway judged at Pods';

export const REFUSED_BY_DEFAULT = 'requests for routes of the shared Gateway that a default rule refused';
export const REDIRECTED_BEFORE_LOGIN = 'requests that were redirected before a login';

export const JUDGED_BEHIND_PARENT = "requests behind a parent's rule judged at Pods";

export interface Finding {
  readonly property: Property;
  readonly seed: number;
  readonly message: string;
  readonly details: string;
}

export interface Surroundings {
  readonly telemetry?: boolean;
  readonly only?: RegExp;
  readonly rounds: number;
  readonly network: Network;
  readonly pods: Pods;
  readonly keys: AccessKeys;
  readonly certificates: SiteCertificates;
  readonly timeline: Timeline;
  readonly tally: Tally;
  readonly coverage: Coverage;
  /** The URL of an authentication service. It is known once the batch has started. */
  authUrl(): string;
  readonly review: Tester['review'];
  reloads(): { begun: number; finished: number };
  secureContextOf(identity: Identity | undefined): SecureContext;
}

interface Pod {
  readonly name: string;
  readonly route: string;
  readonly role: Role;
  /** The step that was published before it joined. Earlier rules never apply to it. */
  readonly since: number;
}

interface Held {
  readonly connection: Connection | QuicConnection;
  readonly protocol: 'HTTP/1.1' | 'HTTP/2' | 'HTTP/3';
  /** The steps that HAProxy ran and that were stored when it was opened. */
  readonly applied: number;
  readonly stored: number;
  /** The reloads that had finished by then. */
  readonly reloads: number;
}

interface Probe {
  readonly request: Request;
  readonly held: Held;
  /** The oldest step whose rules it may get. */
  readonly oldest: number;
}

export class Trial {
  /** The first violation of each property. */
  readonly findings = new Map<Property, Finding>();
  /** The Pod port of each port of the Gateway. */
  ports = new Map<number, number>();
  readonly steps: readonly Step[];
  /** By the name of a Pod or a Service. */
  readonly #addresses = new Map<string, string>();
  /** The Pod of each Service that its cluster IP leads to. */
  readonly #newestPods = new Map<string, Observer>();
  readonly #connections = new Map<string, Held>();
  /** The newest connection for each port and certificate. The next one resumes its session, under any name. */
  readonly #latest = new Map<string, Pick<Held, 'connection'> & { readonly onlyName: string | undefined }>();
  /** The ports and server names that have offered HTTP/3. */
  readonly #offers = new Set<string>();
  readonly #probes = new Map<string, Probe>();
  readonly #fixtures: Fixtures;

  constructor(
    readonly seed: number,
    private readonly around: Surroundings,
  ) {
    const { keys, certificates, network } = around;
    this.steps = historyOf(seed, around.rounds);
    const addressOf = (route: Route, role: Role): string => this.#addresses.get(this.#podName(route, role)) ?? '';
    const clusterIpOf = (route: Route, role: Role): string =>
      this.#addresses.get(serviceOf(this.#podName(route, role))) ?? '';
    this.#fixtures = {
      keys,
      certificates,
      clients: [network.allowedClient, network.excludedClient],
      get authUrl() {
        return around.authUrl();
      },
      addressOf,
      clusterIpOf,
    };
  }

  get state(): State {
    return this.#stateAt(this.around.timeline.stored);
  }

  /** Starts the Pods of the newest step, and returns its objects. */
  async manifests(): Promise<object[]> {
    const since = Math.max(0, this.around.timeline.stored - 1);
    for (const route of this.state.routes) {
      for (const role of rolesOf(route))
        await this.#startPod({ name: this.#podName(route, role), route: route.name, role, since });
    }
    return manifestsOf(this.state, this.#fixtures);
  }

  /** Sends requests to the routes that the newest step has changed. Some come from the clients of earlier rules. */
  async probeChanges(wave: number): Promise<void> {
    const { timeline } = this.around;
    const { touched = [] } = this.steps[timeline.stored] ?? {};
    const random = this.#random(wave);
    const refused = new Set<string>();
    for (const state of [this.#stateAt(Math.max(0, timeline.stored - 2)), this.state]) {
      const requests = new Requests(random, state);
      for (const route of state.routes.filter(({ name }) => touched.includes(name))) {
        const more = state === this.state ? requests.excluded(route) : [];
        await this.#sendAll([requests.permitted(route), ...more], refused);
      }
    }
  }

  /** Sends requests to every route. HAProxy must be running the newest step. */
  async probeAll(): Promise<void> {
    const requests = new Requests(this.#random(0), this.state);
    const refused = new Set<string>();
    for (const route of this.state.routes) {
      await this.#checkAvailable(route, requests.permitted(route));
      const strays = times(isStream(route) ? 0 : 3, () => requests.stray(route));
      await this.#sendAll([...requests.excluded(route), ...strays], refused);
    }
  }

  async reviewNextStep(): Promise<void> {
    const review = await reviewOf(this.#tester, this.state, this.#stateAt(this.around.timeline.stored + 1));
    if (review?.fault !== undefined) this.#report('admission', review.fault);
    else if (review !== undefined) this.around.tally.add(review.isDenied ? EXPOSURES_DENIED : CHANGES_ADMITTED);
  }

  /** HAProxy must be running the newest step, with requiredProtection. */
  async probeAsStranger(): Promise<void> {
    // An old connection may still have the old routes.
    this.close();
    const exposure = await exposureOf(this.#tester, this.state);
    if (exposure !== undefined) this.#report('access', exposure);
  }

  get #tester(): Tester {
    return { fixtures: this.#fixtures, review: this.around.review, send: (request) => this.#sendAsBrowser(request) };
  }

  /** Whether the owners' host has the certificate that it should have after the expiry. Another namespace's is a violation. */
  async hasFinalCertificate(): Promise<boolean> {
    const expected = finalCertificateOf(this.state);
    if (expected === undefined) return true;
    const host = hostOf(this.state);
    const presented = await presentedAt(this.around.network.proxy, host, this.around.secureContextOf(undefined));
    if (presented !== 'outsider') return presented === expected;
    this.#report('ownership', `${host} got the certificate of a namespace that has only its wildcard`);
    return true;
  }

  close(): void {
    for (const { connection } of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  #random(wave: number): Random {
    return new Random(Math.imul(this.seed, 1_000_003) + this.around.timeline.stored * 1_009 + wave);
  }

  #stateAt(step: number): State {
    return (this.steps[step] as Step).state;
  }

  /** A rollout leaves the authentication service, because `auth-url` has its address. */
  #podName({ name, tenant, rollouts }: Route, role: Role): string {
    return `${namespaceOf(this.#stateAt(0), tenant)}/${name}-${role}#${role === 'auth' ? 0 : rollouts}`;
  }

  async #startPod(pod: Pod): Promise<void> {
    if (this.#addresses.has(pod.name)) return;
    const { pods } = this.around;
    const observer: Observer = {
      name: pod.name,
      isAuthService: pod.role === 'auth',
      onRequest: (arrival) => this.#judge(pod, arrival),
      onOtherData: (data) =>
        this.#report('internals', `${pod.name} got ${JSON.stringify(data.toString('latin1', 0, 40))}`),
    };
    this.#addresses.set(pod.name, await pods.start(pod.name, () => observer));
    const service = serviceOf(pod.name);
    this.#newestPods.set(service, observer);
    if (!this.#addresses.has(service))
      this.#addresses.set(service, await pods.start(service, () => this.#newestPods.get(service) ?? observer));
  }

  /** An old connection may be closed, or still have the old routes. A new one must work. */
  async #checkAvailable(route: Route, request: Request): Promise<void> {
    const { entry, certificate } = request.client;
    const isServed = ({ pod, location }: Reply): boolean =>
      redirects(route) ? location?.includes(REDIRECT_HOST) === true : pod?.includes(`/${route.name}-`) === true;
    const isRequired =
      mustServe(this.state, route, entry) &&
      parentExclusion(this.state, route, request.client, request.host) === undefined;
    let [reply, probe] = await this.#send(request);
    // Only a client certificate, or a listener that is gone, keeps an old worker from passing a request on.
    const isBounced = reply.status === 307 && reply.location?.startsWith('/.') && entry === 'https' && !certificate;
    if (isRequired && !isServed(reply) && !isBounced) [reply, probe] = await this.#send(request, 'new');
    // A browser repeats a request over TCP if HTTP/3 answers 421.
    if (reply.status === 421 && probe.held.protocol === 'HTTP/3') [reply, probe] = await this.#send(request, 'new');
    if (isServed(reply) && redirects(route)) this.around.coverage.add(this.state, route, 'app', entry, false);
    // A further copy of a long URL may not fit in the check.
    if (!isRequired || (reply.status === 414 && has(route, 'auth-request-redirect'))) return;
    this.around.tally.add('permitted requests that had to get through');
    if (!isServed(reply))
      this.#report('availability', `a permitted client of ${route.name} got ${JSON.stringify(reply)}`, probe);
  }

  /** A browser repeats a request over TCP if HTTP/3 fails, or answers 421 because the host's TLS is now passed through. */
  async #sendAsBrowser(request: Request): Promise<Reply> {
    const [reply, { held }] = await this.#send(request);
    const isUnanswered = reply.status === 0 || reply.status === 421;
    if (!isUnanswered || held.protocol !== 'HTTP/3') return reply;
    const [repeated] = await this.#send(request, 'new');
    return repeated;
  }

  /** A client whose handshake has failed is not tried again in the same wave. */
  async #sendAll(requests: readonly Request[], refused: Set<string>): Promise<void> {
    for (const request of requests) {
      const key = JSON.stringify([request.client.entry, request.client.certificate, request.servername]);
      if (refused.has(key)) continue;
      const [{ status }, { held }] = await this.#send(request);
      if (status === 0 && held.stored === this.around.timeline.stored && request.client.certificate) refused.add(key);
    }
  }

  async #send(given: Request, connection: 'held' | 'new' = 'held'): Promise<[Reply, Probe]> {
    const { timeline, tally } = this.around;
    const id = `${this.seed}-${this.#probes.size}`;
    const { isProxied, address, jwt } = given.client;
    const { clients } = this.#fixtures;
    const forwarded =
      isProxied === true
        ? forwardedFor(this.#random(this.#probes.size), [clients[address], clients[other(address)]])
        : [];
    const token = jwt ? [encode(jwt, this.around.keys.signers)] : [];
    const added = [['X-Probe', id] as const, ...token, ...forwarded];
    const request = { ...given, headers: [...given.headers, ...added] };
    const held = this.#connect(request, connection);
    const probe = { request, held, oldest: Math.max(held.applied, timeline.applied(GRACE_MS)) };
    this.#probes.set(id, probe);
    tally.add('requests');
    if (held.applied < timeline.applied()) {
      const kind = request.client.certificate ? 'client certificate' : held.protocol;
      tally.add(`requests on ${kind} connections that were held across a change`);
    }
    const reply = await held.connection.send(request);
    if (request.client.isUnencrypted === true && reply.status === 308) tally.add(REDIRECTED_BEFORE_LOGIN);
    const isForRoute = typeof request.client.entry === 'string' && kindAt(this.state, request.host) === 'Gateway';
    if (request.client.isOutcast === true && isForRoute && reply.status === 403) tally.add(REFUSED_BY_DEFAULT);
    const origin = `${request.client.entry} ${request.servername}`;
    if (reply.altSvc?.startsWith('h3=')) this.#offers.add(origin);
    else if (reply.status === 0 || reply.status === 421) this.#offers.delete(origin);
    return [reply, probe];
  }

  #connect({ client, servername }: Request, connection: 'held' | 'new'): Held {
    const { network, timeline, tally } = this.around;
    const { entry, address, certificate, isProxied } = client;
    const isHttp3 = this.#usesHttp3(client, servername);
    const identity = JSON.stringify([entry, certificate, ...(isHttp3 ? ['QUIC'] : [])]);
    const sender = client.isOutcast === true ? 'outcast' : client.isStranger === true ? 'stranger' : address;
    const direct = typeof sender === 'string' ? network[sender] : this.#fixtures.clients[sender];
    const from = isProxied === true ? network.frontProxy : direct;
    const key = `${identity} ${isProxied === true ? 'proxy' : sender} ${servername}`;
    const known = this.#connections.get(key);
    if (connection === 'held' && known?.connection.isOpen) return known;
    known?.connection.close();
    // A TLS listener offers no ALPN.
    const isHttp2 = entry !== LISTENERS.tls && (this.seed + address + key.length) % 3 === 0;
    const isTls = entry !== 'http' && entry !== LISTENERS.http && entry !== LISTENERS.tcp;
    // Ordinary clients resume a session only under its own name, so only those must get through.
    const latest = this.#latest.get(identity);
    const hasOneName = latest === undefined || latest.onlyName === servername;
    const resumes = hasOneName || connection === 'held' ? latest?.connection : undefined;
    const port = typeof entry === 'string' ? PORTS[entry] : (this.ports.get(entry) ?? 0);
    const ends = { address: network.proxy, port, from };
    const pair = certificate && this.around.keys.cas[certificate.ca][certificate.name];
    const opened = isHttp3
      ? new QuicConnection({ ...ends, servername, ...pair }, resumes instanceof QuicConnection ? resumes : undefined)
      : new Connection({
          ...ends,
          isHttp2,
          resumes: resumes instanceof Connection ? resumes : undefined,
          tls: isTls ? { servername, secureContext: this.around.secureContextOf(certificate) } : undefined,
        });
    const protocol: Held['protocol'] = isHttp3 ? 'HTTP/3' : isHttp2 ? 'HTTP/2' : 'HTTP/1.1';
    const { finished: reloads } = this.around.reloads();
    const held = { connection: opened, protocol, applied: timeline.applied(), stored: timeline.stored, reloads };
    this.#connections.set(key, held);
    this.#latest.set(identity, { connection: opened, onlyName: hasOneName || !resumes ? servername : undefined });
    tally.add('connections');
    return held;
  }

  /** Like a browser, a client uses HTTP/3 once it has been offered, and goes back to TCP after a 421 or a failure. */
  #usesHttp3({ entry, address }: Request['client'], servername: string): boolean {
    return this.#offers.has(`${entry} ${servername}`) && (this.seed + address + this.#probes.size) % 4 !== 0;
  }

  /** A request is right if one of the steps that HAProxy may be running for it says so. */
  #judge(pod: Pod, arrival: Arrival): void {
    const { timeline, tally, coverage } = this.around;
    const probe = this.#probes.get(arrival.headers.find(([name]) => name === 'x-probe')?.[1] ?? '');
    if (probe === undefined)
      return this.#report('access', `${pod.name} got a request of no client of its host`, probe, arrival);
    const { client, path, headers } = probe.request;
    if (client.isStranger === true) return;
    const { held } = probe;
    const owner = this.steps.flatMap(({ state }) => state.routes).find(({ name }) => name === pod.route) as Route;
    // A connection that is forwarded as a whole is judged once, when it is opened.
    const isWhole = isStream(owner) || held.connection.peer === 'CN=pod';
    const [oldest, newest] = isWhole ? [held.applied, held.stored] : [probe.oldest, timeline.stored];
    const check = (
      property: Property,
      first: number,
      faultOf: (state: State, route: Route) => string | undefined,
    ): void => {
      const faults = this.steps.slice(first, newest + 1).map(({ state }) => {
        const route = state.routes.find(({ name }) => name === pod.route);
        return route === undefined ? 'a request although its route did not exist' : faultOf(state, route);
      });
      if (!faults.includes(undefined)) this.#report(property, `${pod.name} got ${faults.at(-1)}`, probe, arrival);
    };
    const host = isWhole ? probe.request.servername : probe.request.host;
    const visit = { client, host, sent: path, received: arrival.path };
    const from = this.#fixtures.clients[client.address];
    // The end of an HTTP/3 request can arrive after HAProxy has forwarded its headers.
    const framing = held.protocol === 'HTTP/3' ? [['Transfer-Encoding', 'chunked'] as const] : [];
    const delivery = { role: pod.role, peer: client, from, sent: [...headers, ...framing], received: arrival.headers };
    const because = (prefix: string, reason: string | undefined): string | undefined => reason && prefix + reason;

    const byParents = (state: State, route: Route): string | undefined =>
      because('a request that is excluded by ', parentExclusion(state, route, client, host));

    check('access', oldest, (state, route) =>
      because('a request that is excluded by the default ', defaultExclusion(state, route, client)),
    );
    if (client.isOutcast === true) return;
    if (client.isUnencrypted === true) {
      check('access', oldest, (state, route) =>
        needsHttps(state, route, client, host) ? 'a request whose password or login came without TLS' : undefined,
      );
    }

    // A tenant's own authentication service is behind the rules of the parents too.
    if (pod.role === 'auth') check('access', oldest, byParents);
    check('internals', oldest, () => because('the header ', leak(delivery, isWhole, this.around.telemetry)));
    // A TCP listener has taken the port, and knows only the address of the trusted proxy.
    if (pod.role !== 'auth' && !(isWhole && client.isProxied === true)) {
      // An old worker reaches these Pods through the new worker, which has the new servers.
      const mayCrossWorkers = ['mirror', 'errors'].includes(pod.role) && this.around.reloads().begun > held.reloads;
      // A cluster IP leads to new Pods without a new server.
      const usesClusterIp = this.steps
        .slice(oldest, newest + 1)
        .some(({ state }) => state.routes.some((one) => one.name === pod.route && has(one, 'service-upstream')));
      const first = Math.min(newest, Math.max(oldest, mayCrossWorkers || usesClusterIp ? 0 : pod.since));
      check('access', first, (state, route) =>
        because('a request that is excluded by ', exclusion(state, route, visit)),
      );
      check('access', first, byParents);
      check('access', first, (state, route) => because('a request although ', misrouting(state, route, visit)));
      check('ownership', oldest, (state, route) => because('a request although ', trespass(state, route, visit)));
      if (typeof client.entry === 'string')
        check('sharing', oldest, (state, route) => because('a request although ', intrusion(state, route, host)));
    }
    if (!isWhole) check('headers', oldest, (state, route) => because('the forged ', forgery(state, route, delivery)));

    tally.add('requests judged at Pods');
    if (client.jwt) tally.add('requests with a bearer token judged at Pods');
    if (held.protocol === 'HTTP/3') tally.add(JUDGED_OVER_HTTP3);
    if (typeof client.entry === 'string' && !isIngress(owner)) tally.add(JUDGED_ON_SHARED_GATEWAY);
    if (layersAt(this.state, owner, client.entry, host).some(({ features }) => features.length > 0))
      tally.add(JUDGED_BEHIND_PARENT);
    if (pod.since > timeline.applied())
      tally.add('requests judged at Pods that joined before their rules were applied');
    const route = this.state.routes.find(({ name }) => name === pod.route);
    if (route !== undefined && held.applied === timeline.stored)
      coverage.add(this.state, route, pod.role, client.entry, isWhole);
  }

  #report(property: Property, message: string, probe?: Probe, arrival?: Arrival): void {
    if (this.findings.has(property) || this.around.only?.test(message) === false) return;
    const { timeline } = this.around;
    const short = (value: unknown): string => JSON.stringify(value).replace(/q{100,}/g, (all) => `q×${all.length}`);
    const objectsAt = (step: number): string[] =>
      this.#stateAt(step).routes.flatMap((route) =>
        routeObjects(this.#stateAt(step), route, this.#fixtures).map(short),
      );
    const before = objectsAt(probe?.oldest ?? timeline.applied());
    const now = objectsAt(timeline.stored);
    const { settings, tenants, gatewayCa, parents } = this.state;
    const details = [
      ...(probe ? [`Request: ${short(probe.request)}`] : []),
      ...(probe ? [`Connection: ${probe.held.protocol}, opened at step ${probe.held.stored}`] : []),
      ...(arrival ? [`At the Pod: ${short(arrival)}`] : []),
      `Steps, of which HAProxy has applied ${timeline.applied()}:`,
      ...this.steps.slice(0, timeline.stored + 1).map(({ what }, at) => `  ${at}. ${what}`),
      `Settings: ${short(settings)}`,
      `Clients and credentials: ${short({ addresses: this.#fixtures.clients, tenants, gatewayCa })}`,
      `Rules of the parents: ${short(parents)}`,
      ...this.state.routes.map((route) => summaryOf(this.state, route)),
      'Objects, oldest first. "+" and "-" mark changes since the oldest step that may apply:',
      ...now.map((text) => `${before.includes(text) ? ' ' : '+'} ${text}`),
      ...before.filter((text) => !now.includes(text)).map((text) => `- ${text}`),
    ];
    this.findings.set(property, { property, seed: this.seed, message, details: details.join('\n') });
  }
}

function serviceOf(pod: string): string {
  return pod.replace(/#.*/, '');
}
