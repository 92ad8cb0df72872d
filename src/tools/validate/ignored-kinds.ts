// The templates ignore the objects of other controllers. A test that has only those passes whatever its templates would do.
import { isOwned } from '../../cluster/webhook/owner-references.js';
import type { RenderConfig } from '../../config/render-config.js';
import { Gateways } from '../../input/gateway/gateways.js';
import { IngressClasses, isIngress } from '../../input/ingress-classes.js';
import type { OfflineCluster } from '../../manifests/offline-cluster.js';
import type { Assertions } from './schema.js';

/** For each kind that has a class or a parent, and objects: why the first is ignored, or undefined if any of them is ours. */
export type KindOwnership = ReadonlyMap<string, string | undefined>;

export function ownershipByKind(config: RenderConfig, cluster: OfflineCluster): KindOwnership {
  const classes = new IngressClasses(config);
  const gateways = new Gateways(config, cluster);
  const controller = JSON.stringify(config.extraContext['controller']);
  const result = new Map<string, string | undefined>();
  for (const { alias, apiVersion, kind, ownership } of config.watchedResources.filter(isOwned)) {
    if (ownership.by !== 'class' && ownership.by !== 'parent') continue;
    const problems = cluster.objectsOf(alias).map(({ namespace, name, text = '{}' }) => {
      const object = { apiVersion, kind, namespace, name, text };
      const reason = classes.whyNotServed(object, cluster) ?? gateways.whyNotServed(object)?.reason;
      const owner = isIngress(object)
        ? 'its IngressClass, with the controller'
        : 'its parents, and a class of the controller';
      return reason && `${namespace}/${name} is ignored: ${reason}; add ${owner} ${controller}, to the fixtures`;
    });
    if (problems.length > 0) result.set(kind, problems.includes(undefined) ? undefined : problems[0]);
  }
  return result;
}

/** One message for each kind of which no object is ours, in any of the states of a test. */
export function ignoredKinds(states: readonly KindOwnership[], assertions: Assertions): string[] {
  if (expectsEffect(assertions)) return [];
  return [...unservedKinds(states)].map(
    ([kind, problem]) => `this test serves no ${kind}, so it would prove nothing about one: ${problem}`,
  );
}

/** The kinds of which no state has an object of ours. */
export function unservedKinds(states: readonly KindOwnership[]): KindOwnership {
  const isUnserved = (kind: string): boolean =>
    states.every((state) => !state.has(kind) || state.get(kind) !== undefined);
  return new Map(states.flatMap((state) => [...state]).filter(([kind]) => isUnserved(kind)));
}

/** Such a test is about what an object gets to hear, which can be that it is not served. */
function expectsEffect({ verdict, events, warnings, status, conditions }: Assertions): boolean {
  const expectsText = [events, warnings].some((one) => one?.contains ?? one?.matches ?? one?.equals);
  return verdict === 'denied' || expectsText || status !== undefined || conditions !== undefined;
}
