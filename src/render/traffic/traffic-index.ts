import differences from 'sorted-btree/extended/diffAgainst.js';
import { sameJson } from '../../store/json-value.js';
import { type BTree, emptyTree, SEPARATOR } from '../../store/snapshot.js';
import type { TrafficKind } from '../../template/template-io.js';
import type { ObjectRef } from '../protocol/objects.js';
import type { Declaration, RouteRecord } from './declaration.js';

/**
 * The traffic declarations of all instances. It is persistent, so the time to compare two renders depends only on their
 * differences. `keysOf` has the layout.
 */
export type TrafficIndex = BTree<Declaration>;

export const NO_TRAFFIC: TrafficIndex = emptyTree();

/** The sections of the index, and the kind of declaration in each. */
interface Sections {
  listener: 'listener';
  alias: 'listener';
  certificate: 'certificate';
  route: 'route';
  use: 'route';
  shadowed: 'route';
  backend: 'backend';
  /** By the section that has the servers of the backend. */
  section: 'backend';
  canary: 'canary';
  fault: 'fault';
  reservation: 'reservation';
  handoff: 'handoff';
  sharing: 'handoff';
}

const SECONDARY_STARTS = ['use', 'alias', 'sharing', 'section'].map((section) => section + SEPARATOR);

/** A session's copy-on-write view of the index. */
export class TrafficDraft {
  #own: TrafficIndex | undefined;

  constructor(private readonly base: TrafficIndex) {}

