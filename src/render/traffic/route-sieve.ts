import type { Condition, Declaration, RouteRecord } from './declaration.js';

type Route = Declaration<'route'>;
type Match = Pick<RouteRecord, 'regex' | 'headers' | 'query'>;

const ANY = '';
const sourceKey = (source: string): string => `source\0${source}`;
const prefixKey = (prefix: string): string => `prefix\0${prefix}`;

/** Only a condition with the same literal value meets one of these. */
function conditionKeys({ headers = [], query = [] }: Match): string[] {
  const keys = (kind: string, conditions: readonly Condition[]): string[] =>
    conditions.filter(({ isRegex }) => isRegex !== true).map(({ name, value }) => `${kind}\0${name}\0${value}`);
  return [...keys('header', headers), ...keys('query', query)];
}

/**
 * The index keeps all routes of one path, and all expressions of one host, under one key. This sorts many of them by
 * something that a request must have, so that a lookup does not try each.
 */
export class RouteSieve {
  /** The positions of the routes that need a key. */
  readonly #positions = new Map<string, number[]>();
  readonly #prefixLengths = new Set<number>();

  constructor(private readonly routes: readonly Route[]) {
    const needs = routes.map(({ record }) => this.#needsOf(record));
    const users = Map.groupBy(needs.flat(), ([key]) => key);
    const rarity = ([key]: readonly string[]): number => users.get(key)?.length ?? 0;
    for (const [at, own] of needs.entries()) {
      const [rarest = [ANY]] = own.toSorted((one, other) => rarity(one) - rarity(other));
      for (const key of rarest) this.#positions.getOrInsert(key, []).push(at);
    }
  }

  /**
   * The routes that may take the requests, in their order.
   * @param paths The path of the requests, in each form in which an expression can see it.
   */
  pass(requests: Match, paths: readonly string[]): Route[] {
    const starts = paths.flatMap((path) =>
      [...this.#prefixLengths].map((length) => path.toLowerCase().slice(0, length)),
    );
    const keys = [ANY, ...conditionKeys(requests), ...starts.map(prefixKey)];
    if (requests.regex) keys.push(sourceKey(requests.regex.source));
    const positions = new Set(keys.flatMap((key) => this.#positions.get(key) ?? []));
    return [...positions].sort((one, other) => one - other).flatMap((at) => this.routes[at] ?? []);
  }

  /** A request must meet each need, and meets one if it has any of its keys. */
  #needsOf(record: RouteRecord): (readonly string[])[] {
    const needs = conditionKeys(record).map((key) => [key]);
    if (record.pathType !== 'regex' || record.regex === undefined) return needs;
    const prefix = record.regex.prefix.toLowerCase();
    this.#prefixLengths.add(prefix.length);
    return [...needs, [prefixKey(prefix), sourceKey(record.regex.source)]];
  }
}
