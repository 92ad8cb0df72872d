// Compares the trees of a cluster that rendergate does not serve. Nothing is reviewed, and HAProxy checks nothing.
import { isDeepStrictEqual } from 'node:util';
import { withoutWork } from '../../admission/verdict.js';
import type { Checker } from '../../check/checker.js';
import type { RenderConfig } from '../../config/render-config.js';
import { valueAt } from '../../config/schema/schema-issues.js';
import { Gateways } from '../../input/gateway/gateways.js';
import { mappingsAt, parentsOf, specOf } from '../../input/gateway/references.js';
import { isDefaultClass } from '../../cluster/webhook/default-class.js';
import { classNameOf, IngressClasses } from '../../input/ingress-classes.js';
import { examples, titleOf } from '../../input/summary.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import { OfflineCluster, removal } from '../../manifests/offline-cluster.js';
import { refKey } from '../../render/protocol/keys.js';
import { type ObjectChange, refOf } from '../../render/protocol/objects.js';
import type { Impact } from '../../render/protocol/traffic.js';
import { UsageError } from '../../util/usage-error.js';
import type { Engine } from '../offline/engine.js';
import { ALL_IMPACTS } from '../offline/impact.js';
import { withEngine } from '../offline/with-engine.js';
import { type ReviewJson, toJson } from '../review/output.js';
import { assumeObjects, standIn } from './assumed-objects.js';
import type { TreeChange, TreeChanges } from './changes.js';
import { DEFAULT_CERTIFICATE, portable, PORTABLE_CLASS } from './portable.js';
import type { Comparison } from './report.js';
import { restrictionsOf } from './restrictions.js';
import { parseStored, type Stored } from './stored.js';

const NO_CHECK: Checker = {
  identity: 'none',
  check: () => Promise.resolve({ kind: 'passed', warnings: [], durationMs: 0 }),
};
const NO_RELOAD = { action: 'none', reason: 'rendergate does not serve these classes.', commands: [] } as const;
/** Failures that every controller has. Any other may be a limit of rendergate. */
const COMMON_FAILURE =
  /\bService \S+ (not found|is missing|is not permitted|has no)|\bSecret \S+ .*missing|ReferenceGrant/;

export async function compareForOtherController(
  changes: TreeChanges,
  existing: OfflineCluster,
  config: RenderConfig,
  isStrict: boolean,
): Promise<Comparison> {
  const trees = applyAll(changes, existing);
  const old = await portableTree(trees[0]);
  const next = await portableTree(trees[1]);
  const reduced = [...old, ...next];
  const assumed = await assumeObjects(isStrict ? [] : reduced, config);
  const manifests = reduced.filter(({ kind }) => /Route$|^ListenerSet$/.test(kind)).map(manifestOf);
  const gateway = missingGateways(manifests, reduced, config);
  const cluster = new OfflineCluster();
  const gateways = new Gateways(config, cluster, { gateway, gatewayClass: [PORTABLE_CLASS] }).assumed(manifests);
  cluster.apply([...new IngressClasses(config, [PORTABLE_CLASS]).assumed(), ...gateways, ...assumed.objects]);

  const classes = [ingressClasses(trees[0]), ingressClasses(trees[1])] as const;
  const ingressClassNames = new Set(classes.flatMap((byIngress) => [...byIngress.values()]));
  const restrictions = { before: restrictionsOf(trees[0], false), after: restrictionsOf(trees[1], false) };
  const impacts: Impact[] = [];
  const served = new Set<string>();
  const stillServed = new Set<string>();
  const problems = new Map<string, string>();
  const compare = async (engine: Engine): Promise<void> => {
    const load = loader(engine, served, problems);
    // Each IngressClass is a proxy of its own. The round without a class is for Gateway API.
    for (const name of [undefined, ...ingressClassNames]) {
      const part = (objects: readonly Stored[], side: 0 | 1): readonly Stored[] =>
        objects.filter((one) => (/^Ingress$|Route$/.test(one.kind) ? classes[side].get(refKey(one)) === name : true));
      await load(part(old, 0));
      await engine.host.request('markTraffic', null);
      for (const title of await load(part(next, 1))) stillServed.add(title);
      const report = await engine.host.request('impactSinceMark', { limit: ALL_IMPACTS, restrictions });
      for (const impact of report.impacts) {
        const entryPoint = name === undefined ? withListenerName(impact.entryPoint, gateways) : `IngressClass ${name}`;
        impacts.push(withoutOwnLimits({ ...impact, entryPoint }, problems));
      }
    }
  };
  if (!isDeepStrictEqual(...trees))
    await withEngine({ config, cluster, checker: NO_CHECK, muted: ['object quarantined'] }, compare);

  const gatewayClassNames = trees.flat().flatMap(({ value }) => valueAt(value, ['spec', 'gatewayClassName']) ?? []);
  const used = new Set([...ingressClassNames, ...gatewayClassNames.filter((name) => typeof name === 'string')]);
  const note =
    "no class belongs to rendergate, so this shows Kubernetes routing semantics and ingress-nginx's annotations" +
    (used.size === 0 ? '' : `, for the classes that the input names: ${examples([...used])}`);
  const titles = [...gateway.map((key) => `Gateway ${key}`), ...assumed.titles];
  const named = titles.filter((title) => !title.endsWith(`/${DEFAULT_CERTIFICATE}`));
  const results = new Map(changes.reviewed.map((change) => [change, resultOf(change)]));
  return {
    results,
    reload: NO_RELOAD,
    impacts,
    isDeclared: true,
    served,
    stillServed,
    problems,
    assumed: named,
    errors: [],
    notes: [note],
  };
}

