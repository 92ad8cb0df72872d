// Most expressions, such as /api(/|$)(.*), only test a prefix. On a host that has no others, each Ingress claims its
// prefixes and writes their keys in paths.map, so a change leaves the keys of the others alone.
// Any other host gets one table (regex-routes.ts).
import { type Rank, winnerOf } from '../../common/cells.js';
import { ownerOf } from '../../common/claims.js';
import type { Instance } from '../../common/instance.js';
import { type RouteReader, routeValue } from '../canary/backends.js';
import { hostCell, routeKey } from '../claims.js';
import type { IngressPlan, PathRule } from '../types.js';
import { activeRoutes, prefixesOf, regexOwner, routeLength } from './route-patterns.js';

export interface Row {
  route: PathRule;
  rank: Rank;
  tieBreaker: string;
  backend: string;
  prefixes: string[] | undefined;
}

interface PrefixClaim {
  /** The smallest belongs to the expression that is tried first. */
  order: string;
  backend: string;
  writer: Rank;
}

declare module '../../common/cells.js' {
  interface RoutingCells {
    /** By rank. */
    'uses-regex': true;
  }
  interface Cells {
    prefixes: {
      /** By HOST/PREFIX. */
      prefix: PrefixClaim;
      /** By rank: the prefixes that the Ingress has claimed. */
      'claimed-prefixes': { host: string; prefixes: string[] }[];
      /** By host. */
      'needs-table': true;
      /** Has one key for each `UNIT` of the host's lines. */
      [cell: `size of ${string}`]: true;
    };
  }
}

const UNIT = 100;
/** Only the owner of a table can enforce its limit of 900,000 characters, so a host near that limit gets one. */
const MAX_UNITS = 8192;
/** A key reads the claims of all shorter ones. */
const MAX_PREFIX_LENGTH = 128;
/** For all hosts of one Ingress. It keeps the publications within their limit. */
const MAX_CLAIMS_LENGTH = 200_000;
const ORDER_BASE = 99_999_999;

/** The routes of one Ingress that a host's expressions compete with. */
export function rowsOf(instance: RouteReader, host: string, rank: Rank): Row[] {
  const plan = winnerOf(instance.shared, 'routing', 'plan', ownerOf(rank));
  return activeRoutes(instance, plan, host, plan.hosts.find((one) => one.host === host)?.routes ?? [])
    .filter(({ route }) => !route.exact || route.regex !== undefined)
    .map(({ route, tieBreaker }) => ({
      route,
      rank,
      tieBreaker,
      backend: routeValue(instance, plan, routeKey(host, route), route.backend),
      prefixes: prefixesOf(route),
    }));
}

export function needsTable({ shared }: Pick<Instance, 'shared'>, host: string): boolean {
  return shared.select('prefixes', 'needs-table', host) ?? shared.exceeds('prefixes', `size of ${host}`, MAX_UNITS);
}

export function claimPrefixes(instance: RouteReader, plan: IngressPlan): void {
  const { shared } = instance;
  const claimed = [];
  let room = MAX_CLAIMS_LENGTH;
  for (const { host } of plan.hosts) {
    const rows = claimedRanks(instance, host, plan.rank).flatMap((rank) => rowsOf(instance, host, rank));
    const claims = rows.flatMap(({ route, tieBreaker, backend, prefixes = [] }, index) => {
      const order = `${ORDER_BASE - 2 * routeLength(route)} ${tieBreaker} ${String(index).padStart(6, '0')}`;
      return prefixes.map((prefix) => ({ key: host + prefix, prefix, order, backend, writer: plan.rank }));
    });
    room -= JSON.stringify(claims).length;
    if (room < 0 || rows.some(({ prefixes }) => !prefixes?.every(({ length }) => length <= MAX_PREFIX_LENGTH))) {
      shared.publish('needs-table', host, true);
      continue;
    }
    for (const { key, order, backend, writer } of claims)
      shared.publish('prefix', key, { order, backend, writer }, { rank: order, title: null });
    const size = claims.reduce((sum, { key, backend }) => sum + `~${key} ${backend}\n`.length, 0);
    for (let at = 0; at < size; at += UNIT) shared.publish(`size of ${host}`, `${plan.rank} ${at}`, true);
    if (claims.length > 0) claimed.push({ host, prefixes: [...new Set(claims.map(({ prefix }) => prefix))] });
  }
  shared.publish('claimed-prefixes', plan.rank, claimed);
}

/** The oldest Ingress with expressions also claims for the host's Ingresses without any. */
function claimedRanks(instance: RouteReader, host: string, rank: Rank): Rank[] {
  const { shared } = instance;
  const owner = regexOwner(instance, host);
  if (owner !== rank) return owner === undefined ? [] : [rank];
  const all = shared.selectValues('routing', hostCell(host));
  return all.filter((other) => other === rank || !shared.select('routing', 'uses-regex', other));
}

/** Entries of paths.map. The tree finds the longest prefix, but the longest expression has to win. */
export function claimedEntries(
  instance: RouteReader,
  plan: IngressPlan | undefined,
): { key: string; backend: string }[] {
  const { shared } = instance;
  const claimed = plan?.regex ? (shared.select('prefixes', 'claimed-prefixes', plan.rank) ?? []) : [];
  return claimed.flatMap(({ host, prefixes }) =>
    (needsTable(instance, host) ? [] : prefixes).flatMap((prefix) => {
      if (winnerOf(shared, 'prefixes', 'prefix', host + prefix).writer !== plan?.rank) return [];
      const { backend } = [...prefix]
        .flatMap((_, at) => shared.select('prefixes', 'prefix', host + prefix.slice(0, at + 1)) ?? [])
        .reduce((first, other) => (other.order < first.order ? other : first));
      return { key: `~${host}${prefix}`, backend };
    }),
  );
}
