// The hosts that an Ingress claims, and what remains of it without those that it may not serve.
import { type Fault, unique } from 'rendergate';
import { readAnnotations } from '../../annotations/read.js';
import type { Settings } from '../../annotations/table.js';
import { listOf } from '../../common/fields.js';
import { isHost, wildcardOf } from '../../common/hostnames.js';
import { silenced, warn } from '../../common/instance.js';
import { reportProblem } from '../../common/problems.js';
import { claimableHosts } from '../../features/host-ownership/claims.js';
import {
  expressionPrefix,
  hasWholeHost,
  hostProblem,
  type HostRequest,
} from '../../features/host-ownership/permission.js';
import { reportOwners } from '../../features/host-ownership/report.js';
import { adoptsHosts, enforcesOwnership } from '../../features/host-ownership/settings.js';
import { servedClass, usesNginx } from '../class.js';
import { readAliases } from './aliases.js';
import { defaultHosts } from '../paths/route-patterns.js';
import { readRules } from '../rules.js';
import type { IngressInstance, IngressRules, PathRule } from '../types.js';

/** The annotations that change which hosts an Ingress claims. */
const HOST_ANNOTATION = /\/(canary|server-alias|from-to-www-redirect)$/;

/** Undefined if the Ingress is not served. */
export function ingressHosts(instance: IngressInstance): string[] | undefined {
  if (!servedClass(instance)) return undefined;
  const { metadata, spec } = instance.item;
  const rules = listOf(spec?.rules);
  // Most Ingresses claim what they name, and need not be parsed twice. Quarantine replaces an invalid one.
  const isPlain =
    rules.length > 0 &&
    rules.every((rule) => rule?.host && !listOf(rule.http?.paths).some((one) => mayBeChallenge(one?.path))) &&
    !Object.keys(metadata.annotations ?? {}).some((key) => HOST_ANNOTATION.test(key));
  if (isPlain) return [...validHosts(rules.map((rule) => rule?.host)), ...securedHosts(instance)];
  try {
    const settings = readAnnotations(instance, usesNginx(instance));
    return settings.canary ? [] : requestedHosts(instance, settings, readRules(instance, settings));
  } catch (error) {
    // The component `ingress` reports the same fault.
    if ((error as Fault).field === undefined) throw error;
    return undefined;
  }
}

/** Any spelling of a challenge's path has one of these. */
function mayBeChallenge(path: unknown): boolean {
  return /acme-challenge|%/.test(String(path));
}

/** A canary, a solver and a wildcard certificate claim nothing. */
function requestedHosts(instance: IngressInstance, settings: Settings, rules: IngressRules): string[] {
  const hosts = rules.hosts.map(({ host }) => host);
  const named = hosts.filter((host) => host !== '*');
  const aliases = readAliases(silenced(instance), settings, named).map(({ name }) => name);
  return [...hosts, ...defaultHosts(rules), ...aliases, ...securedHosts(instance)];
}

function securedHosts({ item }: IngressInstance): string[] {
  const listed = listOf(item.spec?.tls).flatMap((entry) => listOf(entry?.hosts));
  return validHosts(listed).filter((host) => host[0] !== '*');
}

function validHosts(given: unknown[]): string[] {
  return given.map((host) => String(host).toLowerCase()).filter(isHost);
}

export function reportIngressOwners(instance: IngressInstance, settings: Settings, rules: IngressRules): void {
  reportOwners(instance, settings.canary ? [] : claimableHosts(instance, requestedHosts(instance, settings, rules)));
}

export function mayServe(instance: IngressInstance, request: HostRequest): boolean {
  const problem = hostProblem(instance, request);
  if (problem) reportProblem(instance, problem);
  return !problem;
}

export function permittedRules(instance: IngressInstance, settings: Settings, rules: IngressRules): IngressRules {
  if (!enforcesOwnership(instance.extraContext)) return rules;
  const indexes = new Map<string, number>();
  for (const [index, rule] of listOf(instance.item.spec?.rules).entries())
    indexes.getOrInsert((rule?.host || '*').toLowerCase(), index);
  const fieldOf = (host: string): string =>
    indexes.has(host) ? `spec.rules[${indexes.get(host)}].host` : 'spec.defaultBackend';
  const hostWide = hostWideFeature(settings, rules);
  const isRegex = Boolean(settings.useRegex || settings.rewriteTarget);

  const hosts = rules.hosts.flatMap(({ host, routes }) => {
    const uses = hostWide ?? routes.map((route) => prefixOf(route, isRegex));
    if (!mayServe(instance, { host, field: fieldOf(host), uses })) return [];
    // Another Ingress must not turn a delegated path into an expression, which could match more.
    return [{ host, routes: isRegex || hasWholeHost(instance, host) ? routes : routes.map(asLiteral) }];
  });
  const challenges = (rules.challenges ?? []).filter(({ host, routes }) => {
    const uses = routes.map((route) => prefixOf(route, false));
    return mayServe(instance, { host, field: fieldOf(host), uses, isSolver: true });
  });
  // An Ingress without hosts gives its default backend to all hosts.
  const catchAll = { host: '*', field: 'spec.defaultBackend', uses: 'the default backend' };
  const keepsFallback =
    rules.hosts.length > 0 ? hosts.length > 0 : rules.fallback !== null && mayServe(instance, catchAll);
  return { ...rules, hosts, ...(rules.challenges && { challenges }), fallback: keepsFallback ? rules.fallback : null };
}

function hostWideFeature(settings: Settings, { fallback }: IngressRules): string | undefined {
  if (fallback !== null) return 'spec.defaultBackend';
  if (settings.sslPassthrough) return 'ssl-passthrough';
  if (settings.authTlsSecret) return 'auth-tls-secret';
  if (settings.serverAlias) return 'server-alias';
  return settings.serverSnippet && 'server-snippet';
}

function prefixOf({ exact, path, regex }: PathRule, isRegex: boolean): string {
  if (isRegex && regex !== undefined) return expressionPrefix(regex);
  return exact ? path.replace(/\/?$/, '/') : path;
}

function asLiteral(route: PathRule): PathRule {
  const literal = { ...route };
  delete literal.regex;
  return literal;
}

/** The hosts of an entry of spec.tls that may have its certificate. A wildcard shrinks to the Ingress's own hosts. */
export function permittedTlsHosts(
  instance: IngressInstance,
  field: string,
  hosts: string[],
  ruleHosts: string[],
): string[] {
  if (!enforcesOwnership(instance.extraContext)) return hosts;
  const permitted = hosts.flatMap((host) => {
    if (!host.startsWith('*')) return mayServe(instance, { host, field, uses: 'a certificate' }) ? [host] : [];
    if (adoptsHosts(instance.extraContext) || hasWholeHost(instance, host)) return [host];
    const message = `${field} applies only to the hosts of this Ingress, because its namespace does not own ${host}`;
    warn(instance, 'WildcardNotOwned', `${message}; list those hosts instead`);
    return ruleHosts.filter((own) => wildcardOf(own) === host && hasWholeHost(instance, own));
  });
  return unique(permitted);
}
