// A canary has no backend of its own. Its servers join the backend of the main Ingress with weight 0, and `use-server`
// picks one. So every rule and counter of the main Ingress applies, and the frontend does not know about canaries.
/** @import { Settings } from './annotations.js' */
/** @import { Backend, Canary, Instance, Plan, Server } from './types.js' */
import { fail, sha256 } from 'rendergate';
import { NGINX_PREFIX, PREFIX } from './annotation-table.js';
import { annotationField } from './annotations.js';
import { isOtherNamespace, ownerOf, routeKey } from './claims.js';
import { accessSettings } from './ingress-rules.js';
import { objectKey, warn } from './instance.js';
import { defaultHosts } from './route-patterns.js';
import { stableSubset } from './server-budget.js';
import { MAX_SERVERS, serversOf, withStableIds } from './servers.js';
import { upstreamOf } from './upstream.js';

/** @typedef {{ backends: Backend[], keys: string[], rank: string, threshold: number }} CanaryPlan */

/** A weight becomes a share of this number. */
export const WEIGHT_SCALE = 1000000;

/**
 * Publishes the claims of a canary. They are keyed by namespace, so that it cannot take another tenant's requests.
 * @param {Instance} instance
 * @param {Settings} settings
 * @param {Pick<Plan, 'backends' | 'fallback' | 'hosts'>} rules
 * @param {string} rank
 */
export function publishCanary(instance, settings, rules, rank) {
  const {
    shared,
    renderSubject: { namespace },
  } = instance;
  const { canaryWeight: weight = 0, canaryWeightTotal: total = 100 } = settings;
  if (weight > total) {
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
  const claims = [
    ...rules.hosts.flatMap(({ host, routes }) =>
      routes.map((route) => ({ host, key: routeKey(host, route), index: route.backend })),
    ),
    ...defaultHosts(rules).map((host) => ({ host, key: `=${host}`, index: rules.fallback ?? 0 })),
  ];
  for (const { host, key, index } of claims) {
    const backend = rules.backends[index] ?? null;
    shared.publish('canary-host', `${namespace} ${host}`, true);
    shared.publish(
      'canary',
      `${namespace} ${key}`,
      { access, backend, cookie, header, pattern, rank, value },
      { rank },
    );
  }
  const threshold = Math.ceil((weight * WEIGHT_SCALE) / total);
  shared.publish('canary-plan', objectKey(instance), {
    backends: rules.backends,
    keys: claims.map(({ key }) => key),
    rank,
    threshold,
  });
}

/**
 * @param {Instance} instance
 * @param {Plan} plan
 */
export function hasCanary({ shared, renderSubject }, { hosts }) {
  const names = hosts.length === 0 ? ['*'] : hosts.map(({ host }) => host);
  return names.some((host) => shared.select('routing', 'canary-host', `${renderSubject.namespace} ${host}`));
}

/**
 * @param {Instance} instance
 * @param {string} key
 * @returns {Canary | undefined}
 */
function canaryOf({ shared, renderSubject }, key) {
  return shared.select('routing', 'canary', `${renderSubject.namespace} ${key}`);
}

/**
 * The canaries of a backend, each with its servers and the indexes of its routes.
 * @param {Instance} instance
 * @param {{ key: string }[]} routes
 * @param {Settings} settings Those of the main Ingress.
 * @param {Server[]} mainServers
 */
export function canariesOf(instance, routes, settings, mainServers) {
  /** @type {Map<string, Canary & { routes: number[] }>} */
  const canaries = new Map();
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
    const { protocol, servers } = upstreamOf({ ...instance, event: () => undefined }, canary.backend, settings);
    const first = all.length;
    all = [...all, ...servers.map((server) => ({ ...server, name: serverName(canary.backend, server) }))];
    // Ids have to be unique in the whole backend.
    return { ...canary, protocol, servers: (servers[0]?.id ? withStableIds(all) : all).slice(first) };
  });
}

/**
 * The name differs from that in the main Service, which can have the same Pod.
 * @param {Backend} backend
 * @param {Server} server
 */
function serverName({ name }, { address }) {
  return `canary-${sha256(name).slice(0, 8)}_${address.replace(/[[\]]/g, '')}`;
}

/**
 * The entries of canary.map for a canary Ingress.
 * @param {Instance} instance
 */
export function canaryEntries(instance) {
  /** @type {CanaryPlan | undefined} */
  const plan = instance.shared.select('routing', 'canary-plan', objectKey(instance));
  if (!plan) return [];
  const mains = new Set(plan.keys.flatMap((key) => mainOf(instance, plan, key) ?? []));
  for (const main of mains) warnAboutOwnSettings(instance, main);
  /** @type {Instance['event']} */
  const event = (type, reason, message) =>
    instance.event(type, reason, message.replace('get a 503', 'go to the main Service'));
  return plan.backends.flatMap((backend) => {
    const servers = stableSubset(serversOf({ ...instance, event }, backend), MAX_SERVERS);
    return [
      [`${backend.name}/weight`, plan.threshold],
      [`${backend.name}/servers`, servers.length],
      ...servers.map((server, i) => [`${backend.name}/${i}`, serverName(backend, server)]),
    ];
  });
}

/**
 * The name of the main Ingress of a route. Warns if the canary gets none of its requests.
 * @param {Instance} instance
 * @param {CanaryPlan} plan
 * @param {string} key
 */
function mainOf(instance, { rank }, key) {
  const { shared } = instance;
  const title = key.replace(/^=/, '');
  const isHostDefault = !key.includes('/') && key !== '=*';
  const main = isHostDefault ? shared.select('routing', 'host', title) : shared.select('routing', 'route', key);
  const winner = canaryOf(instance, key)?.rank ?? rank;
  if (
    !main ||
    isOtherNamespace(instance, main) ||
    (isHostDefault && shared.select('routing', 'plan', ownerOf(main)).fallback === null)
  ) {
    warn(instance, 'CanaryWithoutMain', `the canary is ignored: no Ingress in its namespace serves ${title}`);
  } else if (winner !== rank) {
    warn(instance, 'CanaryTaken', `${title} already has the canary ${ownerOf(winner)}`);
  } else {
    return ownerOf(main).split('/')[1];
  }
  return undefined;
}

/**
 * Rollout tools copy the annotations of the main Ingress, so only those that differ are reported.
 * @param {Instance} instance
 * @param {string} main
 */
function warnAboutOwnSettings(instance, main) {
  const inherited = instance.resources.ingresses.find(instance.renderSubject.namespace, main)?.metadata.annotations;
  const ignored = Object.entries(instance.item.metadata.annotations)
    .filter(([key, value]) => (key.startsWith(PREFIX) || key.startsWith(NGINX_PREFIX)) && inherited?.[key] !== value)
    .map(([key]) => key.slice(key.indexOf('/') + 1))
    .filter((name) => !name.startsWith('canary'));
  if (ignored.length === 0) return;
  warn(instance, 'CanarySettingIgnored', `a canary has the settings of ${main}; ignored: ${ignored.join(', ')}`);
}
