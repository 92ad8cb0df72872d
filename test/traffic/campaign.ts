import { isDeepStrictEqual } from 'node:util';
import { OfflineCluster } from '../../src/manifests/offline-cluster.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { ImpactReport } from '../../src/render/protocol/traffic.js';
import { ViewTraffic } from '../../src/tools/explain/reported-traffic.js';
import { routeTable } from '../../src/tools/routes/route-table.js';
import { viewOfEngine } from '../../src/tools/live/view.js';
import { reportedView } from '../tools/live/reported-view.js';
import { Engine } from '../../src/tools/offline/engine.js';
import { internalAt } from '../controller/extra-classes/objects.js';
import { deleted, shippedWith, stored } from '../controller/gateway-support.js';
import { Random } from '../fuzz/random.js';
import { Tally } from '../isolation/tally.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';
import { randomAim } from './aims.js';
import { Changes, type Step } from './changes.js';
import { crossing, INTERNAL_OFFSET } from './classes.js';
import { explain } from './explained.js';
import { type Fixtures, openFixtures } from './fixtures.js';
import { SHARED_GATEWAY } from './objects.js';
import { covers, hasChanged, isAdopted, mislisting, misprediction, preflightFault, type Sample } from './properties.js';
import { observe, PROXY_SETTINGS } from './proxy.js';
import { atSomeAddress, companionsOf, INGRESS, randomRequest, type TestRequest } from './requests.js';
import { SeparateKinds } from './sharing.js';

export interface CampaignOptions {
  /** That of the first history. The others count up from it. */
  readonly seed: number;
  readonly histories: number;
  readonly onViolation: (text: string) => void;
}

interface Violation {
  readonly seed: number;
  readonly property: string;
  readonly evidence: object;
  readonly objects: readonly ObjectChange[];
}

type Finding = Pick<Violation, 'property' | 'evidence'>;

const STEPS = 4;
/** A history sends the same requests at its start and after each step: 250 in all. */
const REQUESTS = 50;
export const GENERATED = ['ingresses', 'gateways', 'httproutes', 'referencegrants'];
const DEFAULT_RULES = { 'nginx.ingress.kubernetes.io/denylist-source-range': '127.0.0.8/29' };
const NO_LIMIT = { limit: 100_000 };

/** What the install of one history has. */
interface Variant {
  readonly hasSharedGateway: boolean;
  readonly hasDefaults: boolean;
  readonly hasInternalClass: boolean;
  /** The shared Gateway is at the address of that class. */
  readonly sharesInternal: boolean;
}

function variantOf(seed: number): Variant {
  return {
    hasSharedGateway: seed % 2 === 0,
    hasDefaults: seed % 4 === 0,
    hasInternalClass: seed % 3 === 0,
    sharesInternal: seed % 6 === 0 && seed % 18 !== 0,
  };
}

function settingsOf({ hasSharedGateway, hasDefaults, hasInternalClass, sharesInternal }: Variant): object {
  const shared = hasSharedGateway ? { sharedGateway: SHARED_GATEWAY.join('/') } : {};
  return {
    ...(!sharesInternal && shared),
    ...(hasDefaults && { defaultAnnotations: DEFAULT_RULES }),
    ...(hasInternalClass && internalAt(INTERNAL_OFFSET + 80, INTERNAL_OFFSET + 443, sharesInternal ? shared : {})),
  };
}

/** Each history ends at its first violation. */
export async function runCampaign({ seed, histories, onViolation }: CampaignOptions): Promise<Tally> {
  const fixtures = await openFixtures();
  const engines = new Map<string, Engine>();
  const engineFor = async (variant: Variant): Promise<Engine> => {
    const settings = settingsOf(variant);
    const key = JSON.stringify(settings);
    if (!engines.has(key)) await engines.getOrInsert(key, engineWith(settings)).start();
    return engines.get(key) as Engine;
  };
  const tally = new Tally();
  try {
    for (let current = seed; current < seed + histories; current++) {
      const variant = variantOf(current);
      const engine = await engineFor(variant);
      const separate = { ...variant, hasSharedGateway: false, hasDefaults: false };
      const reference = variant.hasSharedGateway ? await engineFor(separate) : undefined;
      const finding = await new History(engine, reference, tally, fixtures, current, variant).run();
      const objects = GENERATED.flatMap((alias) => engine.cluster.objectsOf(alias));
      if (finding !== undefined) {
        tally.add('violations');
        onViolation(violationText({ seed: current, ...finding, objects }));
      }
      await engine.store(objects.map(deleted));
      await reference?.store(objects.map(deleted));
    }
  } finally {
    await Promise.all(engines.values().map((engine) => engine.close()));
    fixtures.close();
  }
  return tally;
}

