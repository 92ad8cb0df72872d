import { accessSettings } from '../annotations/access.js';
import { withDefaultAnnotations } from '../annotations/defaults.js';
import { checkUnknownAnnotations } from '../annotations/misnamed.js';
import { checkMisplacedAnnotations } from '../annotations/misplaced.js';
import { readAnnotations } from '../annotations/read.js';
import { annotationField, type Settings } from '../annotations/table.js';
import { publishUses } from '../backend/sharing.js';
import { rankOf } from '../common/claims.js';
import { objectKey } from '../common/instance.js';
import type { Metered } from '../common/metering.js';
import { hasWholeHost } from '../features/host-ownership/permission.js';
import { checkIngressPolicies } from '../foreign-policies/check.js';
import { ingressFactsOf, publishFeatures } from '../policy/from-features.js';
import { keepsPrivate } from '../policy/privacy.js';
import { publishCanary } from './canary/canary.js';
import { hostCell, routeKey } from './claims.js';
import { usesNginx } from './class.js';
import { publishClientAuth } from './tls/client-auth.js';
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
  const namedHosts = rules.hosts.map(({ host }) => host).filter((host) => host !== '*');
  const aliases = readAliases(instance, settings, namedHosts).filter(({ name, redirect }) => {
    const field = annotationField(instance, redirect ? 'wwwRedirect' : 'serverAlias');
    return mayServe(instance, { host: name, field, uses: 'an alias' });
  });
  publishUpstreamTls(instance, settings);
  denyDamagedUpstreamSecret(instance, settings);
  const aliasNames = aliases.map(({ name }) => name);
  const certificates = publishTls(instance, namedHosts, rank, aliasNames, nginx);
  publishFeatures(instance, settings);
  publishClientAuth(instance, settings, { hosts: namedHosts, aliases: aliasNames, rank });
  publishServerSnippet(instance, settings, rules, rank);
  publishMoves(instance, settings, rules);
  keepFromRoutes(instance, settings, [...namedHosts, ...aliasNames], rank);

  const facts = ingressFactsOf(settings, { instance, rank, backends: rules.backends });
  const plan: IngressPlan = { ...rules, certificates, rank, ...facts };
  if (instance.extraContext.extraClass) plan.extraClass = instance.extraContext.extraClass;
  if (aliases.length > 0) plan.aliases = aliases;
  if (settings.blocked) plan.blocked = true;
  if (settings.blocked || accessSettings(settings).length > 0) plan.restricted = true;
  if (keepsPrivate(instance, settings)) {
    plan.isPrivate = true;
    shared.publish('private-namespace', instance.renderSubject.namespace, instance.renderSubject.namespace);
  }
  if (settings.nginx) plan.nginx = true;
  const substitute = substituteOf(instance, settings);
  if (substitute) plan.substitute = substitute;
  claimRoutes(instance, plan, namedHosts);
  claimMarkers(instance, settings, plan);
  publishPlainHosts(instance, plan);
  publishBalancing(instance, settings, plan);
  publishUses(instance, servicesOfIngress(plan));
  shared.publish('plan', objectKey(instance), plan);
}

function claimRoutes(instance: IngressInstance, plan: IngressPlan, namedHosts: string[]): void {
  const { shared } = instance;
  const { hosts, challenges = [], aliases = [], rank } = plan;
  for (const { host, routes } of [...hosts, ...challenges]) {
    for (const route of routes) {
      shared.publish('route', routeKey(host, route), rank, { rank, title: `route ${host}${route.path}` });
    }
  }
  if (defaultHosts(plan).includes('*')) shared.publish('route', '=*', rank, { rank, title: 'the default backend' });
  // An Ingress with only a delegated path never comes before the owner's, which decide for the whole host.
  for (const host of namedHosts) {
    shared.publish('host', host, rank, {
      rank: hasWholeHost(instance, host) ? rank : `~~${rank}`,
      title: `host ${host}`,
    });
  }
  for (const { name, host, redirect } of aliases) {
    shared.publish('alias', name, { host, rank, redirect }, { rank, title: `alias ${name}` });
  }
  for (const { host } of hosts) shared.publish(hostCell(host), rank, rank);
}

/** Claims the hosts that have exact paths or regular expressions, and notes that in the plan. */
function claimMarkers(instance: IngressInstance, { useRegex, rewriteTarget }: Settings, plan: IngressPlan): void {
  const { shared } = instance;
  const { hosts, challenges = [], rank } = plan;
  const marked = new Set<string>();
  for (const { host, routes } of [...hosts, ...challenges]) if (routes.some(hasExactEntry)) marked.add(host);
  for (const { host, routes } of hosts) {
    if (!routes.some(({ regex }) => useRegex || (rewriteTarget && rewriteTarget !== regex))) continue;
    shared.publish('regex-host', host, rank, { rank, title: null });
    shared.publish('regex-host', `${instance.renderSubject.namespace} ${host}`, rank, { rank, title: null });
    plan.regex = true;
    marked.add(host);
  }
  if (plan.regex) shared.publish('uses-regex', rank, true);
  for (const host of marked) claimMarker(instance, host, rank);
  if (marked.size > 0) plan.marks = true;
}
