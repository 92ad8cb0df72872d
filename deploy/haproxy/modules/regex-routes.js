// The routing table of a host that uses regular expressions. It has the paths of all the host's Ingresses, and the
// oldest one that turns expressions on writes it.
//
// Most expressions, such as /api(/|$)(.*), only test a prefix. A host that has no others gets keys in the prefix tree
// of paths.map. Any other host gets lines in regex.map, which HAProxy tries in order.
/** @import { Plan, PlanReader, Route } from './types.js' */
import { fail, sortBy, unique } from 'rendergate';
import { hostCell, ownerOf, routeKey } from './claims.js';
import { literalPrefix, MATCH_LIMIT } from './regex.js';
import { regexOwner, routeLength, routePattern } from './route-patterns.js';

/** @typedef {{ route: Route, rank: string, backend: string | undefined, prefixes: string[] | undefined }} Row */
/** @typedef {{ host: string, rows: Row[] }} Table */
/** @typedef {Pick<PlanReader, 'shared'> & Partial<PlanReader>} TableReader */

const PREFIX_TEST = /^(\/[\w/~-]*?)(\((?:\?:)?(?:\/\|\$|\$\|\/)\))?(?:(?:\/\?)?(?:\(\.\*\)|\.\*)\$?|\(\/\.\*\)\?)?$/;
const MAX_EXPRESSIONS = 100;
// HAProxy splits a map line that exceeds its buffer.
const MAX_LINE_LENGTH = 8000;
// For all hosts of one owner. In paths.map, this shares `separateLimit` with the comments on lost paths.
const MAX_TABLES_LENGTH = 900000;
const LIMIT_DETAILS = {
  expected:
    `at most ${MAX_EXPRESSIONS} that test more than a prefix, with ${MAX_LINE_LENGTH} characters in all, ` +
    `and ${MAX_TABLES_LENGTH} characters for all paths`,
  fix: 'use paths such as /api(/|$)(.*), or move some to another host',
};

/**
 * Entries of paths.map. The value `~` sends a request on to regex.map.
 * @param {TableReader} instance With `event`, it reports the Ingresses that do not fit.
 * @param {Plan | undefined} plan
 */
export function prefixEntries(instance, plan) {
  return tablesOf(instance, plan).flatMap(({ host, rows }) => {
    if (rows.some(({ prefixes }) => !prefixes)) return [{ key: `~${host}/`, backend: '~' }];
    /** @type {Map<string, number>} */
    const firstRows = new Map();
    rows.forEach(({ prefixes = [] }, i) => prefixes.forEach((one) => firstRows.set(one, firstRows.get(one) ?? i)));
    // The tree finds the longest prefix, but the longest expression has to win.
    return [...firstRows.keys()].map((key) => {
      const matching = [...key].map((_, i) => firstRows.get(key.slice(0, i + 1)) ?? Infinity);
      return { key: `~${host}${key}`, backend: rows[Math.min(...matching)]?.backend };
    });
  });
}

/**
 * Entries of regex.map. Each starts with its host, so no request reaches the expression of another host.
 * @param {TableReader} instance
 * @param {Plan | undefined} plan
 */
export function regexEntries(instance, plan) {
  return tablesOf(instance, plan)
    .filter(({ rows }) => rows.some(({ prefixes }) => !prefixes))
    .flatMap(({ host, rows }) => [...rows, ...defaultRows(instance, host)].map(lineWriter(host)));
}

/**
 * Returns a function that takes the rows of a host in order, and gives the line of each.
 * @param {string} host
 */
function lineWriter(host) {
  const start = `${MATCH_LIMIT}^${host.replace(/[.*]/g, '\\$&')}(?=/)`;
  /** @type {Row[]} */
  const backtracking = [];
  return (/** @type {Row} */ row) => {
    // A client can make an expression exceed the match limit. That must not lead it to an Ingress with other access
    // rules, so this line repeats such expressions and fails with them.
    const earlier = backtracking.filter((one) => one.rank !== row.rank && overlap(one, row));
    const guards = earlier.map(({ route }) => `(?!${routePattern(route)})`).join('');
    if (mayBacktrack(row)) backtracking.push(row);
    return { key: `${start}(?=${routePattern(row.route)})${guards}`, backend: row.backend };
  };
}

/**
 * The first host with which the tables exceed a limit, if any.
 * @param {TableReader} instance
 * @param {Table[]} tables
 */
function overfullHost(instance, tables) {
  let length = 0;
  /** @type {(key: string, row: Row) => boolean} */
  const fits = (key, { backend = '' }) =>
    key.length <= MAX_LINE_LENGTH && (length += key.length + backend.length + 2) <= MAX_TABLES_LENGTH;
  return tables.find(({ host, rows }) => {
    if (rows.every(({ prefixes }) => prefixes)) {
      return !rows.every((row) => row.prefixes?.every((prefix) => fits(`~${host}${prefix}`, row)));
    }
    if (rows.filter(mayBacktrack).length > MAX_EXPRESSIONS) return true;
    const lineOf = lineWriter(host);
    return ![...rows, ...defaultRows(instance, host)].every((row) => fits(lineOf(row).key, row));
  })?.host;
}

/**
 * Keeps the Ingresses that fit, oldest first, so that one Ingress cannot push the table's owner over a limit.
 * @param {TableReader} instance
 * @param {Table[]} tables
 * @param {string} owner A rank.
 * @returns {Table[]}
 */
