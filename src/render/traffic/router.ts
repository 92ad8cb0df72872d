import { BoundedRegex } from '../../util/bounded-regex.js';
import { parseInstanceKey } from '../protocol/keys.js';
import type { CertificateRecord, Condition, Declaration, PathRegex, RouteRecord } from './declaration.js';
import { certificateOwnerOf, type Handoff, handoffOf, sharingOf } from './handoffs.js';
import { patternsOf, singleLabelPatternsOf } from './hosts.js';
import { RouteSieve } from './route-sieve.js';
import { first, matchKey, prefixesIn, reversed, routeKey, scan, type TrafficIndex } from './traffic-index.js';

export type Route = Declaration<'route'>;
export type Listener = Declaration<'listener'>;

/** The requests of one entry point that have a host, a path and some conditions. A single request has an exact path. */
export type Requests = Pick<
  RouteRecord,
  'entryPoint' | 'host' | 'path' | 'pathType' | 'regex' | 'method' | 'headers' | 'query'
>;

export interface Resolution {
  readonly listener: Listener | undefined;
  readonly route: Route | undefined;
  /** Set if the requests leave the entry point that has their ports. */
  readonly handoff?: Handoff;
}

const PATH_ORDER = { exact: 0, regex: 1, prefix: 1, 'string-prefix': 1, default: 2 };
/** With more routes than this, a lookup does not try them one by one. */
export const FEW_ROUTES = 32;
const compiled = new WeakMap<object, BoundedRegex>();

/** Finds the route of requests in the declarations of one render. */
export class Router {
  readonly #sieves = new Map<string, RouteSieve>();

  constructor(
    readonly index: TrafficIndex,
    /** Is told of the work done, and may throw to end it. */
    readonly spend: (steps: number) => void = () => undefined,
  ) {}

  has(route: Route): boolean {
    return this.index.has(routeKey(route));
  }

  listener(entryPoint: string, host: string): Listener | undefined {
    for (const pattern of patternsOf(host)) {
      const found = first(this.index, 'listener', [entryPoint, reversed(pattern)]);
      if (found && (found.record.isSingleLabel !== true || singleLabelPatternsOf(host).includes(pattern))) return found;
    }
    return undefined;
  }

  /** The Secrets of the most specific certificate. A host can have one for each type of key. */
  certificate(entryPoint: string, host: string): string | undefined {
    const served = this.certificates(entryPoint, host);
    return served.length === 0 ? undefined : served.map(({ secret }) => secret).join(', ');
  }

  /** The records of those Secrets. */
  certificates(entryPoint: string, host: string): readonly CertificateRecord[] {
    const owner = certificateOwnerOf(this.index, entryPoint);
    if (owner === undefined) return [];
    for (const pattern of singleLabelPatternsOf(host)) {
      const parts = [owner, reversed(pattern)];
      const winner = first(this.index, 'certificate', parts);
      if (winner === undefined) continue;
      const own = scan(this.index, 'certificate', [...parts, winner.record.rank ?? '', winner.owner]);
      return own.map(({ record }) => record);
    }
    return [];
  }

  /** The route that takes these requests, apart from those that a more specific route takes. */
  resolve(requests: Requests): Resolution {
    const main = sharingOf(this.index, requests.entryPoint)?.record.entryPoint;
    if (main === undefined) return this.resolveAt(requests);
    const atMain = { ...requests, entryPoint: main };
    const own = this.resolveAt(atMain);
    const mayTakePath = requests.pathType === 'exact' && requests.entryPoint !== main;
    const table = mayTakePath ? this.listener(requests.entryPoint, requests.host)?.record.table : undefined;
    const handoff = handoffOf(this.index, atMain, own, table);
    if (handoff === undefined) return own;
    // Without a scheme, it is unknown which entry point gets them.
    if (requests.entryPoint === main) return { listener: undefined, route: undefined, handoff };
    return { ...this.resolveAt(requests), handoff };
  }

