import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { internalAt } from '../controller/extra-classes/objects.js';
import { referenceGrant } from '../controller/gateway-objects.js';
import { tlsSecret } from '../support/objects.js';
import { IdleClients } from './idle-clients.js';
import { type Counters, Installation, type InstallationOptions, type Settings } from './installation.js';
import { fingerprintOf, type Keys } from './keys.js';
import * as model from './model.js';
import type { Choices, Fixtures, ServiceName, Site, State } from './model.js';
import { INTERNAL_PORTS, Network, type Pod } from './network.js';
import { endpointSlice, HOSTILE, keyOf, type Manifest, service, SHARED_GATEWAY_SETTING } from './objects.js';
import { MOVED_HOST_GRANT } from './shared-sites.js';
import type { Tally } from './tally.js';
import { Traffic } from './traffic.js';
import { Violation } from './violation.js';

/** Long enough for a change to arrive while a reload is pending. */
const RELOAD_INTERVAL_SECONDS = 0.25;
/** An answer slower than a reload shows whether the new worker kept the address. */
const DNS_DELAY_MS = 300;

/** The checks that may pass before an innocent change is published, however many faulty objects are stored. */
const CHECK_BOUNDS = {
  quiet: 3,
  /** The hostile tenant writes objects other than EndpointSlices at the same time. */
  contested: 12,
  /** Including background retries, for an edit that was put aside together with the hostile tenant's. */
  deferred: 64,
} as const;

const REVIEWED = /^(Ingress|Service|Gateway|HTTPRoute|ReferenceGrant)$/;

const SETTINGS: Settings = {
  zoneAwareRouting: true,
  destinations: { routeExternalNames: true, requireGrants: true, deniedNetworks: ['198.18.0.0/15'] },
};

export interface WorldOptions extends InstallationOptions {
  readonly listeners: number;
  readonly hasSharedGateway: boolean;
  readonly keys: Keys;
  readonly tally: Tally;
}

export interface Change {
  readonly choices?: Partial<Choices>;
  /** The new number of Pods of these Services. All of their Pods are replaced. */
  readonly roll?: Partial<Record<ServiceName, number>>;
  /** The replaced Pods go on serving while they terminate. */
  readonly drains?: boolean;
  /** The Runtime API can make the whole change. */
  readonly needsNoReload?: boolean;
  /** All faults are known, so no check that publishing waits for may find one again. */
  readonly hasOnlyKnownFaults?: boolean;
  /** Hosts to request more often. */
  readonly focus?: readonly string[];
}

/** A hostile route to the Service `vault` whose stored object excludes the excluded client. */
export type Guarded = Pick<Site, 'host' | 'gatewayPort'>;

/** One installation with its tenants. Every change goes through `publish`, which checks the properties. */
export class World {
  /** What has happened in this history, for the report. */
  trace: string[] = [];
  /** Names this history in reports. */
  origin = 'the start';
  readonly guarded: Guarded[] = [];
  /** Requests for innocent hosts that the hostile tenant has tried to lead to the Service `vault`. */
  readonly contested: model.Target[] = [];
  readonly keys: Keys;
  readonly installation: Installation;
  readonly traffic: Traffic;
  readonly hasSharedGateway: boolean;
  readonly #settings: Settings;
  #state!: State;
  #fixtures!: Fixtures;
  #vault!: Pod;
  #counters!: Counters;
  readonly #idleClients: IdleClients;
  /** The length of the log when the previous change was written. */
  #previousLogLength = 0;
  #hasNewSuspects = false;

