// Runs histories in lock step in one installation, so that they share its start, checks and reloads.
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { rotated } from '../../../src/dataplane/stream/credentials.js';
import { ownerObjects } from '../../controller/limits/owner-objects.js';
import { createSecureContext, type SecureContext } from 'node:tls';
import { gatewayClass } from '../../controller/gateway-objects.js';
import { canTestHttp3 } from '../../http3/client.js';
import { compatibleClassNamed, ingressClass } from '../../support/objects.js';
import { longList } from '../customers.js';
import { send } from '../client.js';
import { Installation, type InstallationOptions } from '../installation.js';
import { Network, PORTS } from '../network.js';
import { endpointSlice, keyOf, service, SHARED_GATEWAY_SETTING, site } from '../objects.js';
import type { Tally } from '../tally.js';
import type { Coverage } from './coverage.js';
import { ACCEPT_LOSS_ANNOTATION } from '../../../src/config/annotations.js';
import { makeSiteCertificates, type SiteCertificates } from './certificates.js';
import type { AccessKeys, Identity } from './keys.js';
import { REVIEWED_STEPS } from './history.js';
import { PROTECTION } from './protection.js';
import { OUTER_PROXIES } from './proxy-chains.js';
import {
  COMPATIBLE_CLASS,
  gatewayOf,
  earlierUsersOf,
  grantsOf,
  sharedGatewayObjects,
  withoutDelegation,
} from './manifests.js';
import { Pods } from './pods.js';
import type { Settings } from './settings.js';
import { GRACE_MS, Timeline } from './timeline.js';
import { PROVIDERS, SILENT, startProvider } from './tokens.js';
import { type Finding, Trial } from './trial.js';

/** The pause between the waves of requests that are sent until the reload has ended. */
const WAVE_MS = 1_500;
/** The expiry falls among the changes of the first round. */
const CERTIFICATE_LIFETIME_MS = 15_000;

const UNCHECKED = { 'enable-global-auth': 'false' };

export interface BatchOptions extends InstallationOptions {
  readonly rounds: number;
  readonly keys: AccessKeys;
  readonly tally: Tally;
  readonly coverage: Coverage;
  /** Only the violations that match count. */
  readonly only?: RegExp;
}

export class Batch {
  readonly installation: Installation;
  readonly #timeline = new Timeline();
  readonly #pods: Pods;
  readonly #trials: Trial[];
  readonly #secureContexts = new Map<string, SecureContext>();
  #objects: object[] = [];
  #settings = {};
  #authUrl = '';

  private constructor(
    private readonly network: Network,
    private readonly provider: Server,
    private readonly certificates: SiteCertificates,
    seeds: readonly number[],
    private readonly options: BatchOptions,
  ) {
    // Long enough for the writes of a round to be published while a reload is pending.
    const reloadIntervalSeconds = 3 + Math.round(seeds.length / 20);
    this.installation = new Installation(options, network, reloadIntervalSeconds);
    this.#pods = new Pods(network, options.keys.pod);
    const secureContextOf = this.#secureContextOf.bind(this);
    const reloads = this.installation.reloads.bind(this.installation);
    const around = {
      ...options,
      network,
      certificates,
      pods: this.#pods,
      timeline: this.#timeline,
      secureContextOf,
      reloads,
      authUrl: () => this.#authUrl,
      review: this.installation.review.bind(this.installation),
    };
    this.#trials = seeds.map((seed) => new Trial(seed, around));
  }

  /** The seeds must have the same settings. */
  static async open(seeds: readonly number[], options: BatchOptions): Promise<Batch> {
    const certificates = await makeSiteCertificates(seeds, CERTIFICATE_LIFETIME_MS);
    return new Batch(await Network.open(), await startProvider(options.keys.signers), certificates, seeds, options);
  }

  get findings(): Finding[] {
    return this.#trials.flatMap(({ findings }) => [...findings.values()]);
  }