  /** The same, as if the entry point shared its ports with no other. */
  resolveAt(requests: Requests): Resolution {
    const { entryPoint, host } = requests;
    this.spend(1);
    const listener = this.listener(entryPoint, host);
    if (listener?.record.failure !== undefined) return { listener, route: undefined };
    const candidates = this.onPath(requests, '', host, true);
    if (listener)
      candidates.push(...this.onPath(requests, listener.record.table, listener.record.aliasOf ?? host, true));
    const covering = candidates.filter(({ record }) => this.#covers(record, requests)).sort(byPrecedence);
    // A regular expression may match the path that stands for a set of requests, and still leave most of the set to its own route.
    const isOwn = ({ record }: Route): boolean => samePath(record, requests);
    const isCertain = (route: Route): boolean => isOwn(route) || this.takesAll(route.record, requests);
    const route = requests.pathType !== 'exact' && covering.some(isOwn) ? covering.find(isCertain) : covering[0];
    return { listener, route: route && this.#isReserved(host, route, listener) ? undefined : route };
  }

  /** Whether the host has more specific owners than the name by which the route matches it. */
  #isReserved(host: string, { record, owner }: Route, listener: Listener | undefined): boolean {
    if (record.skipsReservedHosts !== true) return false;
    const matched =
      record.table !== undefined && listener?.record.aliasOf !== undefined ? listener.record.host : record.host;
    for (const pattern of patternsOf(host)) {
      if (pattern === matched) break;
      const reservation = first(this.index, 'reservation', [pattern])?.record;
      if (reservation) return reservation.namespaces?.includes(parseInstanceKey(owner).namespace) === false;
    }
    return false;
  }

  /**
   * The routes of a table whose host includes this one, and whose path may include that of the requests.
   * @param mustCover Routes that do not take all of the requests may be left out.
   */
  onPath(requests: Requests, table: string, host: string, mustCover = false): Route[] {
    const { entryPoint } = requests;
    const routes: Route[] = [];
    if (first(this.index, 'route', [entryPoint, table]) === undefined) return routes;
    for (const pattern of patternsOf(host)) {
      const parts = [entryPoint, table, reversed(pattern)];
      if (first(this.index, 'route', parts) === undefined) continue;
      // Regular expressions have the empty path.
      for (const path of prefixesIn(this.index, parts, `${samplePath(requests)}/`, this.spend)) {
        const found = mustCover
          ? this.#mayCover([...parts, path], requests)
          : scan(this.index, 'route', [...parts, path]);
        this.spend(found.length);
        for (const route of found) routes.push(route);
      }
    }
    return routes;
  }

  #mayCover(parts: readonly string[], requests: Requests): readonly Route[] {
    const key = parts.join('\0');
    let sieve = this.#sieves.get(key);
    if (sieve === undefined) {
      const routes = scan(this.index, 'route', parts);
      if (routes.length <= FEW_ROUTES) return routes;
      this.spend(routes.length);
      sieve = this.#sieves.getOrInsert(key, new RouteSieve(routes));
    }
    const paths = [true, false].map((isWhole) => decodedFor({ isWhole }, samplePath(requests)));
    return sieve.pass(requests, paths);
  }

