// A canary Ingress takes some of the requests for routes of a main Ingress. It only publishes claims. The main Ingress
// writes its backends, as backends.ts describes.
import { fail } from 'rendergate';
import { annotationField, type Settings } from '../../annotations/table.js';
import { serversOf } from '../../backend/servers.js';
import { serviceTitle } from '../../backend/service-refs.js';
import { publishCanaryUses } from '../../backend/sharing.js';
import { type Rank, winnerOf } from '../../common/cells.js';
import { isOtherNamespace, ownerOf, parseRank } from '../../common/claims.js';
import { objectKey, SAME_IN_NGINX, silenced, warn } from '../../common/instance.js';
import { publishServices } from '../../features/zones/feature.js';
import { ingressEntryPoint } from '../../common/traffic.js';
import { WEIGHT_SCALE } from '../../features/canary/feature.js';
import { NGINX_PREFIX, PREFIX } from '../../values/prefixes.js';
import { requiredSettings } from './access.js';
import { canaryBackendName } from './backends.js';
import { canaryClaim, claimRoute, isSameServicePort } from './claims.js';
import { selectionEntries } from './selection.js';
import { defaultServiceOf, routeKey } from '../claims.js';
import { defaultHosts } from '../paths/route-patterns.js';
import { pathTypeOf } from '../traffic.js';
import type { CanaryPlan, MapEntry, ServedCanary } from './types.js';
import type { BackendRef, CanaryBackend, CanaryClaim, IngressInstance, IngressPlan, IngressRules } from '../types.js';
import { ingressUpstream, resolvedTargetOf, targetOf } from '../backends/upstream.js';

/** Publishes the plan of a canary, and its claims to routes. */
export function publishCanary(instance: IngressInstance, settings: Settings, rules: IngressRules, rank: Rank): void {
  const {
    shared,
    renderSubject: { namespace },
    extraContext: { extraClass },
  } = instance;
  const { canaryWeight: weight = 0, canaryWeightTotal: total = 100 } = settings;
  // ingress-nginx sends all requests to such a canary.
  if (weight > total && !annotationField(instance, 'canaryWeight').includes(NGINX_PREFIX)) {
    fail(annotationField(instance, 'canaryWeight'), 'is greater than the total weight', {
      expected: `a whole number from 0 to ${total}`,
      fix: 'lower the weight, or raise canary-weight-total',
    });
  }
  if (settings.blocked) return;
  if (!instance.extraContext.canaryBackends) {
    fail(annotationField(instance, 'canary'), 'would get no requests, because extraContext.canaryBackends is off', {
      fix: "ask the operator to set it to true, and to call snippet('frontend-canary') in an own haproxy.cfg",
    });
  }
  const {
    canaryHeader: header = null,
    canaryHeaderValue: value = null,
    canaryHeaderPattern: pattern = null,
    canaryCookie: cookie = null,
  } = settings;
  const selection = { cookie, header, pattern, value };
  const access = requiredSettings(settings);
  const backends = rules.backends.map((one): CanaryBackend =>
    settings.serviceUpstream ? { ...one, serviceUpstream: true } : one,
  );
  const claims = [
    ...rules.hosts.flatMap(({ host, routes }) =>
      routes.map((route) => ({ host, key: routeKey(host, route), index: route.backend })),
    ),
    ...defaultHosts(rules).map((host) => ({ host, key: `=${host}`, index: rules.fallback ?? 0 })),
  ];
  for (const { host, key, index } of claims) {
    const backend = backends[index];
    if (!backend) continue;
    shared.publish('canary-host', `${namespace} ${host}`, true);
    claimRoute(instance, key, { access, backend, rank, ...selection });
  }
  publishServices(instance, () => backends.map(({ service }) => ({ name: service })));
  const routed = claims.flatMap(({ index }) => backends[index] ?? []).map(({ service }) => ({ name: service }));
  publishCanaryUses(instance, routed);
  const threshold = Math.ceil((Math.min(weight, total) * WEIGHT_SCALE) / total);
  shared.publish('canary-plan', objectKey(instance), {
    backends,
    ...(extraClass && { extraClass }),
    rank,
    routes: claims.map(({ index, key }) => ({ index, key })),
    selection,
    threshold,
  });
}

export function hasCanary({ shared, renderSubject }: IngressInstance, { hosts }: IngressPlan): boolean {
  const names = hosts.length === 0 ? ['*'] : hosts.map(({ host }) => host);
  return names.some((host) => shared.select('routing', 'canary-host', `${renderSubject.namespace} ${host}`));
}

/**
 * The canaries of a backend, each with its servers.
 * @param settings Those of the main Ingress.
 */
export function canariesOf(
  instance: IngressInstance,
  { rank }: IngressPlan,
  main: BackendRef,
  routes: { key: string }[],
  settings: Settings,
): ServedCanary[] {
  const canaries = new Map<string, CanaryClaim>();
  const refused: CanaryClaim[] = [];
  for (const { key } of routes) {
    const canary = canaryClaim(instance, rank, key, main);
    if (!canary) continue;
    if (canary.access.some((setting) => !(setting in settings))) {
      refused.push(canary);
      const message = `the canary ${ownerOf(canary.rank)} gets no requests: it has an access rule that this Ingress lacks`;
      warn(instance, 'CanarySettingIgnored', message);
      continue;
    }
    canaries.set(canary.backend.name, canary);
  }
  const served = [...canaries.values()].filter((canary) => !sharesBackend(instance, main, canary, refused));
  return served.map((canary) => {
    // The canary reports the problems of its Service itself.
    const own = { ...settings, serviceUpstream: canary.backend.serviceUpstream ?? false };
    return { ...canary, upstream: ingressUpstream(silenced(instance), canary.backend, own) };
  });
}

