import { extraClassNames, inClass } from '../common/extra-classes.js';
import { type Instance, objectKey } from '../common/instance.js';
import type { IngressPlan, PathRule } from './types.js';

/** The key of a route's claim and of its line in paths.map. */
export function routeKey(host: string, { exact, path }: Pick<PathRule, 'exact' | 'path'>): string {
  return `${exact ? '=' : ''}${host}${path}`;
}

/** Whether the route matches every path that starts with its own, as /admin matches /admin.php. */
export function isStringPrefix({ exact, path }: Pick<PathRule, 'exact' | 'path'>): boolean {
  return !exact && !path.endsWith('/');
}

/** The plan that this Ingress published, or undefined if it belongs to another controller. */
export function ingressPlanOf(instance: Pick<Instance, 'renderSubject' | 'shared'>): IngressPlan | undefined {
  return instance.shared.select('routing', 'plan', objectKey(instance));
}

/** The instance of an Ingress, with the settings and the cells of its class. */
export function inOwnClass<T extends Pick<Instance, 'renderSubject' | 'shared' | 'extraContext'>>(instance: T): T {
  const { renderSubject, shared, extraContext } = instance;
  if (renderSubject.alias !== 'ingresses' || extraClassNames(extraContext).length === 0) return instance;
  const plan = ingressPlanOf(instance) ?? shared.select('routing', 'canary-plan', objectKey(instance));
  return inClass(instance, plan?.extraClass);
}

/** The same for a component whose text goes into a file of that class. */
export function inOwnFile<T extends Pick<Instance, 'renderSubject' | 'shared' | 'extraContext'>>(given: T): T {
  const instance = inOwnClass(given);
  given.shared.partition(instance.extraContext.extraClass);
  return instance;
}

/** The cell that lists the ranks of the Ingresses with rules for a host. */
export function hostCell(host: string): `ingresses of ${string}` {
  return `ingresses of ${host}`;
}

export function backendNameAt({ backends }: Pick<IngressPlan, 'backends'>, index: number): string {
  return backends[index]?.name ?? 'no-route';
}

/** The index of `spec.defaultBackend`. Unlike `fallback`, it is null for an implicit default backend. */
export function defaultServiceOf({ fallback, implicitFallback }: IngressPlan): number | null {
  return implicitFallback ? null : fallback;
}
