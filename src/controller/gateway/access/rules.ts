// Prints the access rules of a Gateway or ListenerSet once, for the backends of all its routes.
import { type IfFits, type SafeText, sha256, text, toJson, unique } from 'rendergate';
import type { Policy } from '../../backend/model.js';
import type { Credential, ParentRules } from '../../backend/parent-rules.js';
import { type Instance, rejectAccessRule, silenced } from '../../common/instance.js';
import type { Userlist } from '../../features/basic-auth/model.js';
import { checkUsers, ownUserlist } from '../../features/basic-auth/userlists.js';
import { tlsBackendOf } from '../../features/external-auth/request.js';
import { asksForLogin, keepsPlainHttp } from '../../features/https/login.js';
import { addToPolicy } from '../../policy/from-features.js';
import { PARENT_FEATURES, parentKindOf, parentRank, parentSettings, parentTitleOf } from './annotations.js';

/** Each backend of a route repeats the lines and their declaration. This is enough for about 7,000 IPv4 ranges. */
const MAX_LENGTH = 128 * 1024;

interface Printer {
  ifFits: IfFits;
  print: (policy: Policy, tlsBackend: string | undefined) => SafeText;
}

export function publishParentRules(instance: Instance, { ifFits, print }: Printer): void {
  const parent = parentTitleOf(instance);
  if (!instance.shared.select('routing', 'restricted-parent', parent)) return;
  const settings = parentSettings(silenced(instance));
  const policy: Policy = { parentKind: parentKindOf(instance) === 'Gateway' ? 'gateway' : 'listenerset' };
  for (const feature of PARENT_FEATURES) addToPolicy(policy, feature.objectPolicy?.(settings, denialsOnly(instance)));
  const tlsBackend = tlsBackendOf([{ name: parent, policy }], instance.renderSubject);
  const printed = ifFits(() => print(policy, tlsBackend), { dryRun: true });
  const declared = PARENT_FEATURES.flatMap((feature) => feature.accessRules?.(policy) ?? []);
  if (printed === undefined || String(printed).length + toJson(declared).length > MAX_LENGTH) {
    const details = { fix: 'merge source ranges into larger networks', ownChangesOnly: true };
    return rejectAccessRule(instance, 'metadata.annotations', 'the access rules are too large', details);
  }

  const lines = withoutVariables(String(printed));
  const [failure] = PARENT_FEATURES.flatMap((feature) => feature.failure?.(policy) ?? []);
  const credential = credentialOf(policy);
  const { sourceRanges, basicAuth } = policy;
  instance.shared.publish('rules', parent, {
    parent,
    lines,
    digest: sha256(lines),
    declared: declared.map((rule) => ({ ...rule, parent })),
    // With the map of its users, only the script names the userlist.
    needsOwnSection: basicAuth?.userlist !== undefined && basicAuth.userlist.file === undefined,
    ...(sourceRanges && { sourceRanges }),
    ...(failure && { failure: { ...failure, cause: `${parent}: ${failure.cause}`, fix: 'see its Events' } }),
    ...(credential && { credential }),
    ...(asksForLogin(policy) && !keepsPlainHttp(instance) && { hasLogin: true }),
  });
  if (tlsBackend) instance.shared.publish('tls-backend', parent, tlsBackend);
}

/** An object that has the oldest claim to a userlist writes it, also for the others that use its Secret. */
export function parentSections(given: Instance): { userlist?: Userlist | undefined; tlsBackend?: string | undefined } {
  const instance = silenced(given);
  const parent = parentTitleOf(instance);
  if (!instance.shared.select('routing', 'restricted-parent', parent)) return {};
  const { users } = checkUsers(instance, parentSettings(instance));
  return {
    userlist: ownUserlist(instance, { users, rank: parentRank(instance) }),
    tlsBackend: instance.shared.select('parent-rules', 'tls-backend', parent),
  };
}

/** The component that validates the object has recorded its warnings. */
function denialsOnly(instance: Instance): Instance {
  return {
    ...instance,
    event(type, reason, message, options) {
      if (options && 'deny' in options) instance.event(type, reason, message, options);
    },
  };
}

/** Ends the lines with rules that remove their verdicts, which the next rules would otherwise take for their own. */
function withoutVariables(lines: string): string {
  // The variables of all kinds of authentication have such names.
  const variables = unique(lines.match(/\b(?:req|txn)\.(?:auth|jwt)\w*/g) ?? []);
  return lines + variables.map((name) => String(text`  http-request unset-var(${name})\n`)).join('');
}

export function credentialOf({ basicAuth, jwt }: Policy): Credential | undefined {
  if (basicAuth) return 'password';
  return jwt?.places.every(({ type }) => type === 'bearer') ? 'bearer token' : undefined;
}

/** Stands for rules that were not published, because they are incomplete or too large. */
export function closedRules(parent: string): ParentRules {
  const lines = '  http-request deny deny_status 403\n';
  return {
    parent,
    lines,
    digest: sha256(lines),
    sourceRanges: { deny: ['0.0.0.0/0', '::/0'] },
    declared: [],
    failure: { status: 403, cause: `${parent}: an access rule cannot be enforced`, fix: 'see its Events' },
    needsOwnSection: false,
  };
}
