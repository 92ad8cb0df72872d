// A canary has no backend of its own. Its servers join the backend of the main Ingress with weight 0, and `use-server`
// picks one. So every rule and counter of the main Ingress applies, and the frontend does not know about canaries.
import { fail, sha256 } from 'rendergate';
import { accessSettings } from '../annotations/access.js';
import { annotationField, type Settings } from '../annotations/table.js';
import type { Server, Upstream } from '../backend/model.js';
import { stableSubset } from '../backend/server-budget.js';
import { MAX_SERVERS, serversOf, withStableIds } from '../backend/servers.js';
import { serviceTitle } from '../backend/service-refs.js';
import { type Rank, winnerOf } from '../common/cells.js';
import { isOtherNamespace, ownerOf, parseRank } from '../common/claims.js';
import { objectKey, SAME_IN_NGINX, silenced, warn } from '../common/instance.js';
import { INGRESS_ENTRY_POINT } from '../common/traffic.js';
import { WEIGHT_SCALE } from '../features/canary/feature.js';
import { NGINX_PREFIX, PREFIX } from '../values/prefixes.js';
import { defaultServiceOf, routeKey } from './claims.js';
import { defaultHosts } from './route-patterns.js';
import { pathTypeOf } from './traffic.js';
import type { BackendRef, CanaryBackend, CanaryClaim, IngressInstance, IngressPlan, IngressRules } from './types.js';
import { ingressUpstream, resolvedTargetOf, targetOf } from './upstream.js';

/** `routes` are indexes in the routes of the main backend. */
export type ServedCanary = CanaryClaim & { routes: number[]; upstream: Upstream };

export interface CanaryPlan {
  backends: CanaryBackend[];
  keys: string[];
  rank: Rank;
  threshold: number;
}

/** Publishes the claims of a canary. They are keyed by namespace, so that it cannot take another tenant's requests. */
export function publishCanary(instance: IngressInstance, settings: Settings, rules: IngressRules, rank: Rank): void {
  const {
    shared,
    renderSubject: { namespace },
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
  const {
    canaryHeader: header = null,
    canaryHeaderValue: value = null,
    canaryHeaderPattern: pattern = null,
    canaryCookie: cookie = null,
  } = settings;
  const access = accessSettings(settings);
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
    shared.publish(
      'canary',
      `${namespace} ${key}`,
      { access, backend, cookie, header, pattern, rank, value },
      { rank, title: null },
    );
  }
  const threshold = Math.ceil((Math.min(weight, total) * WEIGHT_SCALE) / total);
  shared.publish('canary-plan', objectKey(instance), {
    backends,
    keys: claims.map(({ key }) => key),
    rank,
    threshold,
  });
}

export function hasCanary({ shared, renderSubject }: IngressInstance, { hosts }: IngressPlan): boolean {
  const names = hosts.length === 0 ? ['*'] : hosts.map(({ host }) => host);
  return names.some((host) => shared.select('routing', 'canary-host', `${renderSubject.namespace} ${host}`));
}

function canaryOf({ shared, renderSubject }: IngressInstance, key: string): CanaryClaim | undefined {
  return shared.select('routing', 'canary', `${renderSubject.namespace} ${key}`);
}

/**
 * The canaries of a backend, each with its servers and the indexes of its routes.
 * @param settings Those of the main Ingress.
 */
export function canariesOf(
  instance: IngressInstance,
  routes: { key: string }[],
  settings: Settings,
  mainServers: Server[],
): ServedCanary[] {
  const canaries = new Map<string, CanaryClaim & { routes: number[] }>();
  routes.forEach(({ key }, index) => {
    const canary = canaryOf(instance, key);
    if (!canary) return;
    if (canary.access.some((setting) => !(setting in settings))) {
      const message = `the canary ${ownerOf(canary.rank)} gets no requests: it has an access rule that this Ingress lacks`;
      return warn(instance, 'CanarySettingIgnored', message);
    }
    const { name } = canary.backend;
    canaries.set(name, { ...canary, routes: [...(canaries.get(name)?.routes ?? []), index] });
  });
  let all = mainServers;
  return [...canaries.values()].map((canary) => {
    // The canary reports the problems of its Service itself.
    const own = { ...settings, serviceUpstream: canary.backend.serviceUpstream ?? false };
    const upstream = ingressUpstream(silenced(instance), canary.backend, own);
    const { servers } = upstream;
    const first = all.length;
    all = [...all, ...servers.map((server) => ({ ...server, name: serverName(canary.backend, server) }))];
    // Ids have to be unique in the whole backend.
    upstream.servers = (servers[0]?.id ? withStableIds(all) : all).slice(first);
    return { ...canary, upstream };
  });
}

