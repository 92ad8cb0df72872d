// The annotations that apply to a route. They have the parsers of an Ingress's annotations.
import { accessAnnotationKeys } from '../annotations/access.js';
import { isExemptSolver } from '../annotations/defaults.js';
import { type DefaultRules, rowOfKey, ruleKeysOf } from '../annotations/default-rules.js';
import { reportUnreadRules } from '../annotations/new-defaults.js';
import { type Inheriting, readAnnotations, withOnlyAnnotations } from '../annotations/read.js';
import { ownRow, type Settings } from '../annotations/table.js';
import { annotationPath, type Instance, rejectAccessRule } from '../common/instance.js';
import { attempt, type RouteProblem } from '../common/problems.js';
import { routeKindOf } from '../common/route-kinds.js';
import { checkUsers, type UsersSource } from '../features/basic-auth/userlists.js';
import { externalAuthOf } from '../features/external-auth/policy.js';
import { keepsPlainHttp, SSL_REDIRECT } from '../features/https/login.js';
import { idleTimeout } from '../features/timeouts/annotations.js';
import { checkRoutePolicies } from '../foreign-policies/check.js';
import { checkAnnotations } from '../gateway/annotations.js';
import type { AddedBytes } from '../policy/filters.js';
import { publishFeatures } from '../policy/from-features.js';
import { hasLogin } from '../features/https/login.js';
import { millisecondsOf } from '../values/durations.js';
import { headerBytes } from '../values/headers.js';
import { NGINX_PREFIX, PREFIX } from '../values/prefixes.js';

const CONSEQUENCE = 'requests get a 403';
const VERIFY_CLIENT = `${PREFIX}auth-tls-verify-client`;

export const INVALID_AUTH_SECRET = 'InvalidAuthSecret';

export interface RouteAccess {
  /** All matches answer 403. */
  blocked?: true;
  /** The annotations or the global authentication service refuse some clients. */
  restricts: boolean;
  /** Why an annotation cannot be enforced. */
  restriction?: RouteProblem;
  /** The users or the keys of its authentication cannot be used. */
  unresolved?: RouteProblem;
  users?: UsersSource | undefined;
  /** The annotations or the global authentication service ask for a password or a login. */
  hasLogin?: boolean;
  /** How long the annotations let a server be silent. */
  idleMilliseconds?: number | undefined;
  /** The size of the headers that the annotations add. */
  addedBytes?: AddedBytes;
}

function appliesToRoutes(key: string): boolean {
  return ownRow(key)?.appliesToRoutes === true;
}

function withRouteAnnotations(
  instance: Instance,
  inherited: DefaultRules | undefined,
  event: Instance['event'],
): Instance & Inheriting {
  return { ...withOnlyAnnotations({ ...instance, event }, appliesToRoutes), inherited };
}

/** The settings of a route that `checkRouteAccess` has accepted. That function has recorded the Events. */
export function routeSettings(instance: Instance, defaults?: DefaultRules): Settings {
  return readAnnotations(withRouteAnnotations(instance, defaults, () => undefined));
}

/**
 * Validates all annotations of a route, looks for other controllers' policies, and records their Events.
 * @param defaults The default access rules that it gets on the shared Gateway.
 */
export function checkRouteAccess(given: Instance, defaults?: DefaultRules): RouteAccess {
  const { kind } = routeKindOf(given.renderSubject);
  const isEnforced = (key: string): boolean => appliesToRoutes(key) || optsOutOfDefault(given, key);
  const denials = [
    checkAnnotations(given, kind, CONSEQUENCE, isEnforced),
    checkRoutePolicies(given, kind, CONSEQUENCE),
    defaults && checkDefaultRules(given, kind, defaults),
  ].filter((problem) => problem !== undefined);
  if (denials.length === 0 && isExemptSolver(given)) return { restricts: false };
  const instance = withRouteAnnotations(given, defaults, (type, reason, message, options) => {
    const deny = options && 'deny' in options ? options.deny : undefined;
    if (deny) denials.push({ field: deny.field, message: `${deny.reason}, so requests get a 403; ${deny.fix}` });
    // A new Gateway must not be denied for a route that it makes this controller's.
    given.event(type, reason, message, deny ? { deny: { ...deny, ownChangesOnly: true } } : options);
  });
  const faults: RouteProblem[] = [];
  const settings: Settings = attempt(faults, () => readAnnotations(instance)) ?? { blocked: true };
  // The component that writes the backends records its warnings.
  const denyOnly: Instance['event'] = (type, reason, message, options) => {
    if (options && 'deny' in options) instance.event(type, reason, message, options);
  };
  const externalAuth = attempt(faults, () => externalAuthOf({ ...instance, event: denyOnly }, settings).externalAuth);
  for (const { deny } of faults) if (deny) rejectAccessRule(instance, deny.field, deny.reason, deny);
  reportUnreadRules(given, denials);
  const [denial] = denials;
  if (denial) {
    const { field, message } = denial;
    return { blocked: true, restricts: true, restriction: { field, message, reason: 'UnsupportedValue' } };
  }
  // Quarantine writes this list. Blocked backends have a profile that is always loaded.
  if (['0.0.0.0/0', '::/0'].every((all) => settings.denySourceRange?.includes(all)))
    return { blocked: true, restricts: true };

  const ofFeatures = publishFeatures(instance, settings);
  const { users, problem = ofFeatures } = checkUsers(instance, settings);
  const restricts =
    (externalAuth ?? defaults) !== undefined || accessAnnotationKeys(instance.item.metadata.annotations).length > 0;
  const idleMilliseconds = millisecondsOf(settings.timeoutServer ?? idleTimeout(settings));
  return {
    restricts,
    users,
    hasLogin: hasLogin(instance, settings, users),
    idleMilliseconds,
    addedBytes: { request: headerBytes(settings.requestHeaders), response: headerBytes(settings.responseHeaders) },
    ...(problem && { unresolved: { ...problem, reason: INVALID_AUTH_SECRET } }),
  };
}

function optsOutOfDefault({ item }: Instance, key: string): boolean {
  if (key === SSL_REDIRECT) return keepsPlainHttp({ item });
  return key === VERIFY_CLIENT && item.metadata.annotations?.[key] === 'off';
}

/** Client certificates and snippets exist only on Ingresses. */
function checkDefaultRules(
  instance: Instance,
  kind: string,
  defaults: DefaultRules,
): { field: string; message: string } | undefined {
  const key = ruleKeysOf(defaults).find((one) => !rowOfKey(one)?.appliesToRoutes);
  if (key === undefined) return undefined;
  const field = annotationPath(key);
  const reason = `this rule of the operator's defaultAnnotations cannot be enforced on ${kind}s`;
  const optOut = rowOfKey(key)?.isNginxOnly
    ? `${NGINX_PREFIX}${rowOfKey(key)?.name} to ""`
    : `${VERIFY_CLIENT} to "off"`;
  const fix = `use an Ingress or another Gateway, or set ${optOut} to do without it`;
  rejectAccessRule(instance, field, reason, { fix, ownChangesOnly: true });
  return { field, message: `${reason}, so ${CONSEQUENCE}; ${fix}` };
}
