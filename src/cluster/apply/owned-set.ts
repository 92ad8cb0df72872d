import { randomUUID } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { HOST_OWNERSHIP } from '../../config/shipped-contract.js';
import type { ApiCall, ApiClient } from '../client/api-client.js';
import { hasStatus, ignoreMissing } from '../client/api-error.js';
import { FIELD_MANAGER, keyOf } from './applied-object.js';
import { retriedCall } from '../client/retried-call.js';

const zip = promisify(gzip);
const unzip = promisify(gunzip);

/** The uid of each owned object, by `keyText`. It is '' if the object is claimed but its creation is unconfirmed. */
export type OwnedObjects = ReadonlyMap<string, string>;

/** By key: the `refKey` of the object that each one is rendered for, '' for none. Older records have no sources. */
export type OwnedSources = ReadonlyMap<string, string>;

export interface OwnedRecord {
  readonly objects: OwnedObjects;
  readonly sources: OwnedSources;
}

export interface OwnedSetOptions {
  readonly client: Pick<ApiClient, 'answer'>;
  readonly namespace: string;
}

interface StoredSet {
  readonly metadata: { readonly resourceVersion: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly binaryData?: Readonly<Record<string, string>>;
}

const CONFIG_MAP = 'rendergate-applied';
const FORMAT = 'rendergate.dev/owned/v1';
const FIELD = 'owned.json.gz';
/** An annotation that is unique to each write. It identifies a write whose response was lost. */
const WRITE_ID = 'rendergate.dev/write';
/** The API server takes 1 MiB; at about 50 bytes an object that is some 20,000 objects. */
const MAX_BYTES = 1024 * 1024 - 4096;

/**
 * The deletion lineage (docs/internals/architecture.md#rollout): a ConfigMap that lists each object from before its
 * creation until it is gone. After a crash, the next leader prunes exactly those objects. Writes carry the
 * resourceVersion, so a former leader cannot overwrite its successor's record.
 */
export class OwnedSet {
  #resourceVersion: string | undefined;
  #stored = '';

  constructor(private readonly options: OwnedSetOptions) {}

  /** Throws if the record is unreadable. Nothing may be applied without it. */
  async read(signal: AbortSignal): Promise<OwnedRecord> {
    const current = await this.#get(signal);
    this.#resourceVersion = current?.metadata.resourceVersion;
    const packed = current?.binaryData?.[FIELD];
    this.#stored = packed === undefined ? '' : (await unzip(Buffer.from(packed, 'base64'))).toString('utf8');
    return this.#stored === '' ? { objects: new Map(), sources: new Map() } : parsed(this.#stored);
  }

  /** Does nothing if the record is unchanged. */
  async write({ objects, sources }: OwnedRecord, signal: AbortSignal): Promise<void> {
    const sorted = [...objects].sort(([a], [b]) => (a < b ? -1 : 1));
    const { own = [], lasting } = Object.groupBy(sorted, ([key]) => (outlastsRollback(key) ? 'lasting' : 'own'));
    const partOf = (entries: readonly [string, string][]): StoredPart => ({
      objects: Object.fromEntries(entries),
      // In the order of the objects: repeating their keys would double the size.
      sources: entries.map(([key]) => sources.get(key) ?? null),
    });
    const text = JSON.stringify({ format: FORMAT, ...partOf(own), lasting: lasting && partOf(lasting) });
    if (text === this.#stored || (objects.size === 0 && this.#stored === '')) return;
    const packed = (await zip(text)).toString('base64');
    if (packed.length > MAX_BYTES)
      throw new Error(`the record of ${objects.size} applied objects takes more than 1 MiB; render fewer resources`);
    await this.#put(packed, signal);
    this.#stored = text;
  }

  async #get(signal: AbortSignal): Promise<StoredSet | undefined> {
    const call = { path: this.#path(CONFIG_MAP), signal };
    return (await retriedCall<StoredSet>(this.options.client, call).catch(ignoreMissing))?.value;
  }

  async #put(packed: string, signal: AbortSignal): Promise<void> {
    const version = this.#resourceVersion;
    const labels = { 'app.kubernetes.io/managed-by': 'rendergate' };
    const annotations = { [WRITE_ID]: randomUUID() };
    const revision = version === undefined ? {} : { resourceVersion: version };
    const metadata = { name: CONFIG_MAP, labels, annotations, ...revision };
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, binaryData: { [FIELD]: packed } };
    const call = {
      ...(version === undefined
        ? ({ method: 'POST', path: this.#path() } as const)
        : ({ method: 'PUT', path: this.#path(CONFIG_MAP) } as const)),
      query: { fieldManager: FIELD_MANAGER },
      body,
      signal,
    };
    const stored = await this.#send(call, annotations[WRITE_ID]);
    this.#resourceVersion = stored.metadata.resourceVersion;
  }

  /** A retry gets a conflict if the first attempt succeeded but its response was lost. The write's id detects that. */
  async #send(call: ApiCall & { readonly signal: AbortSignal }, writeId: string): Promise<StoredSet> {
    try {
      return (await retriedCall<StoredSet>(this.options.client, call)).value;
    } catch (error) {
      const current = hasStatus(error, 409) ? await this.#get(call.signal) : undefined;
      if (current?.metadata.annotations?.[WRITE_ID] === writeId) return current;
      throw error;
    }
  }

  #path(name?: string): string {
    const base = `/api/v1/namespaces/${this.options.namespace}/configmaps`;
    return name === undefined ? base : `${base}/${name}`;
  }
}

interface StoredPart {
  readonly objects?: Readonly<Record<string, string>>;
  readonly sources?: readonly (string | null)[];
}

interface StoredRecord extends StoredPart {
  readonly format?: string;
  /** A release without default host ownership ignores this field. It may not delete these objects, and must not try. */
  readonly lasting?: StoredPart;
}

function outlastsRollback(key: string): boolean {
  const { resource, name } = keyOf(key);
  return resource === 'configmaps' && HOST_OWNERSHIP.rendered.test(name);
}

function parsed(text: string): OwnedRecord {
  const { format, lasting = {}, ...own } = JSON.parse(text) as StoredRecord;
  if (format !== FORMAT || typeof own.objects !== 'object')
    throw new Error(`the record of applied objects has the format ${String(format)}, which this version can't read`);
  const parts = [own, lasting];
  const known = parts.flatMap(({ objects = {}, sources = [] }) =>
    Object.keys(objects).flatMap((key, at) => {
      const source = sources[at];
      return typeof source === 'string' ? [[key, source] as const] : [];
    }),
  );
  return { objects: new Map(parts.flatMap(({ objects = {} }) => Object.entries(objects))), sources: new Map(known) };
}
