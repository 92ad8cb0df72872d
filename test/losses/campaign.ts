// Changes Ingresses, routes, listeners, certificates and chart values, and sends real requests before and after each change.
import { isDeepStrictEqual } from 'node:util';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import type { FlatFile } from '../../src/render/protocol/outputs.js';
import type { Engine } from '../../src/tools/offline/engine.js';
import { Random } from '../fuzz/random.js';
import { Tally } from '../isolation/tally.js';
import { type Change, Changes } from './changes.js';
import { changedChoice, type Choice, Installs, randomChoice } from './installs.js';
import { accessFault, claimsIn, planFault, reviewFault, worsePairs } from './oracle.js';
import { type Answer, answersOf } from './requests.js';
import { type Dependencies, openDependencies } from './world.js';

export interface CampaignOptions {
  /** That of the first history. The others count up from it. */
  readonly seed: number;
  readonly histories: number;
  readonly onViolation: (text: string) => void;
}

const LISTED = ['ingresses', 'httproutes', 'gateways', 'listenersets'];
const STEPS = 3;
/** A plan starts two render threads, so only some histories end with one. */
const UPGRADE_EVERY = 10;

/** Each history ends at its first violation. */
export async function runCampaign({ seed, histories, onViolation }: CampaignOptions): Promise<Tally> {
  const dependencies = await openDependencies();
  const installs = new Installs();
  const tally = new Tally();
  try {
    for (let current = seed; current < seed + histories; current++) {
      const history = new History(installs, tally, new Random(current));
      const evidence = await history.run(dependencies, current % UPGRADE_EVERY === 0);
      if (evidence === undefined) continue;
      tally.add('violations');
      onViolation([`violation; replay: npm run losses -- --seed ${current} --histories 1`, ...evidence].join('\n  '));
    }
  } finally {
    await installs.close();
    dependencies.close();
  }
  return tally;
}

class History {
  readonly #choice: Choice;
  #files: readonly FlatFile[] = [];
  #answers: readonly Answer[] = [];

  constructor(
    private readonly installs: Installs,
    private readonly tally: Tally,
    private readonly random: Random,
  ) {
    this.#choice = randomChoice(random);
  }

  /** Returns the evidence of a violation. */
  async run(dependencies: Dependencies, endsWithUpgrade: boolean): Promise<readonly string[] | undefined> {
    const changes = new Changes(this.random, dependencies);
    const engine = await this.installs.engineWith(this.#choice, changes.initial());
    await this.#observe(engine);
    for (let step = 0; step <= STEPS; step++) {
      const objects = this.installs.tenantsOf(engine);
      const isLast = step === STEPS;
      if (isLast && !endsWithUpgrade) break;
      const evidence = isLast ? await this.#upgrade(objects) : await this.#apply(engine, changes, changes.next());
      if (evidence === undefined) continue;
      const listed = objects.filter(({ alias }) => LISTED.includes(alias)).map((one) => `before: ${summaryOf(one)}`);
      return [...evidence, `values: ${JSON.stringify(this.#choice)}`, ...listed];
    }
    return undefined;
  }

  async #apply(engine: Engine, changes: Changes, change: Change): Promise<readonly string[] | undefined> {
    const { host, runtime } = engine;
    const review = await host.withRenders((handles) => engine.preview(change.object, handles));
    // A deletion is never denied.
    if (review.kind !== 'rendered' && change.object.text !== undefined) return void this.tally.add('denials');
    const warnings = review.kind === 'rendered' ? review.warnings : [];
    const quarantined = runtime.coordinator.quarantined;
    await host.request('markTraffic', null);
    await engine.store([change.object]);
    changes.admit(change);
    const { impacts } = await host.request('impactSinceMark', {});
    const worse = await this.#observe(engine);
    this.tally.add(`changes: ${change.kind}`);
    if (worse.length > 0) this.tally.add(`changes with worse requests: ${change.kind}`);
    for (const { text } of claimsIn(warnings)) this.tally.add(`warnings: ${kindOf(text)}`);
    if (warnings.some((text) => text.includes('has no effect on')))
      this.tally.add('warnings: access rule without effect');

    const fault =
      reviewFault(change, worse, warnings, impacts) ??
      accessFault(change, this.#choice.isShared, this.#answers, warnings);
    if (fault === undefined) return undefined;
    return [
      fault,
      `change (${change.kind}): ${summaryOf(change.object)}`,
      ...warnings.map((warning) => `warning: ${warning}`),
      ...impacts.map(({ entryPoint, route, types }) => `impact: ${entryPoint}: ${route}: ${types.join()}`),
      ...quarantined.map((entry) => `quarantined: ${entry.name}: ${entry.reason}`),
    ];
  }

  async #upgrade(objects: readonly ObjectChange[]): Promise<readonly string[] | undefined> {
    const next = changedChoice(this.random, this.#choice);
    const report = await this.installs.plan(this.#choice, next, objects);
    const worse = await this.#observe(await this.installs.engineWith(next, objects));
    this.tally.add(`upgrades: ${report.hold?.state}`);
    const fault = planFault(report, worse);
    if (fault === undefined) return undefined;
    const losses = report.hold?.losses.map(({ object, cause }) => `loss: ${object}: ${cause}`) ?? [];
    const impacts = report.impact.impacts.map(
      ({ entryPoint, route, types }) => `impact: ${entryPoint}: ${route}: ${types.join()}`,
    );
    return [fault, `new values: ${JSON.stringify(next)}`, ...losses, ...impacts];
  }

  /** Returns the requests that have got worse since the last call. */
  async #observe(engine: Engine): Promise<ReturnType<typeof worsePairs>> {
    if (engine.problem !== undefined) throw new Error(engine.problem);
    const files = await engine.host.request('acceptedFiles', null);
    if (isDeepStrictEqual(files, this.#files)) return [];
    const before = this.#answers;
    this.#files = files;
    this.#answers = await answersOf(files);
    this.tally.add('requests', this.#answers.length);
    return worsePairs(before, this.#answers);
  }
}

function kindOf(warning: string): string {
  const kinds = ['takes the host', 'no route', 'ready endpoint', 'over TLS', 'for other hosts'];
  return kinds.find((kind) => warning.includes(kind)) ?? 'failure';
}

/** The object's annotations and spec, without the fields that are the same everywhere. */
function summaryOf({ namespace, name, text }: ObjectChange): string {
  if (text === undefined) return `${namespace}/${name} is deleted`;
  const { metadata, spec } = JSON.parse(text) as { metadata: { annotations?: object }; spec?: object };
  const isConstant = (key: string): boolean => /^(allowedRoutes|port|protocol|.*ClassName)$/.test(key);
  const fields = JSON.stringify({ ...metadata.annotations, ...spec }, (key, value: unknown) =>
    isConstant(key) ? undefined : value,
  );
  return `${namespace}/${name} ${fields.replace(/["{}]/g, '')}`;
}