  #covers(route: RouteRecord, requests: Requests): boolean {
    return this.missingCondition(route, requests) === undefined && this.coversPath(route, requests);
  }

  coversPath(route: Requests, requests: Requests): boolean {
    const path = samplePath(requests);
    if (route.pathType === 'exact') return requests.pathType === 'exact' && path === route.path;
    if (route.pathType === 'string-prefix') return path.startsWith(route.path);
    if (route.regex === undefined) return `${path}/`.startsWith(route.path);
    if (route.regex.source === requests.regex?.source) return true;
    return this.matches(route.regex, path);
  }

  /** @param path In the form of `pathKey`. */
  matches(expression: PathRegex, path: string): boolean {
    const decoded = decodedFor(expression, path);
    if (!decoded.toLowerCase().startsWith(expression.prefix.toLowerCase())) return false;
    return this.#run(expression, (regex) => regex.test(decoded));
  }

  /** Whether a route that covers the sample path of the requests matches all their paths. In doubt, it does not. */
  takesAll({ regex: expression, path: literal }: RouteRecord, { path, pathType, regex: own }: Requests): boolean {
    // A literal path has only one case.
    if (expression === undefined) return own === undefined || own.isWhole === true || literal === '/';
    const start = decodedFor(expression, own?.prefix ?? path);
    // A prefix also has the path without its final slash.
    const bare = pathType === 'prefix' && start !== '/' ? start.slice(0, -1) : undefined;
    return this.#run(expression, (regex) => regex.mustContinue(start) && (bare === undefined || regex.test(bare)));
  }

  /** Whether an expression may match some of the paths of a prefix. */
  reaches(expression: PathRegex, prefix: string): boolean {
    const decoded = decodedFor(expression, prefix);
    return this.#run(expression, (regex) => regex.test(decoded.slice(0, -1)) || regex.mayContinue(decoded));
  }

  /** The first condition of a route that the requests do not meet, in words. */
  missingCondition(route: Requests, requests: Requests): string | undefined {
    if (route.method !== undefined && route.method !== requests.method) return `the method ${route.method}`;
    const unmet = (wanted: readonly Condition[] = [], given: readonly Condition[] = []): string | undefined =>
      wanted.find((condition) => !given.some((one) => this.implies(one, condition)))?.name;
    const header = unmet(route.headers, requests.headers);
    if (header !== undefined) return `a certain value of the header ${header}`;
    const parameter = unmet(route.query, requests.query);
    return parameter === undefined ? undefined : `a certain value of the query parameter ${parameter}`;
  }

  /** Whether every request that meets one condition meets the other. */
  implies(given: Condition, wanted: Condition): boolean {
    if (given.name !== wanted.name) return false;
    if ((given.isRegex === true) === (wanted.isRegex === true)) return given.value === wanted.value;
    const bytes = Buffer.from(given.value).toString('latin1');
    return wanted.isRegex === true && this.#run(wanted, (regex) => regex.test(bytes));
  }

  #run(declared: PathRegex | Condition, test: (regex: BoundedRegex) => boolean): boolean {
    const [source, isWhole] = 'source' in declared ? [declared.source, declared.isWhole] : [declared.value, true];
    const regex = compiled.getOrInsertComputed(declared, () => new BoundedRegex(asBytes(source), isWhole));
    const isMatch = test(regex);
    this.spend(regex.steps >> 4);
    return isMatch;
  }
}

/** An expression for the whole path sees a control character as "?". */
function decodedFor({ isWhole }: Pick<PathRegex, 'isWhole'>, path: string): string {
  const printable = isWhole === true ? path.replace(/%(?:[01].|7F)/g, '?') : path;
  return printable.replace(/%([0-9A-F]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** HAProxy matches bytes, not characters. */
function asBytes(source: string): string {
  return source.replace(/[^\0-\x7f]/gu, (character) => `(?:${Buffer.from(character).toString('latin1')})`);
}

/**
 * An expression for the start of a path stands for its literal prefix. One for the whole path, and a string prefix, stand
 * for a longer path that no route can have.
 */
export function samplePath({ path, pathType, regex }: Requests): string {
  if (pathType === 'string-prefix') return `${path}*`;
  if (regex === undefined) return path;
  return (regex.prefix || '/') + (regex.isWhole === true ? '*' : '');
}

function samePath(left: Requests, right: Requests): boolean {
  if (left.pathType !== right.pathType) return false;
  return left.regex === undefined ? left.path === right.path : left.regex.source === right.regex?.source;
}

export function sameMatch(left: Requests, right: Requests): boolean {
  return left.host === right.host && samePath(left, right) && matchKey(left) === matchKey(right);
}

/**
 * The order of Gateway API. A regular expression counts like a prefix of its length. A string prefix comes just after the
 * prefix with the same path.
 */
export function byPrecedence(left: Route, right: Route): number {
  const one = scoresOf(left.record);
  const other = scoresOf(right.record);
  const difference = one.map((score, at) => (other[at] ?? 0) - score).find((found) => found !== 0);
  if (difference !== undefined) return difference;
  const a = `${left.record.rank ?? ''}\0${left.owner}`;
  const b = `${right.record.rank ?? ''}\0${right.owner}`;
  return a === b ? 0 : a < b ? -1 : 1;
}

function scoresOf(record: RouteRecord): readonly number[] {
  const { precedenceHost: host = record.host, path, pathType, regex, method, headers = [], query = [] } = record;
  return [
    host.startsWith('*') ? host.length : 1000,
    -PATH_ORDER[pathType],
    regex?.length ?? regex?.source.length ?? Math.max(path.length - (pathType === 'string-prefix' ? 0.5 : 1), 1),
    method === undefined ? 0 : 1,
    headers.length,
    query.length,
  ];
}
