import { hash } from 'node:crypto';
import type { HttpRequest } from '../../template/http-request.js';
import { SEPARATOR } from '../../store/snapshot.js';
import { indexVectors } from '../../store/key-index.js';
import type { StoreChange } from '../../store/object-store.js';
import type { Path } from '../../store/json-path.js';
import type { ObjectRef } from './objects.js';

/**
 * Keys of graph nodes. Parts are joined by NUL, which no part may contain, so two reads never share a key and instance
 * keys sort in canonical order: component, source, namespace, name. All other keys start with `?`, because a component
 * may be named `find`.
 */
const joined = (kind: string, ...parts: readonly string[]): string => [`?${kind}`, ...parts].join(SEPARATOR);

/** Bounds the cache, because tenants choose the names of namespaces and cells. */
const MAX_PREFIXES = 1_000;

/**
 * Shares the prefixes of keys that differ only in their last part. V8 allocates each piece of a concatenated string, and a
 * cold render keeps the key of every read.
 */
class PrefixCache {
  readonly #prefixes = new Map<string, Map<string, string>>();

  constructor(private readonly kind: string) {}

  of(first: string, second: string): string {
    const group = this.#prefixes.getOrInsertComputed(first, () => new Map());
    let prefix = group.get(second);
    if (prefix === undefined) {
      if (group.size >= MAX_PREFIXES) group.clear();
      group.set(second, (prefix = [this.kind, first, second, ''].join(SEPARATOR)));
    }
    return prefix;
  }
}

const objects = new PrefixCache('');
const selected = new PrefixCache('?select');

/** The suffix of all keys about one object. Compute it once when building several. */
export const objectPart = (alias: string, namespace: string, name: string): string =>
  objects.of(alias, namespace) + name;

export const listKey = (alias: string): string => `?list${SEPARATOR}${alias}`;
export const getKey = (alias: string, prefix: readonly string[]): string => joined('get', alias, ...prefix);
export const findKeyOf = (object: string): string => `?find${object}`;
export const findKey = (alias: string, namespace: string, name: string): string =>
  findKeyOf(objectPart(alias, namespace, name));
export const selectKey = (group: string, cell: string, key: string): string => selected.of(group, cell) + key;
export const selectValuesKey = (group: string, cell: string): string => joined('values', group, cell);
/** Whether the key's publications are ranked. */
export const rankingKey = (group: string, cell: string, key: string): string => joined('ranking', group, cell, key);
export const countKey = (group: string, cell: string): string => joined('count', group, cell);
/** Whether that count is above a power of two. */
export const exceedsKey = (group: string, cell: string, limit: number): string =>
  joined('exceeds', group, cell, String(limit));
/** Whether the winning value is this text. */
export const selectsKey = (group: string, cell: string, key: string, text: string): string =>
  joined('selects', group, cell, key, text);
/** A longer text, such as a file, would make that key expensive. */
export const isSelectable = (value: unknown): value is string =>
  typeof value === 'string' && value.length <= 1_024 && !value.includes(SEPARATOR);
/** The declaration of a backend, or of a profile, that is in force. */
export const backendKey = (name: string): string => joined('backend', name);
export const profileKey = (name: string): string => joined('profile', name);

/** The content of a URL. Headers can hold credentials, so the key has only their digest. */
export function httpKey(
  url: string,
  headers: HttpRequest['headers'],
  { isPersistent, document, isUnordered, steady, isRare }: Partial<HttpRequest> = {},
): string {
  const digest = Object.keys(headers).length === 0 ? '' : hash('sha256', JSON.stringify(headers));
  const options = [
    ...(isPersistent ? ['persistent'] : []),
    ...(isUnordered ? ['unordered'] : []),
    ...(isRare ? ['rarely'] : []),
    ...(steady === undefined ? [] : [`steady=${hash('sha256', JSON.stringify(steady))}`]),
    ...(document === undefined ? [] : [`document=${hash('sha256', document)}`]),
  ];
  return joined('http', url, [...options, digest].join(' '));
}

/** Whether a moment has passed. */
export const clockKey = (moment: number): string => CLOCK + moment;
const CLOCK = `?clock${SEPARATOR}`;

export function isClockKey(key: string): boolean {
  return key.startsWith(CLOCK);
}

/** The context of bindings templates: `extraContext`. */
export const CONTEXT_KEY = '?context';
/** Whether the API server knows the optional resource. */
export const presenceKey = (alias: string): string => joined('presence', alias);
/** The props of a component's instances for an alias, or the absence of such instances. */
export const bindingKey = (component: string, alias: string): string => joined('binding', component, alias);
/** Which components with `whenAnyPathExists` run for objects of an alias, where bindings decide it. */
export const gatesKey = (alias: string): string => joined('gates', alias);

const RAW = 'raw ';

/**
 * The alias of the stored objects, where a component derives them and the plain alias names the derived view. It cannot
 * clash, because no alias contains a space.
 */