export function engineWith(settings: object): Engine {
  // HAProxy is started on every render, so a check would add nothing.
  const checker = new ScriptedChecker(() => PASSED);
  const config = shippedWith(
    { ...PROXY_SETTINGS, ...settings },
    { admission: { budget: '29s', renderTimeout: '25s' } },
  );
  return new Engine({ config, cluster: new OfflineCluster(), checker });
}

class History {
  readonly #initial: readonly ObjectChange[];
  readonly #steps: readonly Step[];
  readonly #requests: readonly TestRequest[];

  constructor(
    private readonly engine: Engine,
    /** If `engine` has a shared Gateway: one without it, which gets the same objects. */
    private readonly reference: Engine | undefined,
    private readonly tally: Tally,
    fixtures: Fixtures,
    seed: number,
    private readonly variant: Variant,
  ) {
    const { hasSharedGateway, hasInternalClass, sharesInternal } = variant;
    const random = new Random(seed);
    const classes = hasInternalClass ? new Random(~seed) : undefined;
    const changes = new Changes(random, fixtures, hasSharedGateway, classes);
    this.#initial = [...[...fixtures.permanent, ...fixtures.removable].map(stored), ...changes.initial()];
    this.#steps = Array.from({ length: STEPS }, () => changes.next());
    const changed = this.#steps.map(({ change }) => change);
    this.#requests = Array.from({ length: REQUESTS }, () =>
      randomRequest(random, randomAim(random, this.#initial, changed), hasSharedGateway),
    ).map((request) => (classes ? atSomeAddress(classes, request, sharesInternal) : request));
  }

  async run(): Promise<Finding | undefined> {
    await this.#store(this.#initial);
    let before = await this.#sample();
    let finding = this.#crossed(before) ?? mispredicted(before) ?? (await this.#misdirected(before));
    for (const [step, { change, isNeutral }] of this.#steps.entries()) {
      if (finding !== undefined) break;
      const previous = this.engine.cluster.get(change)?.text;
      const { reviewed, report } = await this.#apply(change);
      const after = await this.#sample();
      finding =
        this.#crossed(after) ??
        mispredicted(after) ??
        (await this.#misdirected(after)) ??
        this.#uncovered(before, after, report);
      this.#countMoves(before, after);
      if (isNeutral) this.tally.add('neutral changes');
      if (isNeutral && report.total > 0) finding ??= { property: 'neutral', evidence: { report } };
      if (reviewed !== undefined && !isDeepStrictEqual(reviewed, report))
        finding ??= { property: 'review', evidence: { reviewed, report } };
      finding &&= { ...finding, evidence: { ...finding.evidence, step, change, previous } };
      before = after;
    }
    return finding;
  }

  /** Returns the impact that a review predicts, if it renders the change, and the impact once it is stored. */
  async #apply(change: ObjectChange): Promise<{ reviewed: ImpactReport | undefined; report: ImpactReport }> {
    const { host, runtime } = this.engine;
    const quarantine = (): string => JSON.stringify(runtime.coordinator.quarantined);
    const quarantineBefore = quarantine();
    const reviewed = await host.withRenders(async (handles) => {
      const preview = await this.engine.preview(change, handles);
      return 'render' in preview ? host.request('reviewImpact', { render: preview.render, ...NO_LIMIT }) : undefined;
    });
    await host.request('markTraffic', null);
    await this.#store([change]);
    const report = await host.request('impactSinceMark', NO_LIMIT);
    // A review does not predict what enters or leaves quarantine.
    return { reviewed: quarantine() === quarantineBefore ? reviewed : undefined, report };
  }

  async #store(changes: readonly ObjectChange[]): Promise<void> {
    await Promise.all([this.engine.store(changes), this.reference?.store(changes)]);
    if (this.engine.problem !== undefined) throw new Error(this.engine.problem);
  }

