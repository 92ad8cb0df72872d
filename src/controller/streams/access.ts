// HAProxy sees no requests, so of the access rules only source ranges can be enforced.
import { reportUnreadRules } from '../annotations/new-defaults.js';
import { readAnnotations, withOnlyAnnotations } from '../annotations/read.js';
import { annotationField, ownRow, rowOf, type Settings } from '../annotations/table.js';
import { annotationPath, type Instance, rejectAccessRule } from '../common/instance.js';
import { publishNetworks } from '../common/network-lists.js';
import type { RouteProblem } from '../common/problems.js';
import { routeKindOf } from '../common/route-kinds.js';
import { endpointOptionsOf } from '../features/endpoints/feature.js';
import { sourceRangesOf } from '../features/source-ranges/feature.js';
import { checkRoutePolicies } from '../foreign-policies/check.js';
import { checkAnnotations } from '../gateway/annotations.js';
import type { PassthroughBackend } from '../policy/connection-backends.js';
import { PREFIX } from '../values/prefixes.js';
import { MAX_SOURCE_RANGES } from './limits.js';

const CONSEQUENCE = 'its connections are rejected';

function appliesToStreams(key: string): boolean {
  return ownRow(key)?.appliesToStreams === true;
}

function settingsOf(instance: Instance, event: Instance['event']): Settings {
  return readAnnotations(withOnlyAnnotations({ ...instance, event }, appliesToStreams));
}

/** That of a route that `checkStreamAccess` has accepted. */
export function streamPolicyOf(instance: Instance): PassthroughBackend['policy'] {
  const settings = settingsOf(instance, () => undefined);
  return { sourceRanges: sourceRangesOf(instance, settings), endpoints: endpointOptionsOf(settings, false) };
}

export interface StreamAccess {
  /** Some clients are refused. */
  restricts: boolean;
  /** All clients are refused. */
  isBlocked: boolean;
  /** Why an access rule cannot be enforced. The caller must reject all connections. */
  restriction: RouteProblem | undefined;
}

/** Validates the annotations, and records their Events. */
export function checkStreamAccess(instance: Instance): StreamAccess {
  const { kind } = routeKindOf(instance.renderSubject);
  const unsupported = checkAnnotations(instance, kind, CONSEQUENCE, appliesToStreams);
  const problems = [unsupported, checkRoutePolicies(instance, kind, CONSEQUENCE)].filter((one) => one !== undefined);
  const refuse = (field: string, reason: string, details: { fix?: string }): void => {
    rejectAccessRule(instance, field, reason, { ...details, ownChangesOnly: true }, CONSEQUENCE);
    problems.push({ field, message: `${reason}, so ${CONSEQUENCE}; ${details.fix}` });
  };
  const settings = settingsOf(instance, (type, reason, message, options) => {
    if (options && 'deny' in options) refuse(options.deny.field, options.deny.reason, options.deny);
    else instance.event(type, reason, message, options);
  });
  if (instance.extraContext.externalAuth?.global?.url && settings.enableGlobalAuth !== false) {
    const key = PREFIX + rowOf('enableGlobalAuth').name;
    const reason = `the operator's global authentication cannot be enforced on ${kind}s`;
    refuse(annotationPath(key), reason, { fix: `set ${key} to "false" if the application checks its clients` });
  }
  const { allowSourceRange: allow, denySourceRange: deny } = settings;
  if ((allow?.length ?? 0) + (deny?.length ?? 0) > MAX_SOURCE_RANGES) {
    const field = annotationField(instance, allow ? 'allowSourceRange' : 'denySourceRange');
    refuse(field, `there are more than ${MAX_SOURCE_RANGES} source ranges`, { fix: 'merge them into larger networks' });
  }
  if (problems.length === 0) publishNetworks(instance, allow, deny);
  reportUnreadRules(instance, problems);
  const [first] = problems;
  const restriction = first && { field: first.field, message: first.message, reason: 'UnsupportedValue' };
  // Quarantine writes this list.
  const deniesAll = ['0.0.0.0/0', '::/0'].every((all) => deny?.includes(all));
  return {
    restricts: Boolean(restriction ?? allow ?? deny),
    isBlocked: Boolean(restriction) || deniesAll,
    restriction,
  };
}
