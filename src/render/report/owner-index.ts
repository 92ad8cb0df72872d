import { isDeepStrictEqual } from 'node:util';
import { changedKeys, SEPARATOR } from '../../store/snapshot.js';
import type { Declaration } from '../traffic/declaration.js';
import { entryPointsWith, handoffAt } from '../traffic/handoffs.js';
import { Router } from '../traffic/router.js';
import { isPrimaryKey, sameDeclaration, scan, type TrafficIndex } from '../traffic/traffic-index.js';

/** The `refKey` of a declaration's object. */
export function ownerKey({ owner }: Pick<Declaration, 'owner'>): string {
  return owner.slice(owner.indexOf(SEPARATOR) + 1);
}

/** The traffic declarations by object, and the objects by host. All objects are given by their `refKey`. */
export class OwnerIndex {
  readonly #declarations = new Map<string, Declaration[]>();
  /** By entry point and host. */
  readonly #routes = new Map<string, Map<string, Declaration[]>>();

  declarationsOf(object: string): readonly Declaration[] {
    return this.#declarations.get(object) ?? [];
  }

  routesOn(entryPoint: string, host: string): readonly Declaration[] {
    return this.#routes.get(entryPoint)?.get(host) ?? [];
  }

  /** Yields after each difference. Returns the objects whose own declarations differ, or those that their routes use. */
  *update(before: TrafficIndex, after: TrafficIndex): Generator<undefined, ReadonlySet<string>> {
    const changed: Declaration[] = [];
    for (const key of changedKeys(before, after)) {
      const was = before.get(key);
      const is = after.get(key);
      if (!isPrimaryKey(key)) continue;
      if (was) this.#edit(was, (list) => list.filter((one) => one !== was));
      if (is) this.#edit(is, (list) => [...list, is]);
      if (!was || !sameDeclaration(was, is)) changed.push(...[was ?? [], is ?? []].flat());
      yield;
    }
    const objects = new Set(changed.map(ownerKey));
    const old = new Router(before);
    const next = new Router(after);
    const visited = new Set<string>();
    for (const declaration of before.size === 0 ? [] : changed) {
      for (const route of this.#dependents(declaration, old, next, visited)) objects.add(ownerKey(route));
      for (const route of this.#forAnyHost(declaration, after, visited)) objects.add(ownerKey(route));
      yield;
    }
    return objects;
  }

  #edit(declaration: Declaration, edit: (list: Declaration[]) => Declaration[]): void {
    const update = (lists: Map<string, Declaration[]>, key: string): void => {
      const list = edit(lists.get(key) ?? []);
      if (list.length > 0) lists.set(key, list);
      else lists.delete(key);
    };
    update(this.#declarations, ownerKey(declaration));
    if (declaration.kind !== 'route') return;
    const { entryPoint, host } = declaration.record;
    const hosts = this.#routes.get(entryPoint) ?? new Map<string, Declaration[]>();
    update(hosts, host);
    if (hosts.size > 0) this.#routes.set(entryPoint, hosts);
    else this.#routes.delete(entryPoint);
  }

  /** On shared ports, a route for any host can depend on the hosts that are handed to its entry point for all its requests. */
  #forAnyHost({ kind, record }: Declaration, index: TrafficIndex, visited: Set<string>): readonly Declaration[] {
    if (kind !== 'handoff' && kind !== 'route' && kind !== 'listener') return [];
    const [main, ...targets] = entryPointsWith(index, record.entryPoint);
    const place = ['any host', main].join(SEPARATOR);
    if (visited.has(place) || (kind !== 'handoff' && record.entryPoint === main)) return [];
    visited.add(place);
    return targets.flatMap((one) => this.routesOn(one, '*'));
  }

  #dependents({ kind, record }: Declaration, old: Router, next: Router, visited: Set<string>): readonly Declaration[] {
    if (kind === 'fault' || kind === 'reservation') return [];
    if (kind === 'backend') return scan(next.index, 'use', [record.name]);
    const { entryPoint, host } = record;
    const place = [kind, entryPoint, host].join(SEPARATOR);
    const aliasOf = kind === 'listener' ? record.aliasOf : undefined;
    const aliased = aliasOf === undefined ? [] : this.routesOn(entryPoint, aliasOf);
    if (visited.has(place)) return aliased;
    visited.add(place);
    const hasNewWinner =
      (kind === 'listener' && old.listener(entryPoint, host) !== next.listener(entryPoint, host)) ||
      (kind === 'certificate' &&
        !isDeepStrictEqual(old.certificates(entryPoint, host), next.certificates(entryPoint, host))) ||
      (kind === 'handoff' && handoffAt(old.index, record) !== handoffAt(next.index, record));
    const entryPoints = [...new Set([old, next].flatMap(({ index }) => entryPointsWith(index, entryPoint)))];
    if (hasNewWinner && host.startsWith('*'))
      return entryPoints.flatMap((one) => [...(this.#routes.get(one)?.values() ?? [])].flat());
    const hosts = [host, ...[old, next].flatMap((router) => router.listener(entryPoint, host)?.record.aliasOf ?? [])];
    return [...aliased, ...hosts.flatMap((name) => entryPoints.flatMap((one) => this.routesOn(one, name)))];
  }
}
