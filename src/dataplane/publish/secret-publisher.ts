import type { Logger } from 'pino';
import type { ApiCall, ApiClient } from '../../cluster/client/api-client.js';
import { ApiError, hasStatus, ignoreMissing } from '../../cluster/client/api-error.js';
import { honorRetryAfter } from '../../cluster/client/retry-after.js';
import { OccurrenceEncoder } from './occurrence-encoder.js';
import type { Publication } from './publication.js';
import { indexText, type OccurrenceIndex, packPart, parseIndex, partName } from './published-occurrence.js';
import { messageOf } from '../../util/system-error.js';

export const PUBLISHED_LABEL = 'rendergate.dev/published';

export interface SecretPublisherOptions {
  readonly client: Pick<ApiClient, 'json'>;
  readonly namespace: string;
  /** Name of the index Secret; the parts' names begin with it. */
  readonly secret: string;
  readonly log: Pick<Logger, 'warn'>;
}

/** Reads a packed part, by its digest. */
export type PackedParts = ReadonlyMap<string, () => Promise<Buffer>>;

interface Metadata {
  readonly name: string;
  readonly resourceVersion?: string;
}

interface IndexSecret {
  readonly metadata: Metadata;
  readonly data?: Readonly<Record<string, string>>;
}

interface SecretList {
  readonly items: readonly { readonly metadata: Metadata }[] | null;
}

/** The Secrets that exist. It is valid while the index has the revision that this process wrote. */
interface Inventory {
  readonly names: readonly string[];
  readonly listedAt: number;
  readonly resourceVersion?: string | undefined;
}

/** A list makes the API server read every part, so it is repeated only this often. It finds parts that were deleted. */
const RELIST_MS = 60_000;

/**
 * Publishes occurrences as Secrets, for HAProxies in other Pods. It writes the missing parts first and then the index,
 * so that an index never names a missing part. The previous occurrence's parts stay, since a follower may be reading
 * them. Older ones are removed.
 */
