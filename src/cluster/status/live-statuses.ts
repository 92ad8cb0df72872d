import { refKey } from '../../render/protocol/keys.js';
import { isIn, type ListedPart, type ObjectChange, type ObjectRef } from '../../render/protocol/objects.js';
import { isRecord } from '../../util/is-record.js';
import { ownedNames } from './status-fields.js';
import type { ManagedFields } from '../apply/applied-object.js';

/** The last known status of an object on the API server. */
export interface LiveStatus {
  readonly ref: ObjectRef;
  /** The version that the cluster serves, which can be one of `otherVersions`. */
  readonly apiVersion?: string | undefined;
  readonly uid: string;
  /** The status as JSON. */
  readonly text: string;
  /** The FieldsV1 of the status fields that our field manager owns, as JSON, if there are any. */
  readonly owned: string | undefined;
  /** Some client has written to the status subresource. Until then, the status holds only the schema's defaults. */
  readonly wasWritten: boolean;
  /** Another field manager owns fields of the status. */
  readonly hasOtherOwner: boolean;
  readonly version: string;
  readonly generation: number | undefined;
}

interface ApiObject {
  readonly apiVersion?: string;
  readonly metadata?: {
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly generation?: number;
    readonly managedFields?: readonly ManagedFields[];
  };
  readonly status?: unknown;
}

/**
 * The current statuses of the resources whose status rendergate writes. The stores omit them, since renders do not read
 * them.
 */
export class LiveStatuses {
  readonly #statuses = new Map<string, LiveStatus>();

  constructor(
    private readonly aliases: ReadonlySet<string>,
    private readonly manager: string,
  ) {}

  get(key: string): LiveStatus | undefined {
    return this.#statuses.get(key);
  }

  keys(): Iterable<string> {
    return this.#statuses.keys();
  }

  /**
   * Replaces all objects of this part, even with older revisions: the server may have been restored from a backup.
   * Returns the keys that may have changed.
   */
  listed(part: ListedPart, changes: readonly ObjectChange[]): readonly string[] {
    if (!this.aliases.has(part.alias)) return [];
    const before = [...this.#statuses].filter(([, { ref }]) => isIn(part, ref)).map(([key]) => key);
    for (const key of before) this.#statuses.delete(key);
    return [...before, ...this.changed(changes)];
  }

  changed(changes: readonly ObjectChange[]): readonly string[] {
    return changes.flatMap((change) => (this.aliases.has(change.alias) ? this.#change(change) : []));
  }

  #change({ alias, namespace, name, text }: ObjectChange): readonly string[] {
    const ref = { alias, namespace, name };
    if (text === undefined) this.#statuses.delete(refKey(ref));
    else this.#record(ref, JSON.parse(text) as unknown);
    return [refKey(ref)];
  }

  /** Records the response to a write, unless the watch has reported the object's deletion in the meantime. */
  answered(ref: ObjectRef, object: unknown): void {
    if (this.#statuses.has(refKey(ref))) this.#record(ref, object);
  }

  /** Records an object, unless a newer revision is known. */
  #record(ref: ObjectRef, object: unknown): void {
    if (!isRecord(object)) return;
    const { apiVersion, metadata = {}, status = {} } = object as ApiObject;
    const { uid = '', resourceVersion: version = '', generation, managedFields = [] } = metadata;
    const known = this.#statuses.get(refKey(ref));
    if (known !== undefined && isOlder(version, known.version)) return;
    const owned = this.#ownedOf(managedFields);
    const writers = managedFields.filter(({ subresource }) => subresource === 'status');
    const wasWritten = writers.length > 0;
    const hasOtherOwner = writers.some(({ manager }) => manager !== this.manager);
    const text = JSON.stringify(status);
    this.#statuses.set(refKey(ref), {
      ref,
      apiVersion,
      uid,
      text,
      owned,
      wasWritten,
      hasOtherOwner,
      version,
      generation,
    });
  }

  #ownedOf(entries: readonly ManagedFields[]): string | undefined {
    const own = entries.find(
      ({ manager, operation, subresource }) =>
        manager === this.manager && operation === 'Apply' && subresource === 'status',
    );
    const fields = own?.fieldsV1?.['f:status'];
    return ownedNames(fields).length === 0 ? undefined : JSON.stringify(fields);
  }
}

/** Revisions are numbers in practice. Others are not compared. */
function isOlder(version: string, known: string): boolean {
  return /^\d{1,30}$/.test(version) && /^\d{1,30}$/.test(known) && BigInt(version) < BigInt(known);
}