/** The name differs from that in the main Service, which can have the same Pod. */
function serverName({ name }: BackendRef, { address }: Server): string {
  return `canary-${sha256(name).slice(0, 8)}_${address.replace(/[[\]]/g, '')}`;
}

/** The entries of canary.map for a canary Ingress. */
export function canaryEntries(instance: IngressInstance): [key: string, value: string | number][] {
  const plan = instance.shared.select('routing', 'canary-plan', objectKey(instance));
  if (!plan) return [];
  const mains = new Set<string>();
  for (const key of plan.keys) {
    const main = mainOf(instance, plan, key);
    if (main === undefined) continue;
    mains.add(main);
    declareCanary(instance, plan, key);
  }
  for (const main of mains) warnAboutOwnSettings(instance, main);
  const event: IngressInstance['event'] = (type, reason, message, options) =>
    instance.event(type, reason, message.replace('get a 503', 'go to the main Service'), options);
  return plan.backends.flatMap((backend): [string, string | number][] => {
    const target = resolvedTargetOf(instance, backend, backend.serviceUpstream);
    const all = serversOf({ ...instance, event }, target, backend.serviceUpstream);
    const servers = stableSubset(all, MAX_SERVERS);
    return [
      [`${backend.name}/weight`, plan.threshold],
      [`${backend.name}/servers`, servers.length],
      ...servers.map((server, i): [string, string] => [`${backend.name}/${i}`, serverName(backend, server)]),
    ];
  });
}

/** @param key The `routeKey` of a route whose canary this Ingress is. */
function declareCanary(instance: IngressInstance, { threshold }: CanaryPlan, key: string): void {
  const claim = canaryOf(instance, key);
  const [, exact, host = '', path] = /^(=?)([^/]*)(.*)$/.exec(key) ?? [];
  if (!claim) return;
  const { header, cookie, backend } = claim;
  const when = [header && `header ${header}`, cookie && `cookie ${cookie}`, `${(100 * threshold) / WEIGHT_SCALE}%`];
  instance.traffic.canary({
    ...{ entryPoint: INGRESS_ENTRY_POINT, table: host, host, path: path || '/' },
    pathType: path ? pathTypeOf({ exact: Boolean(exact), path }) : 'default',
    service: serviceTitle(targetOf(instance, backend)),
    when: when.filter(Boolean).join(', '),
  });
}

/** The name of the main Ingress of a route. Warns if the canary gets none of its requests. */
function mainOf(instance: IngressInstance, { rank }: CanaryPlan, key: string): string | undefined {
  const { shared } = instance;
  const title = key.replace(/^=/, '');
  const isHostDefault = !key.includes('/') && key !== '=*';
  const main = isHostDefault ? shared.select('routing', 'host', title) : shared.select('routing', 'route', key);
  const winner = canaryOf(instance, key)?.rank ?? rank;
  if (
    !main ||
    isOtherNamespace(instance, main) ||
    (isHostDefault && defaultServiceOf(winnerOf(shared, 'routing', 'plan', ownerOf(main))) === null)
  ) {
    warn(instance, 'CanaryWithoutMain', `the canary is ignored: no Ingress in its namespace serves ${title}`);
  } else if (winner !== rank) {
    warn(instance, 'CanaryTaken', `${title} already has the canary ${ownerOf(winner)}`);
  } else {
    return parseRank(main).name;
  }
  return undefined;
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
