import type { ApiCall } from '../../../src/cluster/client/api-client.js';
import { ApiError } from '../../../src/cluster/client/api-error.js';
import { LINEAGE_LABEL } from '../../../src/cluster/apply/applied-object.js';

interface Held {
  readonly metadata: { readonly uid: string; readonly resourceVersion: string; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

const REPEATED = [{ manager: 'rendergate', operation: 'Apply', fieldsV1: { 'f:metadata': { 'f:labels': { [`f:${LINEAGE_LABEL}`]: {} } } } }]; // prettier-ignore

const COLLECTION = /^\/api\/v1\/namespaces\/[^/]+\/[^/]+$/;

/** All versions of an API group show the same objects. */
const storedAt = (path: string): string => path.replace(/^(\/apis\/[^/]+)\/[^/]+/, '$1');

function staleUid(held: Held | undefined): ApiError {
  if (held === undefined) return new ApiError(409, 'uid mismatch');
  return new ApiError(422, 'metadata.uid: field is immutable', undefined, ['metadata.uid']);
}

/** So much of the API server as an applier needs, for faults that a real one shows only under stress. */
export class AppliedObjectsApi {
  readonly objects = new Map<string, Held>();
  readonly calls: string[] = [];
  /** Told of each call before it is done; throws, or does what another would do just then. */
  before: (call: ApiCall, title: string) => void = () => undefined;
  /** Told of each call once it is done; throws where the answer is lost. */
  after: (title: string) => void | Promise<void> = () => undefined;
  #version = 0;

  async answer<T>(call: ApiCall): Promise<{ readonly status: number; readonly value: T }> {
    call.signal?.throwIfAborted();
    await Promise.resolve();
    const { method = 'GET', path } = call;
    const title = `${method} ${path.split('/').slice(-2).join('/')}`;
    this.calls.push(title);
    this.before(call, title);
    const { status, value } = this.#done(method, storedAt(path), call.body as Held | undefined);
    await this.after(title);
    return { status, value: value as T };
  }

  json = async <T>(call: ApiCall): Promise<T> => (await this.answer<T>(call)).value;

  /** As another manager would make it. */
  make(path: string, metadata: object = {}): void {
    this.#put(path, { metadata: { managedFields: [{ manager: 'kubectl' }], ...metadata } } as unknown as Held);
  }

  #done(method: string, path: string, body: Held | undefined): { readonly status: number; readonly value: object } {
    const held = this.objects.get(path);
    if (method === 'POST') return this.#create(`${path}/${String(body?.metadata['name'])}`, body);
    if (method === 'PATCH') return this.#apply(path, held, body);
    if (method === 'GET' && COLLECTION.test(path)) return { status: 200, value: { items: this.#within(path) } };
    if (held === undefined) throw new ApiError(404, `${path} not found`);
    if (method === 'GET') return { status: 200, value: held };
    if (method === 'DELETE') return { status: 200, value: this.#delete(path, held, body) };
    if (body?.metadata.resourceVersion !== held.metadata.resourceVersion) throw new ApiError(409, 'modified');
    return { status: 200, value: this.#put(path, body) };
  }

  /** Selectors choose everything. A real one says null where a list of metadata is empty. */
  #within(path: string): readonly Held[] | null {
    const items = [...this.objects].flatMap(([name, object]) => (name.startsWith(`${path}/`) ? [object] : []));
    return items.length === 0 ? null : items;
  }

  #create(path: string, body: Held | undefined): { readonly status: number; readonly value: object } {
    if (this.objects.has(path)) throw new ApiError(409, `${path} already exists`);
    return { status: 201, value: this.#put(path, body) };
  }

  #apply(path: string, held: Held | undefined, body: Held | undefined): { status: number; value: object } {
    const uid = body?.metadata.uid;
    if (uid !== undefined && uid !== held?.metadata.uid) throw staleUid(held);
    const managedFields = [...((held?.metadata['managedFields'] as object[] | undefined) ?? []), ...REPEATED];
    const metadata = { ...held?.metadata, ...body?.metadata, uid: held?.metadata.uid, managedFields };
    return { status: held === undefined ? 201 : 200, value: this.#put(path, { ...body, metadata } as unknown as Held) };
  }

  #put(path: string, object: Held | undefined): Held {
    const number = String(++this.#version);
    const metadata = { ...object?.metadata, uid: object?.metadata.uid ?? `uid-${number}`, resourceVersion: number };
    const held = { ...object, metadata };
    this.objects.set(path, held);
    return held;
  }

  /** With finalizers it stays until somebody has run them. */
  #delete(path: string, held: Held, options: Held | undefined): object {
    const { uid = held.metadata.uid } = (options?.['preconditions'] ?? {}) as { readonly uid?: string };
    if (uid !== held.metadata.uid) throw new ApiError(409, 'the uid precondition failed');
    const finalizers = held.metadata['finalizers'] as readonly string[] | undefined;
    if (finalizers !== undefined)
      return this.#put(path, { ...held, metadata: { ...held.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' } });
    this.objects.delete(path);
    return { kind: 'Status' };
  }
}
