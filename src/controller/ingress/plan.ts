import { accessSettings } from '../annotations/access.js';
import { withDefaultAnnotations } from '../annotations/defaults.js';
import { checkUnknownAnnotations } from '../annotations/misnamed.js';
import { checkMisplacedAnnotations } from '../annotations/misplaced.js';
import { readAnnotations } from '../annotations/read.js';
import { annotationField } from '../annotations/table.js';
import { publishUses } from '../backend/sharing.js';
import { rankOf } from '../common/claims.js';
import { objectKey } from '../common/instance.js';
import type { Metered } from '../common/metering.js';
import { cookieIdentity } from '../features/affinity/feature.js';
import { checkUsers, claimUserlist } from '../features/basic-auth/userlists.js';
import { hasWholeHost } from '../features/host-ownership/permission.js';
import { announceLoginRedirect } from '../features/https/login.js';
import { publishServices } from '../features/zones/services.js';
import { checkIngressPolicies } from '../foreign-policies/check.js';
import { publishFeatures } from '../policy/from-features.js';
import { hasLogin } from '../policy/login.js';
import { keepsPrivate } from '../policy/privacy.js';
import { mayRedirectBeforeLogin } from './backends/https-redirects.js';
import { publishCanary } from './canary/canary.js';
import { hostCell, routeKey } from './claims.js';
import { usesNginx } from './class.js';
import { publishClientAuth } from './tls/client-auth.js';
import { requireErrorPages } from './backends/error-pages.js';
import { readAliases } from './hosts/aliases.js';
import { mayServe, permittedRules, reportIngressOwners } from './hosts/ownership.js';
import { keepFromRoutes } from './hosts/routes.js';
import { withImplicitDefault } from './backends/implicit-default.js';
import { checkPathsFit } from './limits.js';
import { reportNewRules } from './new-defaults.js';
import { claimMarker, hasExactEntry } from './paths/marked-sites.js';
import { publishMoves } from './paths/moves.js';
import { defaultHosts } from './paths/route-patterns.js';
import { readRules } from './rules.js';
import { publishServerSnippet } from './snippets/server-snippets.js';
import { publishBalancing } from './backends/shared-balancing.js';
import { servicesOfIngress, substituteOf } from './backends/uses.js';
import { publishPlainHosts, publishTls } from './tls/tls.js';
import type { IngressInstance, IngressPlan } from './types.js';
import { warnAboutUnusedRouting } from './unused-annotations.js';
import { denyDamagedUpstreamSecret, publishUpstreamTls } from './backends/upstream.js';

/** Validates an Ingress, then publishes its plan and its claims to routes, certificates and hosts. */
export function publishIngress(instance: IngressInstance & Metered): void {
  const { shared } = instance;
  const rank = rankOf(instance);
  const nginx = usesNginx(instance);
  const unread = [...checkUnknownAnnotations(instance), ...checkMisplacedAnnotations(instance)];
  const annotated = withDefaultAnnotations(instance, nginx);
  const settings = readAnnotations(annotated, nginx);
  if (checkIngressPolicies(instance) || unread.length > 0) settings.blocked = true;
  reportNewRules(instance, settings, unread);
  warnAboutUnusedRouting(instance, settings);
  const requested = readRules(instance, settings);
  reportIngressOwners(instance, settings, requested);
  if (settings.canary) return publishCanary(instance, settings, requested, rank);
  checkPathsFit(instance, settings, requested);
  const rules = withImplicitDefault(instance, settings, permittedRules(instance, settings, requested));
  const { challenges = [], hosts } = rules;
  const namedHosts = hosts.map(({ host }) => host).filter((host) => host !== '*');
  const aliases = readAliases(instance, settings, namedHosts).filter(({ name, redirect }) => {
    const field = annotationField(instance, redirect ? 'wwwRedirect' : 'serverAlias');
    return mayServe(instance, { host: name, field, uses: 'an alias' });
  });
  publishUpstreamTls(instance, settings);
  denyDamagedUpstreamSecret(instance, settings);
  requireErrorPages(instance, settings);
  const aliasNames = aliases.map(({ name }) => name);
  const certificates = publishTls(instance, namedHosts, rank, aliasNames, nginx);
  publishFeatures(instance, settings);
  publishClientAuth(instance, settings, { hosts: namedHosts, aliases: aliasNames, rank });
  publishServerSnippet(instance, settings, rules, rank);
  publishMoves(instance, settings, rules);

  const marked = new Set<string>();
  for (const { host, routes } of [...hosts, ...challenges]) {
    if (routes.some(hasExactEntry)) marked.add(host);
    for (const route of routes) {
      shared.publish('route', routeKey(host, route), rank, { rank, title: `route ${host}${route.path}` });
    }
  }
  if (defaultHosts(rules).includes('*')) shared.publish('route', '=*', rank, { rank, title: 'the default backend' });
  // An Ingress with only a delegated path never comes before the owner's, which decide for the whole host.
  for (const host of namedHosts) {
    shared.publish('host', host, rank, {
      rank: hasWholeHost(instance, host) ? rank : `~~${rank}`,
      title: `host ${host}`,
    });
  }
  keepFromRoutes(instance, settings, [...namedHosts, ...aliasNames], rank);
  for (const { name, host, redirect } of aliases) {
    shared.publish('alias', name, { host, rank, redirect }, { rank, title: `alias ${name}` });
  }

  const plan: IngressPlan = { ...rules, certificates, rank };
  if (instance.extraContext.extraClass) plan.extraClass = instance.extraContext.extraClass;
  if (aliases.length > 0) plan.aliases = aliases;
  if (settings.blocked) plan.blocked = true;
  if (settings.blocked || accessSettings(settings).length > 0) plan.restricted = true;
  if (keepsPrivate(instance, settings)) {
    plan.isPrivate = true;
    shared.publish('private-namespace', instance.renderSubject.namespace, instance.renderSubject.namespace);
  }
  if (settings.nginx) plan.nginx = true;
  if (settings.proxyNextUpstream?.isAnyMethod) {
    plan.repeatsAnyMethod = true;
    shared.publish('repeats-any-method', 'any', true);
  }
  if (settings.affinity) plan.sessionCookie = cookieIdentity(instance, settings, '').name;
  publishPlainHosts(instance, plan);
  publishBalancing(instance, settings, plan);
  publishServices(instance, () => plan.backends.map(({ service }) => ({ name: service })));
  const substitute = substituteOf(instance, settings);
  if (substitute) plan.substitute = substitute;
  publishUses(instance, servicesOfIngress(plan));
  const { users } = checkUsers(instance, settings);
  if (users) {
    plan.users = users;
    claimUserlist(instance, users, rank);
  }
  if (
    hasLogin(instance, settings, users) &&
    mayRedirectBeforeLogin(settings) &&
    plan.backends.some(({ solver }) => !solver)
  ) {
    plan.hasLogin = true;
    announceLoginRedirect(instance);
  }
  const { useRegex, rewriteTarget } = settings;
  for (const { host, routes } of hosts) {
    shared.publish(hostCell(host), rank, rank);
    if (!routes.some(({ regex }) => useRegex || (rewriteTarget && rewriteTarget !== regex))) continue;
    shared.publish('regex-host', host, rank, { rank, title: null });
    shared.publish('regex-host', `${instance.renderSubject.namespace} ${host}`, rank, { rank, title: null });
    plan.regex = true;
    marked.add(host);
  }
  if (plan.regex) shared.publish('uses-regex', rank, true);
  for (const host of marked) claimMarker(instance, host, rank);
  if (marked.size > 0) plan.marks = true;
  shared.publish('plan', objectKey(instance), plan);
}
