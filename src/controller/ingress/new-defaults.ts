// Tells the upgrade check which Ingresses get access rules that release 0.7.0 ignored.
import { accessAnnotationKeys } from '../annotations/access.js';
import { defaultRulesOfOtherClass, ruleKeysOf } from '../annotations/default-rules.js';
import { isExemptSolver, withDefaultAnnotations } from '../annotations/defaults.js';
import { reportForeign } from '../annotations/foreign.js';
import type { UnreadRule } from '../annotations/misnamed.js';
import {
  isNewlyRecognized,
  reportExemptSolver,
  reportInheritedRules,
  reportUnreadRules,
} from '../annotations/new-defaults.js';
import { readAnnotations, withOnlyAnnotations } from '../annotations/read.js';
import type { Settings } from '../annotations/table.js';
import { annotationPath, silenced } from '../common/instance.js';
import { attempt } from '../common/problems.js';
import { isAcknowledged } from '../foreign-policies/acknowledged.js';
import { checkIngressPolicies } from '../foreign-policies/check.js';
import { isOwn } from '../values/prefixes.js';
import type { IngressInstance } from './types.js';

export function reportNewRules(instance: IngressInstance, { nginx, canary }: Settings, unread: UnreadRule[]): void {
  if (!instance.extraContext.upgradeFrom || wasClosed(instance, nginx)) return;
  const { annotations } = instance.item.metadata;
  const foreign = accessAnnotationKeys(annotations).filter((key) => isNewlyRecognized(key) && isRefused(instance, key));
  const fields = [...unread.map(({ field }) => field), ...foreign.map(annotationPath)];
  if (fields.length > 0)
    return reportUnreadRules(
      instance,
      fields.map((field) => ({ field, isNew: true })),
    );

  const inherited = nginx || canary ? undefined : defaultRulesOfOtherClass(instance);
  if (!inherited) return;
  if (!isExemptSolver(instance)) return reportInheritedRules(instance, ruleKeysOf(inherited), 'every class');
  const { defaultAnnotations, externalAuth } = instance.extraContext;
  if (!externalAuth?.global?.url && !accessAnnotationKeys(defaultAnnotations).some(isOwn)) reportExemptSolver(instance);
}

function isRefused(instance: IngressInstance, key: string): boolean {
  return !isAcknowledged(key, instance.item.metadata.annotations) && reportForeign(silenced(instance), [key]);
}

function wasClosed(given: IngressInstance, nginx = false): boolean {
  const known = withOnlyAnnotations(silenced(given), (key) => !isNewlyRecognized(key));
  const instance = { ...withDefaultAnnotations(known, nginx), inherited: undefined };
  if (checkIngressPolicies(silenced(given))) return true;
  return attempt([], () => readAnnotations(instance, nginx))?.blocked === true;
}