  async run(): Promise<void> {
    await this.#start();
    for (let round = 0; round < this.options.rounds; round++) {
      await this.#publishNext({ forcesReload: true });
      await this.#publishNext();
      await this.#publishNext();
      await this.#probeUntilApplied();
      await this.#all((trial) => trial.probeAll());
    }
    await this.#publishNext();
    await this.#probeUntilApplied();
    await delay(GRACE_MS + 50);
    await this.#all((trial) => trial.probeChanges(0));
    await this.#checkCertificates();
    await this.#checkProtection();
  }

  close(): void {
    for (const trial of this.#trials) trial.close();
    this.installation.close();
    this.#pods.close();
    this.provider.close().closeAllConnections();
    this.network.close();
  }

  /** The setting closes the open routes, so it comes last. Each change is stored whatever its verdict. */
  async #checkProtection(): Promise<void> {
    const { installation } = this;
    const settings = { ...this.#settings, requiredProtection: PROTECTION };
    const heldDigest = async (): Promise<string | undefined> =>
      /^rendergate_config_held\{.*digest="([^"]+)"/m.exec((await installation.server.get('/metrics')).text)?.[1];
    const isServed = (): boolean => installation.published('haproxy.cfg').includes('requiredProtection');
    installation.configure(settings);
    await installation.until('the trial of the setting', async () => isServed() || (await heldDigest()) !== undefined);
    if (!isServed()) installation.configure(settings, {}, { [ACCEPT_LOSS_ANNOTATION]: await heldDigest() });
    await installation.until('the setting', isServed);
    await installation.settled();
    await this.#all((trial) => trial.probeAsStranger());
    for (let step = 0; step < REVIEWED_STEPS; step++) {
      await this.#all((trial) => trial.reviewNextStep());
      await this.#publishNext();
      await this.installation.settled();
      this.#markApplied();
      await this.#all((trial) => trial.probeAsStranger());
    }
  }

