// The routing table of a host whose regular expressions test more than a prefix, or near its size limit. It has the paths
// of all the host's Ingresses, and the oldest one that turns expressions on writes it.
//
// Its lines are in regex.map, which HAProxy tries in order. If all rows that fit only test a prefix, they are keys in the
// prefix tree of paths.map instead.
import { fail, unique } from 'rendergate';
import { type Rank, winnerOf } from '../../common/cells.js';
import { namespaceOf, ownerOf } from '../../common/claims.js';
import type { PlanReader } from '../../common/instance.js';
import { blocking, denialOptions } from '../../common/prerequisites.js';
import { literalPrefix, MATCH_LIMIT } from '../../common/regex.js';
import { type RouteReader, routeValue } from '../canary/backends.js';
import { hostCell } from '../claims.js';
import { needsTable, type Row, rowsOf } from './prefix-expressions.js';
import { inRegexOrder, regexOwner, routePattern } from './route-patterns.js';
import { unroutedBackendOf } from '../snippets/server-snippets.js';
import type { IngressPlan } from '../types.js';

interface Table {
  host: string;
  rows: Row[];
}

type TableReader = RouteReader & Partial<PlanReader>;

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
 * @param instance With `event`, it reports the Ingresses that do not fit.
 */
export function prefixEntries(
  instance: TableReader,
  plan: IngressPlan | undefined,
): { key: string; backend: string }[] {
  return tablesOf(instance, plan).flatMap(({ host, rows }) => {
    if (rows.some(({ prefixes }) => !prefixes)) return [{ key: `~${host}/`, backend: '~' }];
    const firstRows = new Map<string, number>();
    rows.forEach(({ prefixes = [] }, i) => prefixes.forEach((one) => firstRows.set(one, firstRows.get(one) ?? i)));
    // The tree finds the longest prefix, but the longest expression has to win.
    return [...firstRows.keys()].map((key) => {
      const matching = [...key].map((_, i) => firstRows.get(key.slice(0, i + 1)) ?? Infinity);
      return { key: `~${host}${key}`, backend: rows[Math.min(...matching)]?.backend ?? 'no-route' };
    });
  });
}

/** Entries of regex.map. Each starts with its host, so no request reaches the expression of another host. */
export function regexEntries(instance: TableReader, plan: IngressPlan | undefined): { key: string; backend: string }[] {
  return tablesOf(instance, plan)
    .filter(({ rows }) => rows.some(({ prefixes }) => !prefixes))
    .flatMap(({ host, rows }) => [...rows, ...defaultRows(instance, host)].map(lineWriter(host)));
}

/** Returns a function that takes the rows of a host in order, and gives the line of each. */
function lineWriter(host: string): (row: Row) => { key: string; backend: string } {
  const start = `${MATCH_LIMIT}^${host.replace(/[.*]/g, '\\$&')}(?=/)`;
  const backtracking: Row[] = [];
  return (row: Row) => {
    // A client can make an expression exceed the match limit. That must not lead it to another Ingress of the namespace,
    // with other access rules, so this line repeats such expressions and fails with them.
    const earlier = backtracking.filter(
      (one) => one.rank !== row.rank && namespaceOf(one.rank) === namespaceOf(row.rank) && overlap(one, row),
    );
    const guards = earlier.map(({ route }) => `(?!${routePattern(route)})`).join('');
    if (mayBacktrack(row)) backtracking.push(row);
    return { key: `${start}(?=${routePattern(row.route)})${guards}`, backend: row.backend };
  };
}