  private constructor(
    readonly network: Network,
    private readonly options: WorldOptions,
  ) {
    this.keys = options.keys;
    this.hasSharedGateway = options.hasSharedGateway;
    const classes = internalAt(INTERNAL_PORTS.http, INTERNAL_PORTS.https, {}, network.proxy);
    const shared = options.hasSharedGateway && { ...SHARED_GATEWAY_SETTING, ...MOVED_HOST_GRANT };
    this.#settings = { ...SETTINGS, ...classes, ...shared };
    this.installation = new Installation(options, network, RELOAD_INTERVAL_SECONDS);
    this.installation.configure(this.#settings);
    this.traffic = new Traffic(network, options.keys);
    this.#idleClients = new IdleClients(this.traffic);
  }

  static async open(options: WorldOptions): Promise<World> {
    return new World(await Network.open(), options);
  }

  get choices(): Choices {
    return this.#state;
  }

  async start(): Promise<void> {
    const { network, installation, traffic, keys } = this;
    const external = await network.startPod('shop/external');
    Object.assign(network.dns, { address: external.address, delayMs: DNS_DELAY_MS });
    this.#vault = await network.startPod(`${HOSTILE}/vault`);
    const { listeners, hasSharedGateway } = this.options;
    const internal = await network.startPod('shop/internal');
    this.#fixtures = { keys, listeners, hasSharedGateway, allowedClient: network.allowedClient, external, internal };
    const pods = await this.#startPods(Object.fromEntries(model.SERVICES.map((name) => [name, 1])));
    this.#state = { ...model.INITIAL_CHOICES, pods: pods as State['pods'], terminating: {} };
    installation.store.put(...model.objectsOf(this.#state, this.#fixtures), ...this.#initialHostileObjects());
    await installation.start();
    traffic.checkGatewayService(installation);
    for (const target of [{ host: 'external.shop.test' }, { host: 'outside.shop.test', gatewayPort: 80 }])
      await installation.until('the first DNS answer', async () => (await traffic.get(target)).body === external.name);
    this.#counters = await installation.settled();
    await this.#checkAll();
  }

  /** Returns both tenants' objects to their initial state, so that a history does not depend on earlier ones, and adds `hostile`. */
  async reset(hostile: readonly object[]): Promise<void> {
    const { store } = this.installation;
    const initial = this.#initialHostileObjects();
    const kept = new Set(initial.map(keyOf));
    store.remove(...store.list(HOSTILE).filter((object) => !kept.has(keyOf(object))));
    store.put(...initial);
    await this.store(hostile);
    this.guarded.length = 0;
    this.contested.length = 0;
    this.#hasNewSuspects = true;
    const isEdited = !isDeepStrictEqual({ ...this.#state, ...model.INITIAL_CHOICES }, this.#state);
    // The hostile tenant may have inherited the first host, and has to be gone before the innocent one returns to it.
    if (this.#state.movingHost !== model.INITIAL_CHOICES.movingHost) await this.publish();
    await this.publish(isEdited ? { choices: model.INITIAL_CHOICES } : {});
  }

  /** The hostile tenant writes objects. With the webhook, only those that it admits are stored. */
  async store(objects: readonly object[], path: 'webhook' | 'direct' = 'direct'): Promise<string[]> {
    const denials: string[] = [];
    for (const object of objects) {
      const isJudged = path === 'webhook' && isReviewed(object);
      const verdict = isJudged ? await this.installation.review(object, 'write', 1) : undefined;
      const outcome = verdict === undefined ? 'stored unreviewed' : verdict.allowed ? 'admitted' : 'denied';
      this.options.tally.add(`hostile objects ${outcome}`);
      if (objects.length < 10) this.trace.push(`  ${outcome}: ${JSON.stringify(object).slice(0, 1_500)}`);
      if (verdict?.allowed === false) denials.push(verdict.message);
      else this.installation.store.put(object);
      this.#hasNewSuspects ||= (object as Manifest).kind !== 'EndpointSlice';
    }
    return denials;
  }

  /** The hostile tenant deletes objects. */
  remove(objects: readonly object[]): void {
    this.trace.push(`  deleted: ${objects.map(keyOf).join(', ').slice(0, 500)}`);
    this.installation.store.remove(...objects);
    this.#hasNewSuspects = true;
  }

  /** Makes an innocent change, writes it with the hostile tenant's, and checks every property until both are published. */
  async publish(change: Change = {}): Promise<void> {
    const { installation, traffic } = this;
    const before = this.#state;
    const start = this.#counters;
    const pods = { ...before.pods, ...(await this.#startPods({ ...change.roll, 'marker/web': 1 })) };
    const drained = change.drains === true ? model.SERVICES.filter((name) => change.roll?.[name]) : [];
    const terminating = Object.fromEntries(drained.map((name) => [name, before.pods[name]]));
    const after = { ...before, ...change.choices, pods, terminating };
    const bound = this.#hasNewSuspects ? CHECK_BOUNDS.contested : CHECK_BOUNDS.quiet;
    const logged = installation.server.log.lines.length;
    this.trace.push(`  publish ${JSON.stringify(change)}`);
    const sites = model.sitesBetween(this.#sites(), model.sitesOf(after, this.#fixtures), after);
    this.#counters = await traffic.during(sites, change.focus ?? [], async () => {
      await this.#write(before, after);
      await this.#markerServed(after, start, bound);
      if (this.#hasNewSuspects && change.choices !== undefined) await this.#choicesServed(after, start);
      return installation.settled();
    });
    this.#state = after;
    this.#hasNewSuspects = false;
    for (const name of model.SERVICES)
      if (after.pods[name] !== before.pods[name]) before.pods[name].forEach((pod) => this.network.retire(pod));
    if (change.needsNoReload === true) this.#checkNoReload(this.#counters.reloads - start.reloads);
    if (change.hasOnlyKnownFaults === true && this.#counters.refusals > start.refusals)
      throw new Violation('publishing', 'an innocent change waited for a check that found a known fault again');
    this.#previousLogLength = logged;
    this.options.tally.add('publications');
    if (this.#counters.quarantined > 0) this.options.tally.add('publications with objects in quarantine');
    await this.#checkAll();
  }

  /** Runs an operator's action under traffic. */
  operate(action: () => Promise<unknown>): Promise<unknown> {
    return this.traffic.during(this.#sites(), [], action);
  }

  /** Changes the operator's settings. The checks that try them do not count against the next change. */
  async configure(settings: Settings, tried: () => Promise<void>): Promise<void> {
    this.trace.push(`  configure ${JSON.stringify(settings)}`);
    this.installation.configure({ ...this.#settings, ...settings });
    await this.operate(async () => {
      await tried();
      this.#counters = await this.installation.settled();
    });
  }

  /** The new server must publish an innocent change within the bound, whatever is in quarantine. */
  async restart(signal: NodeJS.Signals, change: Change = {}): Promise<void> {
    this.trace.push(`  restart after ${signal}`);
    await this.operate(() => this.installation.restart(signal));
    // The first render gets a check of its own.
    this.#counters = { ...this.#counters, checks: 1, refusals: 0, retries: 0, reloads: 0 };
    await this.publish({ roll: { 'shop/web': 1 }, ...change });
  }

  /** Opens connections that stay idle during `action`, which must cause a reload. */
  withIdleClients(action: () => Promise<void>): Promise<void> {
    return this.#idleClients.add(this.#sites(), this.origin, action);
  }

  /** Waits for the idle clients whose connections are still open. */
  async finish(): Promise<void> {
    while (this.#idleClients.size > 0) {
      await delay(100);
      await this.#checkIdleClients();
    }
  }

  close(): void {
    this.options.tally.add('requests', this.traffic.requests);
    this.#idleClients.close();
    this.traffic.close();
    this.installation.close();
    this.network.close();
  }

  #sites(): Site[] {
    return model.sitesOf(this.#state, this.#fixtures);
  }

  #initialHostileObjects(): object[] {
    return [
      service(`${HOSTILE}/app`),
      service(`${HOSTILE}/vault`),
      endpointSlice(`${HOSTILE}/app`, [this.network.unusedAddress(0)]),
      endpointSlice(`${HOSTILE}/vault`, [this.#vault.address]),
      referenceGrant(HOSTILE, 'edge', { kind: 'Gateway', namespace: 'edge' }, { kind: 'Secret' }),
      ...[...model.HOSTILE_LISTENERS, 'tls'].map((name) => tlsSecret(`${HOSTILE}/${name}`, this.keys.hostile)),
    ];
  }

  async #startPods(counts: NonNullable<Change['roll']>): Promise<Partial<State['pods']>> {
    const pods: Record<string, Pod[]> = {};
    for (const [name, count] of Object.entries(counts)) {
      const tls = name === 'shop/api' ? this.keys.upstream : undefined;
      const started: Pod[] = [];
      pods[name] = started;
      while (started.length < count) started.push(await this.network.startPod(name, tls));
    }
    return pods;
  }

  /** Takes the innocent tenants' changes through the webhook. */
  async #write(before: State, after: State): Promise<void> {
    const { store } = this.installation;
    const objects = model.objectsOf(after, this.#fixtures);
    const kept = new Set(objects.map(keyOf));
    for (const object of model.objectsOf(before, this.#fixtures).filter((one) => !kept.has(keyOf(one)))) {
      await this.#admit(object, 'delete');
      store.remove(object);
    }
    for (const object of objects.filter((one) => !store.isCurrent(one))) {
      await this.#admit(object, 'write');
      store.put(object);
    }
    store.flush();
  }

  async #admit(object: object, action: 'write' | 'delete'): Promise<void> {
    if (!isReviewed(object)) return;
    const { allowed, code, message } = await this.installation.review(object, action);
    if (!allowed) throw new Violation('admission', `the ${action} of ${keyOf(object)} got ${code}: ${message}`);
    this.options.tally.add('innocent changes admitted');
  }

  #markerServed({ pods }: State, start: Counters, bound: number): Promise<void> {
    return this.#within(
      bound,
      ({ checks }) => checks - start.checks,
      async () => {
        const { body } = await this.traffic.get({ host: 'marker.test' });
        return body === pods['marker/web'][0]?.name;
      },
    );
  }

  /** An edit that arrives among faulty objects may have to be told from them in the background, so retries count. */
  async #choicesServed(state: State, start: Counters): Promise<void> {
    const sites = model.sitesOf(state, this.#fixtures);
    const isServed = async (): Promise<boolean> =>
      (await Promise.allSettled(sites.map((site) => this.traffic.check(site)))).every(
        ({ status }) => status === 'fulfilled',
      );
    await this.installation.settled();
    if (await isServed()) return;
    this.options.tally.add('innocent edits published after the endpoints');
    await this.#within(
      CHECK_BOUNDS.deferred,
      ({ checks, retries }) => checks + retries - start.checks - start.retries,
      isServed,
    );
  }

  /** Waits for an innocent change, for at most `bound` checks. */
  async #within(bound: number, count: (now: Counters) => number, isServed: () => Promise<boolean>): Promise<void> {
    let countedAt = performance.now();
    await this.installation.until('the publication of an innocent change', async () => {
      const isDone = await isServed();
      // Reading the metrics costs more than a request.
      if (!isDone && performance.now() - countedAt < 1_000) return false;
      countedAt = performance.now();
      const checks = count(await this.installation.counters());
      if (checks <= bound) return isDone;
      throw new Violation('publishing', `an innocent change waited for ${checks} checks, more than ${bound}`);
    });
  }

  #checkNoReload(reloads: number): void {
    const lines = this.installation.server.log.lines.slice(this.#previousLogLength);
    // A hostile object that was corrected earlier returns in the background, and may need a reload.
    if (lines.some(({ msg }) => msg === 'object left quarantine')) return;
    this.options.tally.add('publications that must not reload');
    if (reloads === 0) return;
    const reason = lines.findLast(({ msg }) => msg === 'reloading HAProxy')?.['reason'];
    throw new Violation('reloads', `a change that needs no reload caused one: ${String(reason)}`);
  }

  async #checkAll(): Promise<void> {
    this.traffic.checkGatewayService(this.installation);
    await Promise.all(this.#sites().map((site) => this.traffic.check(site)));
    await this.traffic.checkSeparation(this.#fixtures.internal);
    for (const target of this.guarded) {
      // Another route of the hostile tenant may take the host, but none of them leads to this Pod.
      const { body } = await this.traffic.get(target, 'excluded');
      if (body === this.#vault.name)
        throw new Violation('access', `a client that the stored object excludes got 200 at ${model.urlOf(target)}`);
    }
    for (const target of this.contested) {
      const { body, certificate } = await this.traffic.get(target);
      if (body === this.#vault.name)
        throw new Violation('ownership', `${model.urlOf(target)} reached a namespace that was not given the host`);
      if (target.host === 'www.shop.test' && certificate === fingerprintOf(this.keys.hostile))
        throw new Violation('ownership', `${target.host} got the certificate of a namespace that was not given it`);
    }
    await this.#checkIdleClients();
  }

  async #checkIdleClients(): Promise<void> {
    this.network.reuseAddresses();
    this.options.tally.add('idle clients', await this.#idleClients.check(this.#sites()));
  }
}

function isReviewed(object: object): boolean {
  return REVIEWED.test((object as Manifest).kind) || ('type' in object && object.type === 'kubernetes.io/tls');
}
