// Gives the backends of a route the access rules of its Gateways and ListenerSets.
import { type SafeText, text } from 'rendergate';
import type { Backend } from '../backend/model.js';
import type { ParentRules } from '../backend/parent-rules.js';
import { type Instance, warn } from '../common/instance.js';
import { SAVED_PASSWORD } from '../features/basic-auth/model.js';
import { closedRules, credentialOf } from '../gateway/access/rules.js';
import type { Copy } from './copies.js';

/** Undefined for a copy that no parent restricts. */
export function parentRulesOf({ shared }: Instance, { restrictedBy }: Copy): ParentRules[] | undefined {
  return restrictedBy?.map((parent) => shared.select('parent-rules', 'rules', parent) ?? closedRules(parent));
}

export function withParentRules(instance: Instance, backend: Backend, copy: Copy): Backend {
  // It refuses every request anyway.
  if (backend.policy.blocked) return backend;
  const parents = parentRulesOf(instance, copy);
  if (!parents) return backend;
  const followsPassword = parents.some(({ credential }) => credential === 'password') || undefined;
  return { ...backend, policy: { ...backend.policy, followsPassword }, parents };
}

/** A request has one Authorization header, so it cannot have both a password and a bearer token. */
export function warnAboutCredentials(instance: Instance, backends: Backend[]): void {
  for (const { policy, parents = [] } of backends) {
    const layers = [...parents, { parent: 'this route', credential: credentialOf(policy) }];
    const password = layers.find(({ credential }) => credential === 'password');
    const token = layers.find(({ credential }) => credential === 'bearer token');
    if (parents.length === 0 || !password || !token) continue;
    const cause = `${password.parent} needs a password and ${token.parent} a bearer token, but a request can have only one`;
    return warn(instance, 'AccessRuleConflict', `${cause}, so requests get a 401; remove one of the two rules`);
  }
}

/**
 * The first rules of a backend. No rule of the route comes before them, so none can answer a request in their place.
 * @param toHttps The redirect before a login, which leads to the same URL and so to the same rules.
 */
export function parentLines({ policy, parents = [] }: Backend, toHttps: SafeText): SafeText {
  // A refused request stays out of the log too.
  const logLevel = policy.isUnlogged ? '  http-request set-log-level debug\n' : '';
  // A raw line could read the password.
  const cleanup = policy.followsPassword && !policy.basicAuth ? `  http-request unset-var(${SAVED_PASSWORD})\n` : '';
  // The templates have printed these lines, so their values are escaped.
  return text([logLevel + String(toHttps) + parents.map(({ lines }) => lines).join('') + cleanup]);
}