/** The first host with which the tables exceed a limit, if any. */
function overfullHost(instance: TableReader, tables: Table[]): string | undefined {
  let length = 0;
  const fits = (key: string, { backend }: Row): boolean =>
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
 * @param owner A rank.
 */
function fitTables(instance: TableReader, tables: Table[], owner: Rank): Table[] {
  if (overfullHost(instance, tables) === undefined) return tables;
  const kept = new Map<string, 'served' | 'closed'>();
  const keptTables = () => tables.map(({ host, rows }) => ({ host, rows: keptRows(rows, kept) }));
  const tryToKeep = (ranks: Rank[], state: 'served' | 'closed'): string | undefined => {
    for (const rank of ranks) kept.set(rank, state);
    const host = overfullHost(instance, keptTables());
    if (host !== undefined) for (const rank of ranks) kept.delete(rank);
    return host;
  };
  const keepWhatFits = (ranks: Rank[]) => {
    const host = tryToKeep(ranks, 'served');
    const [rank] = ranks;
    if (host === undefined || rank === undefined) return;
    if (ranks.length > 1) {
      keepWhatFits(ranks.slice(0, ranks.length >> 1));
      keepWhatFits(ranks.slice(ranks.length >> 1));
    } else if (rank === owner) {
      fail('spec.rules', tooMany(host), LIMIT_DETAILS);
    } else {
      if (winnerOf(instance.shared, 'routing', 'plan', ownerOf(rank)).restricted) tryToKeep(ranks, 'closed');
      const message = `${ownerOf(owner)}: ${tooMany(host)}, so the paths of ${ownerOf(rank)} are not served`;
      const deny = { field: 'spec.rules', reason: `${tooMany(host)} to add ${ownerOf(rank)}`, ...LIMIT_DETAILS };
      const prerequisite = blocking('remove other paths of the host', 'add these');
      instance.event?.('Warning', 'LimitExceeded', message, denialOptions({ ...deny, prerequisite }));
    }
  };
  keepWhatFits([owner]);
  keepWhatFits(
    unique(tables.flatMap(({ rows }) => rows.map(({ rank }) => rank)).filter((one) => one !== owner)).sort(),
  );
  return keptTables();
}

/** A closed row refuses all that its path may match, so that another Ingress does not serve it without its access rules. */
function keptRows(rows: Row[], kept: Map<string, 'served' | 'closed'>): Row[] {
  return rows.flatMap((row) => {
    const state = kept.get(row.rank);
    if (state !== 'closed') return state ? [row] : [];
    if (!mayBacktrack(row)) return [{ ...row, backend: 'no-route' }];
    const prefix = literalPrefix(row.route.regex ?? '') || '/';
    return [{ ...row, route: { ...row.route, regex: prefix }, backend: 'no-route', prefixes: [prefix] }];
  });
}

function tooMany(host: string): string {
  return `the Ingresses of ${host} have too many regular expressions`;
}

function mayBacktrack({ route, prefixes }: Row): boolean {
  return route.regex !== undefined && !prefixes;
}

/** @param rows Two rows. */
function overlap(...rows: Row[]): boolean {
  const [one = '', other = ''] = rows.map(({ route }) => literalPrefix(route.regex ?? route.path.slice(0, -1)));
  return one.startsWith(other) || other.startsWith(one);
}

function tablesOf(instance: TableReader, plan: IngressPlan | undefined): Table[] {
  if (!plan?.regex) return [];
  const owned = plan.hosts.filter(({ host }) => regexOwner(instance, host) === plan.rank && needsTable(instance, host));
  const tables = owned.map(({ host }) => ({ host, rows: tableRows(instance, host) }));
  return fitTables(instance, tables, plan.rank);
}

/** In the order in which they are tried. */
function tableRows(instance: TableReader, host: string): Row[] {
  return inRegexOrder(
    instance.shared.selectValues('routing', hostCell(host)).flatMap((rank) => rowsOf(instance, host, rank)),
  );
}

function defaultRows(instance: TableReader, host: string): Row[] {
  const { shared } = instance;
  const rank = host === '*' ? shared.select('routing', 'route', '=*') : shared.select('routing', 'host', host);
  if (rank === undefined) return [];
  const plan = shared.select('routing', 'plan', ownerOf(rank));
  if (!plan) return [];
  const backend =
    plan.fallback === null
      ? unroutedBackendOf({ shared }, host)
      : routeValue(instance, plan, `=${host}`, plan.fallback);
  return backend === undefined
    ? []
    : [{ route: { backend: 0, exact: false, path: '/' }, rank, tieBreaker: rank, backend, prefixes: ['/'] }];
}