/** Warns if a canary has the backend of a refused one. The frontend would send that one's requests to it too. */
function sharesBackend(
  instance: IngressInstance,
  main: BackendRef,
  canary: CanaryClaim,
  refused: CanaryClaim[],
): boolean {
  const other = refused.find(({ backend }) => isSameServicePort(backend, canary.backend));
  if (!other) return false;
  const cause = `${ownerOf(other.rank)} has the same Service, and an access rule that this Ingress lacks`;
  const message = `the canary ${ownerOf(canary.rank)} gets no requests for ${main.service}: ${cause}`;
  warn(instance, 'CanarySettingIgnored', message);
  return true;
}

/** The entries of canary.map for a canary Ingress. */
export function canaryEntries(instance: IngressInstance): MapEntry[] {
  const plan = instance.shared.select('routing', 'canary-plan', objectKey(instance));
  if (!plan) return [];
  const mains = new Map<Rank, Map<string, BackendRef | undefined>>();
  const joined = new Set<Rank>();
  for (const { index, key } of plan.routes) {
    const main = mainOf(instance, key);
    if (main === undefined) continue;
    const backends = mains.getOrInsertComputed(main, () =>
      backendsByRoute(winnerOf(instance.shared, 'routing', 'plan', ownerOf(main))),
    );
    const own = plan.backends[index];
    const stable = backends.get(key);
    if (!own || !stable || isSameServicePort(own, stable)) continue;
    const claim = canaryClaim(instance, plan.rank, key, stable);
    if (claim?.rank === plan.rank) {
      joined.add(main);
      declareCanary(instance, plan, key, claim, stable);
    } else if (claim) {
      warn(instance, 'CanaryTaken', `${titleOf(key)} already has the canary ${ownerOf(claim.rank)}`);
    }
  }
  for (const main of joined) warnAboutOwnSettings(instance, parseRank(main).name);
  const event: IngressInstance['event'] = (type, reason, message, options) =>
    instance.event(type, reason, message.replace('get a 503', 'go to the main Service'), options);
  // The main Ingress writes the servers. This only reports the problems of the Services.
  for (const backend of plan.backends) {
    const target = resolvedTargetOf(instance, backend, backend.serviceUpstream);
    serversOf({ ...instance, event }, target, backend.serviceUpstream);
  }
  return selectionEntries(plan);
}

function backendsByRoute(plan: IngressPlan): Map<string, BackendRef | undefined> {
  const backends = new Map(defaultHosts(plan).map((host) => [`=${host}`, plan.backends[plan.fallback ?? 0]]));
  for (const { host, routes } of [...plan.hosts, ...(plan.challenges ?? [])])
    for (const route of routes) backends.set(routeKey(host, route), plan.backends[route.backend]);
  return backends;
}

/**
 * @param key The `routeKey` of a route whose canary this Ingress is.
 * @param main The backend of that route.
 */
function declareCanary(
  instance: IngressInstance,
  { threshold }: CanaryPlan,
  key: string,
  { header, cookie, backend }: CanaryClaim,
  main: BackendRef,
): void {
  const [, exact, host = '', path] = /^(=?)([^/]*)(.*)$/.exec(key) ?? [];
  const when = [header && `header ${header}`, cookie && `cookie ${cookie}`, `${(100 * threshold) / WEIGHT_SCALE}%`];
  instance.traffic.canary({
    entryPoint: ingressEntryPoint(instance.extraContext),
    table: host,
    host,
    path: path || '/',
    pathType: path ? pathTypeOf({ exact: Boolean(exact), path }) : 'default',
    service: serviceTitle(targetOf(instance, backend)),
    backend: canaryBackendName(main.name, backend),
    when: when.filter(Boolean).join(', '),
  });
}

function titleOf(key: string): string {
  return key.replace(/^=/, '');
}

/** The main Ingress of a route. Warns if there is none. */
function mainOf(instance: IngressInstance, key: string): Rank | undefined {
  const { shared } = instance;
  const title = titleOf(key);
  const isHostDefault = !key.includes('/') && key !== '=*';
  const main = isHostDefault ? shared.select('routing', 'host', title) : shared.select('routing', 'route', key);
  if (
    !main ||
    isOtherNamespace(instance, main) ||
    (isHostDefault && defaultServiceOf(winnerOf(shared, 'routing', 'plan', ownerOf(main))) === null)
  ) {
    warn(instance, 'CanaryWithoutMain', `the canary is ignored: no Ingress in its namespace serves ${title}`);
    return undefined;
  }
  return main;
}

/** Rollout tools copy the annotations of the main Ingress, so only those that differ are reported. */
function warnAboutOwnSettings(instance: IngressInstance, main: string): void {
  const inherited = instance.resources.ingresses.find(instance.renderSubject.namespace, main)?.metadata.annotations;
  const ignored = Object.entries(instance.item.metadata.annotations ?? {})
    .filter(([key, value]) => (key.startsWith(PREFIX) || key.startsWith(NGINX_PREFIX)) && inherited?.[key] !== value)
    .map(([key]) => key.slice(key.indexOf('/') + 1))
    .filter((name) => !name.startsWith('canary') && name !== 'service-upstream');
  if (ignored.length === 0) return;
  warn(
    instance,
    'CanarySettingIgnored',
    `a canary has the settings of ${main}; ignored: ${ignored.join(', ')}`,
    SAME_IN_NGINX,
  );
}
