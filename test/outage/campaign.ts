import { setTimeout as delay } from 'node:timers/promises';
import { Random } from '../fuzz/random.js';
import { firingAlerts, scrape } from './alerts.js';
import { Applications } from './applications.js';
import { missingSigns, statusLines } from './diagnosis.js';
import type { Fault, Incident } from './faults.js';
import { guaranteesOf, HEALTHY } from './guarantees.js';
import { type Install, readLease } from './install.js';
import { Oracle } from './oracle.js';
import { Outage } from './outage.js';
import { LIMITS, TIMERS } from './times.js';
import { Traffic } from './traffic.js';

type Findings = readonly string[];

const POD_CHANGE_MS = 1_000;
const MAX_STAGGER_SECONDS = 20;
/** An outage lasts this much longer than the limits that it tests. */
const OVERTIME_SECONDS = 10;
/** For processes to start, which shorter timers do not speed up. */
const START_MS = 60_000;

/** Puts one install through a series of incidents. */
export class Campaign {
  readonly #traffic: readonly Traffic[];

  private constructor(
    private readonly install: Install,
    private readonly applications: Applications,
  ) {
    this.#traffic = install.proxies.map(
      (proxy) => new Traffic(proxy, new Oracle(applications.endpoints, install.times)),
    );
  }

  static async start(install: Install): Promise<Campaign> {
    const applications = new Applications(install.client);
    await applications.create();
    const campaign = new Campaign(install, applications);
    await campaign.#awaitHealth();
    // The routes were still being created.
    campaign.takeViolations();
    return campaign;
  }

  get requests(): number {
    return this.#traffic.reduce((sum, { requests }) => sum + requests, 0);
  }

  takeViolations(): Findings {
    return this.#traffic.flatMap((traffic) => traffic.takeViolations());
  }

  /** Returns what went wrong. Throws if the install does not recover. */
  async run(incident: Incident, seed: number): Promise<Findings> {
    const { install } = this;
    const random = new Random(seed);
    const lease = await readLease(install);
    const leader = install.servers.find(({ name }) => lease.holderIdentity?.startsWith(name));
    if (leader === undefined) throw new Error('no server holds the Lease');
    const outage = new Outage(install, incident, leader);
    const stagger = random.int(MAX_STAGGER_SECONDS);
    for (const traffic of this.#traffic) {
      traffic.guarantees = guaranteesOf(traffic.proxy, outage, stagger * (incident.length - 1));
    }
    const ended = new AbortController();
    const [findings] = await Promise.all([
      this.#causeAndRepair(outage, stagger, lease.leaseTransitions ?? 0).finally(() => ended.abort()),
      outage.hasControlPlane && this.#changePods(random, ended.signal),
    ]);
    await this.#awaitHealth();
    return [...findings, ...this.takeViolations()];
  }

  async #causeAndRepair(outage: Outage, staggerSeconds: number, transitions: number): Promise<Findings> {
    const { times } = this.install;
    const healthy = await scrape(this.install);
    // Refusing writes, and allowing them again, needs the control plane.
    const faults = outage.incident.toSorted((a, b) => Number(isOfControlPlane(a)) - Number(isOfControlPlane(b)));
    for (const [at, fault] of faults.entries()) {
      if (at > 0) await delay(times.ms(staggerSeconds));
      await outage.begin(fault);
    }
    const [unserved, unnamed] = await Promise.all([
      outage.hasControlPlane ? this.#release() : [],
      poll(() => missingSigns(outage, healthy), times.limitMs(LIMITS.diagnosis), 2_000),
      delay(this.#durationMs),
    ]);
    const flaps = outage.hasControlPlane ? await this.#leaseFlaps(outage, transitions) : [];
    for (const fault of faults.toReversed()) await outage.repair(fault);
    return [...unserved, ...unnamed, ...flaps];
  }

  /** Long enough to see a needless fallback to cluster IPs, and an address that stays for too long. */
  get #durationMs(): number {
    const { times } = this.install;
    const limits = this.#traffic.map(({ guarantees }) => times.limitMs(guarantees.withdrawalSeconds));
    return Math.max(times.ms(TIMERS.confirmTimeout), ...limits.filter(Number.isFinite)) + times.ms(OVERTIME_SECONDS);
  }

  async #changePods(random: Random, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.applications.replacePod(random);
      await delay(POD_CHANGE_MS);
    }
  }

  /** Changes an Ingress, and waits for the proxies that must serve it. */
  async #release(): Promise<Findings> {
    const release = await this.applications.release();
    const obliged = this.#traffic.filter(({ guarantees }) => Number.isFinite(guarantees.changeSeconds));
    const waits = obliged.map((traffic) =>
      poll(() => lagOf(traffic, release), this.install.times.limitMs(traffic.guarantees.changeSeconds), 100),
    );
    return (await Promise.all(waits)).flat();
  }

  /** Each failure of a server may cost one term. Slowness, and failures elsewhere, cost none. */
  async #leaseFlaps({ incident }: Outage, before: number): Promise<Findings> {
    const causes = incident.filter(({ target, mode }) => mode !== 'slow' && /^(leader|standby|all)/.test(target));
    const terms = ((await readLease(this.install)).leaseTransitions ?? 0) - before;
    return terms > causes.length ? [`the Lease had ${terms} new terms`] : [];
  }

  async #awaitHealth(): Promise<void> {
    const release = await this.applications.release();
    const findings = await poll(
      () => this.#whyUnhealthy(release),
      this.install.times.ms(LIMITS.recovery) + START_MS,
      500,
    );
    if (findings.length > 0) {
      const servers = this.install.servers.map(({ name, server }) => `the main thread of ${name} ${server.condition}`);
      throw new Error(`the install is not healthy: ${[...findings, ...servers].join(' | ')}`);
    }
    for (const traffic of this.#traffic) traffic.guarantees = HEALTHY;
  }

  /** The cheap questions come first. */
  async #whyUnhealthy(release: number): Promise<Findings> {
    const behind = this.#traffic.flatMap((traffic) =>
      traffic.usesPods ? lagOf(traffic, release) : `${traffic.proxy.name} does not send every route to its Pods`,
    );
    if (behind.length > 0) return behind;
    const metrics = await scrape(this.install);
    const alerts = await firingAlerts(this.install, metrics, metrics);
    return alerts.length > 0 ? alerts : statusLines(this.install);
  }
}

function isOfControlPlane({ target }: Fault): boolean {
  return target === 'apiserver' || target === 'etcd';
}

function lagOf({ proxy, oracle }: Traffic, release: number): Findings {
  return oracle.release >= release ? [] : [`${proxy.name} does not serve a changed Ingress in time`];
}

/** Repeats the check until it finds nothing. Returns the findings of the first check that starts after the limit. */
async function poll(check: () => Findings | Promise<Findings>, limitMs: number, pauseMs: number): Promise<Findings> {
  for (const deadline = performance.now() + limitMs; ; await delay(pauseMs)) {
    const isLast = performance.now() > deadline;
    const findings = await check();
    if (findings.length === 0 || isLast) return findings;
  }
}