export const rawAlias = (alias: string): string => RAW + alias;
/** The alias of the objects as they are stored. */
export const storedAlias = (derivable: ReadonlySet<string>, alias: string): string =>
  derivable.has(alias) ? rawAlias(alias) : alias;
const isRaw = (alias: string): boolean => alias.startsWith(RAW);
/** The inverse of `rawAlias`. */
export const aliasOf = (alias: string): string => (isRaw(alias) ? alias.slice(RAW.length) : alias);

/** The kind of read and its arguments: `find`, alias, namespace, name. */
export function parseInputKey(key: string): readonly string[] {
  return key.slice(1).split(SEPARATOR);
}

/** A URL for messages. The query is dropped, because it may contain secrets. */
export function urlLabel(url: string): string {
  const { origin, pathname } = new URL(url);
  return origin + pathname;
}

/** An input for messages: `find ingresses shop/web`, `get services shop as stored`, `select routing route x`. */
export function describeInput(key: string): string {
  const [kind = '', first = '', ...rest] = parseInputKey(key);
  if (kind === 'http') return `http ${urlLabel(first)}`;
  if (kind === 'clock') return `clock ${new Date(Number(first)).toISOString()}`;
  const side = isRaw(first) ? ' as stored' : '';
  if (kind !== 'find') return [kind, aliasOf(first), ...rest].join(' ') + side;
  const [namespace = '', name = ''] = rest;
  return `find ${objectLabel(aliasOf(first), namespace, name)}${side}`;
}

/** Query that tells which components with `whenAnyPathExists` are active for an object. */
export const signatureKeyOf = (object: string): string => SIGNATURE + object;
const SIGNATURE = '?signature';

export function isSignatureKey(key: string): boolean {
  return key.startsWith(SIGNATURE);
}

/** Query that renders a component's bindings template. */
export const bindingsKey = (component: string): string => BINDINGS + component;
const BINDINGS = `?bindings${SEPARATOR}`;

export function parseBindingsKey(key: string): string {
  return key.slice(BINDINGS.length);
}

const MARK = '?'.charCodeAt(0);

export function isInstanceKey(key: string): boolean {
  return key.charCodeAt(0) !== MARK;
}

export function parseSignatureKey(key: string): ObjectRef {
  const [alias = '', namespace = '', name = ''] = key.slice(SIGNATURE.length + 1).split(SEPARATOR);
  return { alias, namespace, name };
}

/** One component instance: component x source x namespace x name. */
export interface InstanceId {
  readonly component: string;
  readonly source: string;
  readonly namespace: string;
  readonly name: string;
}

export function instanceKey(id: InstanceId): string {
  return id.component + objectPart(id.source, id.namespace, id.name);
}

export function parseInstanceKey(key: string): InstanceId {
  const [component = '', source = '', namespace = '', name = ''] = key.split(SEPARATOR);
  return { component, source, namespace, name };
}

/** The object that the instance runs for. */
export function objectOfInstance({ source: alias, namespace, name }: InstanceId): ObjectRef {
  return { alias, namespace, name };
}

export function instanceKeyOf(component: string, { alias, namespace, name }: ObjectRef): string {
  return component + objectPart(alias, namespace, name);
}

export function isInstanceOf(id: InstanceId | undefined, ref: ObjectRef): boolean {
  return id !== undefined && refKey(objectOfInstance(id)) === refKey(ref);
}

/** `backends of ingresses shop/web`, for messages only. */
export function instanceLabel({ component, source, namespace, name }: InstanceId): string {
  return `${component} of ${objectLabel(source, namespace, name)}`;
}

export function refLabel({ alias, namespace, name }: ObjectRef): string {
  return objectLabel(alias, namespace, name);
}

/** `ingresses shop/web`, `ingressclasses haproxy`, or only the alias for a resource projection. */
export function objectLabel(alias: string, namespace: string, name: string): string {
  if (name === '') return alias;
  return namespace === '' ? `${alias} ${name}` : `${alias} ${namespace}/${name}`;
}

/** Key of an object among all stores. */
export function identityKey(alias: string, namespace: string, name: string): string {
  return `${alias}${SEPARATOR}${namespace}${SEPARATOR}${name}`;
}

export function refKey(ref: ObjectRef): string {
  return identityKey(ref.alias, ref.namespace, ref.name);
}

/**
 * The inputs that a change can affect: its identity, the list, and every prefix of its old and new key vectors. Reads that
 * found nothing are inputs too, so a creation invalidates them.
 */
export function inputsOfChange(change: StoreChange, paths: readonly Path[]): readonly string[] {
  const keys = new Set([findKey(change.alias, change.namespace, change.name), listKey(change.alias)]);
  for (const object of [change.before, change.after]) {
    if (object === undefined) continue;
    for (const vector of indexVectors(object, paths)) {
      for (let length = 1; length <= vector.length; length++) keys.add(getKey(change.alias, vector.slice(0, length)));
    }
  }
  return [...keys];
}
