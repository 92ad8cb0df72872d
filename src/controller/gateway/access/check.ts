// Validates the access rules of a Gateway or ListenerSet, and publishes the files and scripts that they need.
import type { Denial } from 'rendergate';
import { reportUnreadRules } from '../../annotations/new-defaults.js';
import type { Settings } from '../../annotations/table.js';
import type { Gateway, ListenerSet } from '../../common/gateway-api.js';
import { type Instance, rejectAccessRule, warn } from '../../common/instance.js';
import { attempt, type RouteProblem } from '../../common/problems.js';
import { checkUsers, claimUserlist } from '../../features/basic-auth/userlists.js';
import { externalAuthOf } from '../../features/external-auth/policy.js';
import { announceLoginRedirect, keepsPlainHttp, SSL_REDIRECT } from '../../features/https/login.js';
import { checkListenerPolicies } from '../../foreign-policies/check.js';
import { checkAnnotations } from '../annotations.js';
import { isStream } from '../listeners/protocols.js';
import type { ListenerSpec, Problem } from '../types.js';
import {
  hasAccessRule,
  hasAuthentication,
  isParentAnnotation,
  PARENT_FEATURES,
  parentKindOf,
  parentRank,
  parentSettings,
  parentTitleOf,
} from './annotations.js';
import { EXEMPTION_KEYS, readExemptions } from './exemptions.js';
import type { Exemptions, ParentAccess } from './types.js';

export interface ListenerAccess {
  /** A rule for the whole object cannot be enforced. The caller must not serve its listeners. */
  problem?: Problem;
  /** Set if the object has valid rules. */
  access?: ParentAccess;
  /** One of the rules needs to read requests. */
  authenticates?: boolean;
}

interface Restriction {
  field: string;
  message: string;
}

const CANNOT_AUTHENTICATE: Problem = {
  reason: 'UnsupportedValue',
  field: 'protocol',
  message:
    'a TLS or TCP listener cannot enforce a password, a token or an authentication service, so it is not served; ' +
    'move it to another Gateway, or use only source ranges',
};

/**
 * Also rejects each listener that cannot enforce a rule, or that another controller's policy names.
 * @param consequence What the caller does for a `problem`.
 */
export function checkListenerAccess(
  instance: Instance<Gateway | ListenerSet>,
  consequence: string,
  listeners: ListenerSpec[],
): ListenerAccess {
  const kind = parentKindOf(instance);
  const isEnforced = (key: string): boolean =>
    isParentAnnotation(key) || EXEMPTION_KEYS.includes(key) || (key === SSL_REDIRECT && keepsPlainHttp(instance));
  const unsupported = checkAnnotations(instance, kind, consequence, isEnforced);
  const policies = checkListenerPolicies(instance, kind, consequence);
  for (const listener of listeners) {
    const policy = policies.find(({ sectionName }) => sectionName === listener.name);
    if (policy) listener.rejected ??= { reason: 'UnsupportedValue', message: policy.message };
  }

  const { settings, exempt, invalid } = readRules(instance, consequence);
  const ofObject = policies.find(({ sectionName }) => sectionName === undefined);
  const restrictions = [unsupported, invalid, ofObject].filter((one) => one !== undefined);
  reportUnreadRules(instance, restrictions);
  const [restriction] = restrictions;
  if (restriction) return { problem: { reason: 'Invalid', message: `${restriction.field}: ${restriction.message}` } };
  if (!settings || !exempt || !hasAccessRule(settings)) {
    warnAboutIdleExemptions(instance);
    return {};
  }

  publishRules(instance, settings);
  const authenticates = hasAuthentication(settings);
  for (const listener of listeners) {
    if (authenticates && isStream(listener)) listener.rejected ??= CANNOT_AUTHENTICATE;
  }
  const hasLogin = Boolean(settings.authSecret ?? settings.authUrl) && !keepsPlainHttp(instance);
  if (hasLogin) announceLoginRedirect(instance);
  return { access: { parent: parentTitleOf(instance), exempt, ...(hasLogin && { hasLogin }) }, authenticates };
}

/** Denies each invalid value. */
function readRules(
  instance: Instance,
  consequence: string,
): { settings: Settings | undefined; exempt: Exemptions | undefined; invalid: Restriction | undefined } {
  const denials: Denial[] = [];
  const collecting: Instance = {
    ...instance,
    event(type, reason, message, options) {
      if (options && 'deny' in options) denials.push(options.deny);
      else instance.event(type, reason, message, options);
    },
  };
  const faults: RouteProblem[] = [];
  const settings = attempt(faults, () => parentSettings(collecting));
  if (settings) attempt(faults, () => externalAuthOf(collecting, settings));
  const exempt = attempt(faults, () => readExemptions(instance));
  denials.push(...faults.flatMap(({ deny }) => deny ?? []));

  for (const { field, reason, ...details } of denials) {
    // A new GatewayClass must not be denied for an object that it makes this controller's.
    rejectAccessRule(instance, field, reason, { ...details, ownChangesOnly: true }, consequence);
  }
  const [first] = denials;
  const invalid = first && { field: first.field, message: `${first.reason}, so ${consequence}; ${first.fix}` };
  return { settings, exempt, invalid };
}

/** A Secret or a provider that cannot be used leaves the listeners open, and their requests get a 403. */
function publishRules(given: Instance, settings: Settings): void {
  const instance = denyingOwnChangesOnly(given);
  for (const feature of PARENT_FEATURES) feature.publish?.(settings, instance);
  const { users } = checkUsers(instance, settings);
  if (users) claimUserlist(instance, users, parentRank(instance));
  instance.shared.publish('restricted-parent', parentTitleOf(instance), true);
}

function denyingOwnChangesOnly(instance: Instance): Instance {
  return {
    ...instance,
    event(type, reason, message, options) {
      const deny = options && 'deny' in options ? options.deny : undefined;
      instance.event(type, reason, message, deny ? { deny: { ...deny, ownChangesOnly: true } } : options);
    },
  };
}

function warnAboutIdleExemptions(instance: Instance): void {
  const annotations = instance.item.metadata.annotations ?? {};
  for (const key of EXEMPTION_KEYS.filter((one) => annotations[one])) {
    const message = `${key} has no effect, because this ${parentKindOf(instance)} has no access rule; remove it`;
    warn(instance, 'AnnotationIgnored', message);
  }
}