export class SecretPublisher {
  readonly #encoder = new OccurrenceEncoder();
  readonly #client: SecretPublisherOptions['client'];
  #index: OccurrenceIndex | undefined;
  #inventory: Inventory | undefined;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(private readonly options: SecretPublisherOptions) {
    this.#client = honorRetryAfter(options.client);
  }

  /** Rejects if the index was not written, also because the signal aborted. Followers then keep their configuration. */
  publish(publication: Publication, occurrence: string, signal?: AbortSignal): Promise<{ readonly path: string }> {
    return this.#enqueue(async () => {
      const { index, parts } = await this.#encoder.encode(publication, occurrence);
      const packed = new Map([...parts].map(([digest, read]) => [digest, () => read().then(packPart)]));
      return this.#store(index, packed, signal);
    });
  }

  /** The same for an occurrence that is already encoded. */
  async store(index: OccurrenceIndex, parts: PackedParts, signal: AbortSignal): Promise<void> {
    await this.#enqueue(() => this.#store(index, parts, signal));
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(work);
    this.#queue = result.catch(() => undefined);
    return result;
  }

  async #store(index: OccurrenceIndex, parts: PackedParts, signal?: AbortSignal): Promise<{ readonly path: string }> {
    const { namespace, secret } = this.options;
    const path = `secret ${namespace}/${secret}`;
    try {
      const stored = await this.#readIndex(signal);
      const { names: existing, listedAt } = await this.#takeInventory(stored, signal);
      await this.#writeParts(parts, new Set(existing), signal);
      const { metadata } = await this.#writeIndex(index, stored, signal);
      this.#index = index;
      const keep = new Set([secret, ...partNames(secret, index), ...partNames(secret, indexOf(stored))]);
      const old = existing.filter((name) => !keep.has(name));
      const names = new Set([...existing.filter((name) => keep.has(name)), ...partNames(secret, index)]);
      this.#inventory = { names: [...names], listedAt, resourceVersion: metadata.resourceVersion };
      await this.#remove(old, index, signal).catch((error: unknown) => this.#logNotRemoved(error, signal));
      return { path };
    } catch (error) {
      throw new Error(`Cannot publish ${index.occurrence} to ${path}: ${explain(error, namespace)}`, { cause: error });
    }
  }

  /** Whether the last publication still exists completely. Returns true if that cannot be determined. */
  async isIntact(signal: AbortSignal): Promise<boolean> {
    const index = this.#index;
    if (index === undefined) return false;
    try {
      const names = new Set(await this.#names(signal));
      const isWhole = partNames(this.options.secret, index).every((name) => names.has(name));
      if (!isWhole) this.#inventory = undefined;
      return isWhole && (await this.#isCurrent(index, signal));
    } catch {
      return true;
    }
  }

  /** Clears the inventory, so that the attempt after a failed publication lists again. */
  async #takeInventory(stored: IndexSecret | undefined, signal: AbortSignal | undefined): Promise<Inventory> {
    const known = this.#inventory;
    this.#inventory = undefined;
    const now = performance.now();
    const isOurs = known?.resourceVersion !== undefined && known.resourceVersion === stored?.metadata.resourceVersion;
    return isOurs && now - known.listedAt < RELIST_MS ? known : { names: await this.#names(signal), listedAt: now };
  }

  async #writeParts(parts: PackedParts, existing: ReadonlySet<string>, signal: AbortSignal | undefined): Promise<void> {
    for (const [digest, read] of parts) {
      const name = partName(this.options.secret, digest);
      if (existing.has(name)) continue;
      const data = { part: (await read()).toString('base64') };
      const body = { ...this.#secret({ name }), immutable: true, data };
      await this.#call({ method: 'POST', path: this.#path(), body }, signal).catch(async (error: unknown) => {
        if (!hasStatus(error, 409)) throw error;
        // A part that already exists is the same one, because parts are immutable and named by content. But a
        // concurrent update of a ResourceQuota also causes a 409, so verify that it exists.
        await this.#call({ path: this.#path(name) }, signal);
      });
    }
  }

  /**
   * Uses the resourceVersion from before the first part was written. That rejects a former leader's late write, whose
   * parts the new leader may have removed.
   */
  #writeIndex(
    index: OccurrenceIndex,
    stored: IndexSecret | undefined,
    signal: AbortSignal | undefined,
  ): Promise<IndexSecret> {
    const { secret } = this.options;
    const data = { 'index.json': Buffer.from(indexText(index)).toString('base64') };
    const body = { ...this.#secret({ name: secret, ...versionOf(stored) }), data };
    if (stored === undefined) return this.#call({ method: 'POST', path: this.#path(), body }, signal);
    return this.#call({ method: 'PUT', path: this.#path(secret), body }, signal);
  }

  #readIndex(signal: AbortSignal | undefined): Promise<IndexSecret | undefined> {
    return this.#call<IndexSecret>({ path: this.#path(this.options.secret) }, signal).catch(ignoreMissing);
  }

  /** The index sorts first, so it never names a deleted part. */
  async removeAll(signal: AbortSignal): Promise<void> {
    await this.#delete((await this.#names(signal)).toSorted(), signal);
  }

  async #remove(names: readonly string[], index: OccurrenceIndex, signal: AbortSignal | undefined): Promise<void> {
    // Another leader may have published while this process was paused, and may use these parts again.
    if (names.length === 0 || !(await this.#isCurrent(index, signal))) return;
    await this.#delete(names, signal);
  }

  async #delete(names: readonly string[], signal: AbortSignal | undefined): Promise<void> {
    for (const name of names)
      await this.#call({ method: 'DELETE', path: this.#path(name) }, signal).catch(ignoreMissing);
  }

  /** The names of the index and of all parts. */
  async #names(signal: AbortSignal | undefined): Promise<readonly string[]> {
    const query = { labelSelector: `${PUBLISHED_LABEL}=${this.options.secret}` };
    const accept = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';
    const { items } = await this.#call<SecretList>({ path: this.#path(), query, accept }, signal);
    return items?.map(({ metadata }) => metadata.name) ?? [];
  }

  /** The publication has succeeded despite this failure. */
  #logNotRemoved(error: unknown, signal: AbortSignal | undefined): void {
    this.#inventory = undefined;
    signal?.throwIfAborted();
    const { namespace, log } = this.options;
    const effect = 'they stay until the next publication';
    log.warn({ namespace, problem: explain(error, namespace), effect }, 'old published Secrets not removed');
  }

  async #isCurrent(index: OccurrenceIndex, signal: AbortSignal | undefined): Promise<boolean> {
    const current = indexOf(await this.#readIndex(signal));
    return current !== undefined && indexText(current) === indexText(index);
  }

  #call<T>(call: ApiCall, signal: AbortSignal | undefined): Promise<T> {
    return this.#client.json<T>({ ...call, ...(signal === undefined ? {} : { signal }) });
  }

  #secret(metadata: Metadata): object {
    const labels = { [PUBLISHED_LABEL]: this.options.secret, 'app.kubernetes.io/managed-by': 'rendergate' };
    return { apiVersion: 'v1', kind: 'Secret', type: 'Opaque', metadata: { ...metadata, labels } };
  }

  #path(name?: string): string {
    const base = `/api/v1/namespaces/${this.options.namespace}/secrets`;
    return name === undefined ? base : `${base}/${name}`;
  }
}

function partNames(secret: string, index: OccurrenceIndex | undefined): readonly string[] {
  return index?.parts.map((digest) => partName(secret, digest)) ?? [];
}

function versionOf(stored: IndexSecret | undefined): { readonly resourceVersion?: string } {
  const version = stored?.metadata.resourceVersion;
  return version === undefined ? {} : { resourceVersion: version };
}

/** Undefined for an invalid index, which is then overwritten. */
function indexOf(stored: IndexSecret | undefined): OccurrenceIndex | undefined {
  try {
    return parseIndex(Buffer.from(stored?.data?.['index.json'] ?? '', 'base64').toString('utf8'));
  } catch {
    return undefined;
  }
}

function explain(error: unknown, namespace: string): string {
  const message = messageOf(error);
  if (!(error instanceof ApiError)) return message;
  if (error.status === 403)
    return `${message}; give the service account get, list, create, update and delete on secrets in ${namespace}`;
  if (error.status === 404) return `${message}; create the namespace ${namespace}`;
  if (error.status === 409) return `${message}; another replica published concurrently`;
  return message;
}