  async #checkCertificates(): Promise<void> {
    await delay(Math.max(0, this.certificates.expiresAt - Date.now()));
    for (const trial of this.#trials) {
      await this.installation.until(`the certificate of history ${trial.seed} after the expiry`, () =>
        trial.hasFinalCertificate(),
      );
    }
  }

  async #start(): Promise<void> {
    const { installation, network } = this;
    const settings = this.#trials[0]?.state.settings as Settings;
    const { hasOwnership, hasGlobalAuth, hasTrustedProxy, hasHttp3, hasZones, hasOffloadedPort } = settings;
    const { ownsLimits, hasSharedGateway, defaultDenyList, others } = settings;
    this.#authUrl = await this.#startAuthService();
    const grants = Object.fromEntries(this.#trials.flatMap(({ state }) => grantsOf(state)));
    const origin = `http://127.0.0.1:${(this.provider.address() as AddressInfo).port}`;
    const providers = Object.entries(PROVIDERS).map(
      ([name, one]) => [name, { ...one, jwksUri: `${origin}/${name}` }] as const,
    );
    this.#settings = {
      ...others,
      ...(hasOwnership && { hostOwnership: { mode: 'first', grants } }),
      ...(hasGlobalAuth && { externalAuth: { global: { url: this.#authUrl, timeout: '30s' } } }),
      ...(hasTrustedProxy && { trustedProxies: [network.frontProxy, ...OUTER_PROXIES] }),
      ...(hasHttp3 && canTestHttp3() && { http3: { enabled: true } }),
      ...(hasZones && { zoneAwareRouting: true }),
      ...(hasOffloadedPort && { bind: { offloaded: [`${network.proxy}:8480`] } }),
      ...(ownsLimits && { sharedLimits: { port: 8446, timeoutMs: 500 } }),
      ...(hasSharedGateway && SHARED_GATEWAY_SETTING),
      ...(defaultDenyList !== undefined && { defaultAnnotations: { [defaultDenyList]: longList(network.outcast) } }),
      jwtProviders: Object.fromEntries(providers),
      configBackend: true,
      global: { maxconn: 500 + 50 * this.#trials.length },
    };
    installation.configure(this.#settings);
    installation.store.put(ingressClass, compatibleClassNamed(COMPATIBLE_CLASS), gatewayClass, service('marker/web'));
    if (ownsLimits) installation.store.put(...ownerObjects([network.proxy], await rotated(undefined)));
    if (hasSharedGateway) installation.store.put(...sharedGatewayObjects(this.options.keys));
    await this.#write(true);
    const earlier = hasOwnership ? [] : this.#trials.flatMap(({ state }) => earlierUsersOf(state));
    // A delegate is not adopted, so the delegations come after the start.
    installation.store.put(...earlier, ...(hasOwnership ? [] : this.#objects.map(withoutDelegation)));
    await installation.start();
    installation.store.remove(...earlier);
    await this.#served(await this.#write(false));
    // The start does not wait for a provider.
    await installation.until("the providers' keys", () =>
      providers.every(
        ([name]) => name === SILENT || installation.published('haproxy.cfg').includes(`JWT provider ${name}: 1`),
      ),
    );
    await installation.settled();
    this.#markApplied();
    await this.#all((trial) => trial.probeAll());
  }

  /** Returns its URL. */
  async #startAuthService(): Promise<string> {
    const ignore = (): void => undefined;
    const observer = { name: 'global/auth', isAuthService: true, onRequest: ignore, onOtherData: ignore };
    return `http://${await this.#pods.start(observer.name, () => observer)}:${PORTS.pod}/check`;
  }

  /** Stores the next step of every history, and waits until the endpoints that were written after it are served. */
  async #publishNext({ forcesReload = false } = {}): Promise<void> {
    const { installation, options } = this;
    this.#timeline.stored++;
    await this.#served(await this.#write(forcesReload));
    options.tally.add('publications');
    if ((await installation.counters()).isReloadPending) options.tally.add('publications while a reload was pending');
  }

  #served(marker: string): Promise<void> {
    const { installation, network } = this;
    const call = { address: network.proxy, port: PORTS.http, host: 'marker.test', from: network.allowedClient };
    return installation.until('the publication of a step', async () => (await send(call)).body === marker);
  }

  /** Returns the name of the marker's new Pod. With `forcesReload`, a history reloads as often alone as in a batch. */
  async #write(forcesReload: boolean): Promise<string> {
    const { store } = this.installation;
    const objects: object[] = [];
    for (const trial of this.#trials) objects.push(...(await trial.manifests()));
    const kept = new Set(objects.map(keyOf));
    store.put(...objects);
    store.remove(...this.#objects.filter((object) => !kept.has(keyOf(object))));
    this.#objects = objects;
    const annotations = { 'timeout-server': `${60 + this.#timeline.stored}s` };
    if (forcesReload) store.put(site('marker/reload', 'reload.test', 'web', annotations));
    const marker = await this.network.startPod('marker/web');
    store.put(site('marker/web', 'marker.test', 'web', UNCHECKED), endpointSlice('marker/web', [marker.address]));
    store.flush();
    return marker.name;
  }

  async #probeUntilApplied(): Promise<void> {
    const applied = this.installation.settled().then(() => this.#markApplied());
    const isApplied = applied.then(() => true);
    // A failure is thrown below, after the wave.
    isApplied.catch(() => undefined);
    let wave = 0;
    do await this.#all((trial) => trial.probeChanges(wave));
    while (!(await Promise.race([isApplied, delay(WAVE_MS * ++wave, false)])));
  }

  #markApplied(): void {
    this.#timeline.markApplied();
    const ports = this.installation.allGatewayPorts();
    for (const trial of this.#trials) trial.ports = ports.get(gatewayOf(trial.state)) ?? new Map();
  }

  async #all(action: (trial: Trial) => Promise<void>): Promise<void> {
    await Promise.all(this.#trials.map(action));
  }

  #secureContextOf(identity: Identity | undefined): SecureContext {
    const pair = identity && this.options.keys.cas[identity.ca][identity.name];
    // Without `ca`, each context would load the system's.
    const context = this.#secureContexts.get(pair?.cert ?? '') ?? createSecureContext({ ...pair, ca: [] });
    this.#secureContexts.set(pair?.cert ?? '', context);
    return context;
  }
}