function fitTables(instance, tables, owner) {
  if (overfullHost(instance, tables) === undefined) return tables;
  /** @type {Map<string, 'served' | 'closed'>} */
  const kept = new Map();
  const keptTables = () => tables.map(({ host, rows }) => ({ host, rows: keptRows(rows, kept) }));
  /** @type {(ranks: string[], state: 'served' | 'closed') => string | undefined} */
  const tryToKeep = (ranks, state) => {
    for (const rank of ranks) kept.set(rank, state);
    const host = overfullHost(instance, keptTables());
    if (host !== undefined) for (const rank of ranks) kept.delete(rank);
    return host;
  };
  /** @param {string[]} ranks */
  const keepWhatFits = (ranks) => {
    const host = tryToKeep(ranks, 'served');
    const [rank] = ranks;
    if (host === undefined || rank === undefined) return;
    if (ranks.length > 1) {
      keepWhatFits(ranks.slice(0, ranks.length >> 1));
      keepWhatFits(ranks.slice(ranks.length >> 1));
    } else if (rank === owner) {
      fail('spec.rules', tooMany(host), LIMIT_DETAILS);
    } else {
      if (instance.shared.select('routing', 'plan', ownerOf(rank)).restricted) tryToKeep(ranks, 'closed');
      const message = `${ownerOf(owner)}: ${tooMany(host)}, so the paths of ${ownerOf(rank)} are not served`;
      const deny = { field: 'spec.rules', reason: `${tooMany(host)} to add ${ownerOf(rank)}`, ...LIMIT_DETAILS };
      instance.event?.('Warning', 'LimitExceeded', message, { deny });
    }
  };
  keepWhatFits([owner]);
  keepWhatFits(
    unique(tables.flatMap(({ rows }) => rows.map(({ rank }) => rank)).filter((one) => one !== owner)).sort(),
  );
  return keptTables();
}

/**
 * A closed row refuses all that its path may match, so that another Ingress does not serve it without its access rules.
 * @param {Row[]} rows
 * @param {Map<string, 'served' | 'closed'>} kept
 * @returns {Row[]}
 */
function keptRows(rows, kept) {
  return rows.flatMap((row) => {
    const state = kept.get(row.rank);
    if (state !== 'closed') return state ? [row] : [];
    if (!mayBacktrack(row)) return [{ ...row, backend: 'no-route' }];
    const prefix = literalPrefix(row.route.regex ?? '') || '/';
    return [{ route: { ...row.route, regex: prefix }, rank: row.rank, backend: 'no-route', prefixes: [prefix] }];
  });
}

/** @param {string} host */
function tooMany(host) {
  return `the Ingresses of ${host} have too many regular expressions`;
}

/** @param {Row} row */
function mayBacktrack({ route, prefixes }) {
  return route.regex !== undefined && !prefixes;
}

/** @param {Row[]} rows Two rows. */
function overlap(...rows) {
  const [one = '', other = ''] = rows.map(({ route }) => literalPrefix(route.regex ?? route.path.slice(0, -1)));
  return one.startsWith(other) || other.startsWith(one);
}

/**
 * @param {TableReader} instance
 * @param {Plan | undefined} plan
 */
function tablesOf(instance, plan) {
  if (!plan?.regex) return [];
  const owned = plan.hosts.filter(({ host }) => regexOwner(instance, host) === plan.rank);
  const tables = owned.map(({ host }) => ({ host, rows: rowsOf(instance, host) }));
  return fitTables(instance, tables, plan.rank);
}

/**
 * Longest first, then oldest first.
 * @param {TableReader} instance
 * @param {string} host
 * @returns {Row[]}
 */
function rowsOf({ shared }, host) {
  const rows = shared.selectValues('routing', hostCell(host)).flatMap((rank) => {
    /** @type {Plan} */
    const { hosts, backends } = shared.select('routing', 'plan', ownerOf(rank));
    return (hosts.find((one) => one.host === host)?.routes ?? [])
      .filter(({ exact, regex }) => !exact || regex)
      .filter((route) => shared.select('routing', 'route', routeKey(host, route)) === rank)
      .map((route) => ({ route, rank, backend: backends[route.backend]?.name, prefixes: prefixesOf(route) }));
  });
  return sortBy(rows, ({ route }) => -routeLength(route));
}

/**
 * @param {TableReader} instance
 * @param {string} host
 * @returns {Row[]}
 */
function defaultRows({ shared }, host) {
  const rank = host === '*' ? shared.select('routing', 'route', '=*') : shared.select('routing', 'host', host);
  /** @type {Plan | undefined} */
  const plan = rank && shared.select('routing', 'plan', ownerOf(rank));
  if (!plan || plan.fallback === null) return [];
  const route = { backend: plan.fallback, exact: false, path: '/' };
  return [{ route, rank, backend: plan.backends[plan.fallback]?.name, prefixes: ['/'] }];
}

/**
 * The lowercase prefixes that are equivalent to a route, if there are any. `$` stands for the end of the path.
 * @param {Route} route
 */
function prefixesOf({ regex, path }) {
  if (regex === undefined) return path === '/' ? ['/'] : undefined;
  const [, prefix, boundary] = PREFIX_TEST.exec(regex.toLowerCase()) ?? [];
  if (prefix === undefined) return undefined;
  return boundary ? [`${prefix}/`, `${prefix}$`] : [prefix];
}