  async #sample(): Promise<Sample[]> {
    const sent = this.#requests.flatMap((request) => [request, ...companionsOf(request)]);
    const observations = await observe(await this.engine.host.request('acceptedFiles', null), sent);
    // No report has the values of a setting, so the command renders the objects then.
    const view = await (this.variant.hasDefaults ? viewOfEngine(this.engine) : reportedView(this.engine));
    const { routes } = await routeTable(view);
    const traffic = new ViewTraffic(view);
    const samples: Sample[] = [];
    for (const request of this.#requests) {
      const [explained] = await explain(view, traffic, request);
      const [observed = {}, ...companions] = observations.splice(0, 1 + companionsOf(request).length);
      const listed = routes.filter((row) => row.match !== undefined && covers(row, request));
      const sample = { request, observed, companions, explained, listed };
      samples.push(sample);
      if (isAdopted(sample)) this.tally.add(`preflights for a method with status ${observed.status}`);
      this.tally.add('requests');
      this.tally.add(`status ${observed.status ?? 'none'}`);
    }
    return samples;
  }

  #crossed(samples: readonly Sample[]): Finding | undefined {
    const ingresses = this.engine.cluster.objectsOf('ingresses');
    const revisions = [...this.#initial, ...this.#steps.map(({ change }) => change)];
    for (const sample of this.variant.hasInternalClass ? samples : []) {
      const wrong = crossing(sample, ingresses, revisions);
      if (wrong !== undefined) return { property: 'classes', evidence: { wrong, ...sample } };
      const { request, observed } = sample;
      if (observed.backend !== undefined) this.tally.add(`${request.isInternal ? 'internal' : 'public'} answers`);
    }
    return undefined;
  }

  async #misdirected(samples: readonly Sample[]): Promise<Finding | undefined> {
    if (this.reference === undefined) return undefined;
    const kinds = await SeparateKinds.of(this.reference);
    for (const sample of samples.filter(({ request }) => request.isShared)) {
      const wrong = await kinds.misdirection(sample);
      if (wrong !== undefined) return { property: 'sharing', evidence: { wrong, ...sample } };
      const { object } = sample.explained?.answer ?? {};
      if (object !== undefined)
        this.tally.add(`shared ports: ${object.kind}${object.name === 'solver' ? ' solver' : ''} answers`);
    }
    return undefined;
  }

  #countMoves(samples: readonly Sample[], later: readonly Sample[]): void {
    for (const [index, { explained: before }] of samples.entries()) {
      const after = later[index]?.explained;
      if (before?.answer === undefined || after?.answer === undefined || before.entryPoint === after.entryPoint)
        continue;
      this.tally.add(`shared ports: moves to ${after.entryPoint.startsWith(INGRESS) ? 'an Ingress' : 'a route'}`);
    }
  }

  #uncovered(samples: readonly Sample[], later: readonly Sample[], { impacts }: ImpactReport): Finding | undefined {
    for (const [index, before] of samples.entries()) {
      const after = later[index];
      // A CORS filter has no impact, and decides what a preflight gets.
      if (after === undefined || before.companions.length > 0 || !hasChanged(before, after)) continue;
      this.tally.add('changed answers');
      if (!impacts.some((impact) => covers(impact, before.request))) {
        const reported = impacts.map(({ entryPoint, route, summary }) => `${entryPoint}: ${route}: ${summary}`);
        return { property: 'coverage', evidence: { before, after, reported } };
      }
    }
    return undefined;
  }
}

function mispredicted(samples: readonly Sample[]): Finding | undefined {
  const preflight = samples.find((one) => preflightFault(one) !== undefined);
  if (preflight) return { property: 'preflight', evidence: { wrong: preflightFault(preflight), ...preflight } };
  const sample = samples.find((one) => misprediction(one) !== undefined);
  if (sample) return { property: 'explain', evidence: { wrong: misprediction(sample), ...sample } };
  const listed = samples.find((one) => mislisting(one) !== undefined);
  return listed && { property: 'routes', evidence: { wrong: mislisting(listed), ...listed } };
}

function violationText({ seed, property, evidence, objects }: Violation): string {
  return [
    `violation of "${property}"; replay: npm run traffic -- --seed ${seed} --histories 1`,
    ...Object.entries(evidence).map(([key, value]) => `  ${key}: ${JSON.stringify(value)}`),
    ...objects.map(({ text }) => `  object: ${text}`),
  ].join('\n');
}