  install(before: readonly Declaration[] = [], after: readonly Declaration[] = []): void {
    if (sameDeclarations(before, after)) return;
    const draft = (this.#own ??= this.base.clone());
    for (const declaration of before) for (const key of keysOf(declaration)) draft.delete(key);
    // Of an instance's declarations with one key, the first counts.
    for (const declaration of after) for (const key of keysOf(declaration)) draft.set(key, declaration, false);
  }

  toIndex(): TrafficIndex {
    return this.#own?.clone() ?? this.base;
  }
}

export function sameDeclarations(left: readonly Declaration[] = [], right: readonly Declaration[] = []): boolean {
  return left.length === right.length && left.every((one, at) => sameDeclaration(one, right[at]));
}

export function sameDeclaration(left: Declaration, right: Declaration | undefined): boolean {
  return left === right || (left.kind === right?.kind && sameJson(left.record, right.record));
}

/** Where several objects declare one thing, the first key wins. */
function keysOf(declaration: Declaration): readonly string[] {
  const { kind, record, owner } = declaration;
  switch (kind) {
    case 'listener': {
      const { entryPoint, host, aliasOf, rank = '' } = record;
      const key = join(kind, entryPoint, reversed(host), rank, owner);
      return aliasOf === undefined ? [key] : [key, join('alias', entryPoint, aliasOf, key)];
    }
    case 'certificate':
      return [join(kind, record.entryPoint, reversed(record.host), record.rank ?? '', owner, record.secret)];
    case 'route': {
      const key = routeKey(declaration);
      const uses = record.backends.map(({ name }) => join('use', name, key));
      return [record.isShadowed === true ? join('shadowed', key) : key, ...uses];
    }
    case 'backend':
      return [
        join(kind, record.name, owner),
        ...(record.section === undefined ? [] : [join('section', record.section, record.name, owner)]),
      ];
    case 'canary':
      return [join(kind, record.entryPoint, record.table ?? '', record.host, record.path, record.pathType, owner)];
    case 'reservation':
      return [join(kind, record.host, owner)];
    case 'handoff': {
      const { entryPoint, host, path = '', table = '', to } = record;
      const key = join(kind, entryPoint, reversed(host), path, table, owner);
      const sharing = host === '*' ? [entryPoint, to.http, to.https] : [];
      return [key, ...sharing.map((one) => join('sharing', one, key))];
    }
    case 'fault':
      return [join(kind, owner.slice(owner.indexOf(SEPARATOR) + 1), owner, JSON.stringify(record))];
  }
}

/** Each declaration has one such key. */
export function isPrimaryKey(key: string): boolean {
  return !SECONDARY_STARTS.some((start) => key.startsWith(start));
}

/** Regular expressions have the empty path, because a lookup has to try all of a host's. */
export function routeKey({ record, owner }: Declaration<'route'>): string {
  const { entryPoint, table = '', host, precedenceHost = '', path, pathType } = record;
  const match = matchKey(record) + precedenceHost;
  return join('route', entryPoint, table, reversed(host), pathType === 'regex' ? '' : path, match, owner);
}

/** What distinguishes the routes of one host and path. */
export function matchKey({ pathType, regex, method, headers = [], query = [] }: Partial<RouteRecord>): string {
  const isPlain = regex === undefined && method === undefined && headers.length + query.length === 0;
  return isPlain ? `${pathType}` : JSON.stringify([pathType, regex?.source, method, headers, query]);
}

function join(...parts: readonly string[]): string {
  return parts.join(SEPARATOR);
}

/** `*.example.com` becomes `com.example.*`, so that the hosts below a wildcard are adjacent. */
export function reversed(host: string): string {
  return host.split('.').reverse().join('.');
}

/** The declarations whose keys have these parts, followed by a part that starts with `start`. */
export function scan<S extends keyof Sections>(
  index: TrafficIndex,
  section: S,
  parts: readonly string[],
  start = '',
): readonly Declaration<Sections[S]>[] {
  const prefix = join(section, ...parts, start);
  const found: Declaration[] = [];
  index.forRange(prefix, `${prefix}\uffff`, false, (_, declaration) => void found.push(declaration));
  return found as Declaration<Sections[S]>[];
}

/** Whether all that `scan` would return pass the test. It stops at the first that does not. */
export function every<S extends keyof Sections>(
  index: TrafficIndex,
  section: S,
  parts: readonly string[],
  test: (declaration: Declaration<Sections[S]>) => boolean,
): boolean {
  const prefix = join(section, ...parts, '');
  for (const [key, declaration] of index.entries(prefix)) {
    if (!key.startsWith(prefix)) break;
    if (!test(declaration as Declaration<Sections[S]>)) return false;
  }
  return true;
}

/** The first declaration that `scan` would return. */
export function first<S extends keyof Sections>(
  index: TrafficIndex,
  section: S,
  parts: readonly string[],
): Declaration<Sections[S]> | undefined {
  const prefix = join(section, ...parts, '');
  const [key, declaration] = index.getPairOrNextHigher(prefix) ?? [];
  return key?.startsWith(prefix) === true ? (declaration as Declaration<Sections[S]>) : undefined;
}

/**
 * The paths of the routes below `parts` with which `text` starts, longest first. Each step takes the greatest path that is
 * not after the text, and shortens the text to what the two have in common.
 */
export function* prefixesIn(
  index: TrafficIndex,
  parts: readonly string[],
  text: string,
  spend: (steps: number) => void,
): Generator<string> {
  const start = join('route', ...parts, '');
  for (let length = text.length; length >= 0;) {
    spend(1);
    const key = index.nextLowerKey(`${start}${text.slice(0, length)}\u0001`);
    if (key?.startsWith(start) !== true) return;
    const path = key.slice(start.length, key.indexOf(SEPARATOR, start.length));
    length = 0;
    while (length < path.length && path[length] === text[length]) length++;
    if (length < path.length) continue;
    yield path;
    length--;
  }
}

export function entryPointsOf(index: TrafficIndex): ReadonlySet<string> {
  const names = new Set<string>();
  for (const section of ['listener', 'route', 'sharing']) {
    let key = index.nextHigherKey(section + SEPARATOR);
    while (key?.startsWith(section + SEPARATOR) === true) {
      const [, name = ''] = key.split(SEPARATOR);
      names.add(name);
      key = index.nextHigherKey(`${join(section, name)}\u0001`);
    }
  }
  return names;
}

export type Difference<Kind extends TrafficKind = TrafficKind> = {
  [K in Kind]: {
    readonly kind: K;
    /** The newer one, unless it was removed. */
    readonly declaration: Declaration<K>;
    readonly change: 'added' | 'removed' | 'changed';
  };
}[Kind];

export interface TrafficDiff {
  readonly was: TrafficIndex;
  readonly is: TrafficIndex;
  readonly differences: readonly Difference[];
  /** Whether both have rendered the same version of an object. Such an object still asks for all that it did. */
  readonly isUnchanged: (object: ObjectRef) => boolean;
}

export function diffOf(
  was: TrafficIndex,
  is: TrafficIndex,
  isUnchanged: TrafficDiff['isUnchanged'] = () => false,
): TrafficDiff {
  return { was, is, differences: was === is ? [] : differencesOf(was, is), isUnchanged };
}

function differencesOf(before: TrafficIndex, after: TrafficIndex): readonly Difference[] {
  const found: Difference[] = [];
  const note = (key: string, declaration: Declaration, change: Difference['change']): void => {
    const { kind } = declaration;
    if (key.startsWith(kind + SEPARATOR)) found.push({ kind, declaration, change } as Difference);
  };
  // sorted-btree is CommonJS, so its default export is nested.
  differences.default<string, Declaration, never>(
    before,
    after,
    (key, was) => note(key, was, 'removed'),
    (key, is) => note(key, is, 'added'),
    (key, was, is) => (sameDeclaration(was, is) ? undefined : note(key, is, 'changed')),
  );
  return found;
}
