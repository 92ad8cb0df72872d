// Tells the upgrade check which Ingresses get access rules that release 0.7.0 ignored.
import { accessAnnotationKeys } from '../annotations/access.js';
import { defaultRulesOfOtherClass, ruleKeysOf } from '../annotations/default-rules.js';
import { isExemptSolver, withDefaultAnnotations } from '../annotations/defaults.js';
import { reportExemptSolver, reportInheritedRules } from '../annotations/new-defaults.js';
import { readAnnotations } from '../annotations/read.js';
import type { Settings } from '../annotations/table.js';
import { silenced } from '../common/instance.js';
import { attempt } from '../common/problems.js';
import { checkIngressPolicies } from '../foreign-policies/check.js';
import { isOwn } from '../values/prefixes.js';
import type { IngressInstance } from './types.js';

export function reportNewRules(instance: IngressInstance, { nginx = false, canary }: Settings): void {
  if (!('upgradeFrom' in instance.extraContext) || wasClosed(instance, nginx)) return;
  const inherited = nginx || canary ? undefined : defaultRulesOfOtherClass(instance);
  if (!inherited) return;
  if (!isExemptSolver(instance)) return reportInheritedRules(instance, ruleKeysOf(inherited), 'every class');
  const { defaultAnnotations, externalAuth } = instance.extraContext;
  if (!externalAuth?.global?.url && !accessAnnotationKeys(defaultAnnotations).some(isOwn)) reportExemptSolver(instance);
}

function wasClosed(given: IngressInstance, nginx: boolean): boolean {
  const instance = { ...withDefaultAnnotations(silenced(given), nginx), inherited: undefined };
  return checkIngressPolicies(silenced(given)) || attempt([], () => readAnnotations(instance, nginx))?.blocked === true;
}