/** Returns the objects before and after the changes that the API server would accept. */
function applyAll(
  { reviewed, unreviewed }: TreeChanges,
  cluster: OfflineCluster,
): [readonly Stored[], readonly Stored[]] {
  const before = parseStored(cluster.objects());
  cluster.apply([...unreviewed, ...reviewed.flatMap(({ object, writes }) => (object.rejection ? [] : writes))]);
  return [before, parseStored(cluster.objects())];
}

function resultOf({ object }: TreeChange): ReviewJson {
  return toJson(object, withoutWork(object.rejection ?? { kind: 'allowed', reason: 'not-watched' }));
}

/** Only the existence of a Secret counts. */
async function portableTree(objects: readonly Stored[]): Promise<readonly Stored[]> {
  const content = objects.some(({ kind }) => kind === 'Secret') ? await standIn([]) : {};
  return objects
    .flatMap(portable)
    .map((one) => (one.kind === 'Secret' ? { ...one, value: { ...one.value, data: content['data'] } } : one));
}

function manifestOf({ kind, namespace, name, value }: Stored): ManifestObject {
  return {
    apiVersion: String(value['apiVersion']),
    kind,
    namespace,
    name,
    text: JSON.stringify(value),
    line: undefined,
  };
}

function missingGateways(routes: readonly ManifestObject[], all: readonly Stored[], config: RenderConfig): string[] {
  const existing = new Set(all.map(titleOf));
  const parents = routes.flatMap((route) => parentsOf(route, config)).filter(({ owner }) => owner.kind === 'Gateway');
  return [...new Set(parents.map(({ key }) => key))].filter((key) => !existing.has(`Gateway ${key}`));
}

/** The class of each Ingress, by `refKey`. */
function ingressClasses(objects: readonly Stored[]): ReadonlyMap<string, string> {
  const byDefault = objects.find(({ value }) => isDefaultClass(value));
  const ingresses = objects.filter(({ kind }) => kind === 'Ingress');
  return new Map(ingresses.map((one) => [refKey(one), classNameOf(manifestOf(one)) ?? byDefault?.name ?? '(default)']));
}

/**
 * Returns a function that replaces the objects of its last call, and records which are served and which have problems.
 * It returns the titles of those that are served now.
 */
function loader(
  engine: Engine,
  served: Set<string>,
  problems: Map<string, string>,
): (objects: readonly Stored[]) => Promise<readonly string[]> {
  let loaded: readonly ObjectChange[] = [];
  return async (objects) => {
    const wanted = objects.map((one) => ({ ...refOf(one), text: JSON.stringify(one.value) }));
    const keys = new Set(wanted.map(refKey));
    const gone = loaded.filter((one) => !keys.has(refKey(one))).map(removal);
    const changes = [...gone, ...wanted.filter((one) => engine.cluster.get(one)?.text !== one.text)];
    loaded = wanted;
    if (changes.length > 0) await engine.store(changes);
    if (engine.problem !== undefined) throw new UsageError(`the manifests cannot be compared: ${engine.problem}`);
    const declared = await engine.host.request('declaredObjects', null);
    for (const { object, fault } of declared)
      if (fault === undefined) served.add(titleOf(object));
      else problems.set(titleOf(object), fault);
    const titles = new Map(objects.map((one) => [refKey(one), titleOf(one)]));
    const unserved = engine.events.splice(0).filter((event) => !served.has(titles.get(refKey(event)) ?? ''));
    for (const event of unserved)
      problems.set(titles.get(refKey(event)) ?? '', event.message.replace(/^\S+\/\S+: /, ''));
    for (const entry of engine.runtime.coordinator.quarantined)
      problems.set(titles.get(refKey(entry)) ?? '', entry.reason);
    return declared.flatMap(({ object, fault }) => (fault === undefined ? titleOf(object) : []));
  };
}

/** The ports of an assumed Gateway are made up, but its listeners have the names that the routes give. */
function withListenerName(entryPoint: string, assumed: readonly ObjectChange[]): string {
  const [, key, port] = /^Gateway (\S+) port (\d+)$/.exec(entryPoint) ?? [];
  const gateway = assumed.find(({ namespace, name }) => `${namespace}/${name}` === key);
  if (gateway === undefined) return entryPoint;
  const listeners = mappingsAt(specOf(gateway), 'listeners');
  const name = listeners.find((listener) => listener['port'] === Number(port))?.['name'];
  return listeners.length === 1 ? `Gateway ${key}` : `Gateway ${key} listener ${String(name)}`;
}

function withoutOwnLimits(impact: Impact, problems: Map<string, string>): Impact {
  const limited = [impact.after, impact.before].find((one) => one?.failure && !COMMON_FAILURE.test(one.failure.cause));
  if (limited?.failure === undefined || impact.after === undefined) return impact;
  problems.set(titleOf(limited.object), limited.failure.cause);
  const isSpurious = (type: string): boolean => type === (limited === impact.after ? 'failing' : 'repaired');
  const types = impact.types.filter((type) => !isSpurious(type));
  const summary =
    limited === impact.after ? 'its answer is unknown' : `${impact.summary}; its former answer is unknown`;
  return { ...impact, types: types.length > 0 ? types : ['backend'], summary };
}
