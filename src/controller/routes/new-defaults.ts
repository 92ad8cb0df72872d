// Tells the upgrade check which routes the default access rules reach for the first time.
import { type DefaultRules, rowOfKey, ruleKeysOf } from '../annotations/default-rules.js';
import { isExemptSolver } from '../annotations/defaults.js';
import { reportExemptSolver, reportInheritedRules } from '../annotations/new-defaults.js';
import { silenced } from '../common/instance.js';
import { PREFIX } from '../values/prefixes.js';
import { checkRouteAccess } from './access.js';
import type { RouteInstance, RouteParent, RoutePlan } from './types.js';

/** The rules that mean the same on a parent. Others name a Secret of their own namespace, or do not apply to parents. */
const SAME_ON_PARENTS = ['allow-source-range', 'deny-source-range', 'auth-url', 'jwt-provider'];

export function reportDefaultRules(
  instance: RouteInstance,
  parents: RouteParent[],
  plan: RoutePlan,
  defaults: DefaultRules | undefined,
): void {
  if (!defaults || !instance.extraContext.upgradeFrom) return;
  if (plan.isExemptSolver) {
    if (!parents.some(({ access }) => access) && !isExemptSolver(instance)) reportExemptSolver(instance);
    return;
  }
  if (plan.blocked && checkRouteAccess(silenced(instance)).blocked) return;
  const isNew = (key: string): boolean =>
    plan.sites.some(
      ({ hasDefaults, restrictedBy = [] }) =>
        hasDefaults && !restrictedBy.some((parent) => hasRule(instance, parent, key, defaults)),
    );
  reportInheritedRules(instance, ruleKeysOf(defaults).filter(isNew), 'the routes of the shared Gateway');
}

/** @param parent Such as "Gateway infra/internal". */
function hasRule({ resources }: RouteInstance, parent: string, key: string, defaults: DefaultRules): boolean {
  const [kind, namespace = '', name = ''] = parent.split(/[ /]/);
  const { annotations } =
    (kind === 'Gateway' ? resources.gateways : resources.listenersets).find(namespace, name)?.metadata ?? {};
  const rule = rowOfKey(key)?.name ?? '';
  const wordsOf = (value: unknown): string =>
    String(value)
      .match(/[^\s,]+/g)
      ?.sort()
      .join() ?? '';
  const isSame = (one: string): boolean =>
    wordsOf(annotations?.[PREFIX + rowOfKey(one)?.name]) === wordsOf(defaults[one]);
  // A token also has to satisfy the options.
  const keys = rule === 'jwt-provider' ? Object.keys(defaults).filter((one) => one.startsWith(`${PREFIX}jwt-`)) : [key];
  return SAME_ON_PARENTS.includes(rule) && keys.every(isSame);
}
