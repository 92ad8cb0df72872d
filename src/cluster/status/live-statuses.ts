import { refKey } from '../../render/protocol/keys.js';
import type { ListedPart, ObjectChange, ObjectRef } from '../../render/protocol/objects.js';
import { type Fields, isFields, ownedNames } from './status-fields.js';

/** An object's status as the API server last told it. */
export interface LiveStatus {
  readonly ref: ObjectRef;
  readonly uid: string;
  /** The status as JSON. */
  readonly text: string;
  /** FieldsV1 of what our field manager owns of the status, as JSON; undefined: nothing. */
  readonly owned: string | undefined;
  /** Some client has written to the status subresource. Until then, the status holds only the schema's defaults. */
  readonly wasWritten: boolean;
  readonly version: string;
  readonly generation: number | undefined;
}

interface ApiObject {
  readonly metadata?: {
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly generation?: number;
    readonly managedFields?: readonly ManagedFields[];
  };
  readonly status?: unknown;
}

interface ManagedFields {
  readonly manager?: string;
  readonly operation?: string;
  readonly subresource?: string;
  readonly fieldsV1?: Fields;
}

/**
 * The statuses of the resources that we write status to, and nothing else of their objects: the stores leave status out,
 * since it is no input of a render.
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
   * The objects of this part are exactly these, older versions too: the server may have been restored from a backup. Gives
   * the keys of what may have changed.
   */
  listed({ alias, namespace }: ListedPart, changes: readonly ObjectChange[]): readonly string[] {
    if (!this.aliases.has(alias)) return [];
    const before = [...this.#statuses]
      .filter(([, { ref }]) => ref.alias === alias && (namespace === undefined || ref.namespace === namespace))
      .map(([key]) => key);
    for (const key of before) this.#statuses.delete(key);
    return [...before, ...this.changed(changes)];
  }

  changed(changes: readonly ObjectChange[]): readonly string[] {
    return changes.flatMap((change) => (this.aliases.has(change.alias) ? this.#change(change) : []));
  }

  #change({ alias, namespace, name, text }: ObjectChange): readonly string[] {
    const ref = { alias, namespace, name };
    if (text === undefined) this.#statuses.delete(refKey(ref));
    else this.#take(ref, JSON.parse(text) as unknown);
    return [refKey(ref)];
  }

  /** The answer to a write. It must not bring back an object whose deletion the watch has reported meanwhile. */
  answered(ref: ObjectRef, object: unknown): void {
    if (this.#statuses.has(refKey(ref))) this.#take(ref, object);
  }

  /** An object as the API server answered or told it. What was told late is passed over. */
  #take(ref: ObjectRef, object: unknown): void {
    if (!isFields(object)) return;
    const { metadata = {}, status = {} } = object as ApiObject;
    const { uid = '', resourceVersion: version = '', generation, managedFields = [] } = metadata;
    const held = this.#statuses.get(refKey(ref));
    if (held !== undefined && isOlder(version, held.version)) return;
    const owned = this.#ownedOf(managedFields);
    const wasWritten = managedFields.some(({ subresource }) => subresource === 'status');
    this.#statuses.set(refKey(ref), { ref, uid, text: JSON.stringify(status), owned, wasWritten, version, generation });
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

/** Revisions are numbers in practice; where they are not, none is older. */
function isOlder(version: string, held: string): boolean {
  return /^\d{1,30}$/.test(version) && /^\d{1,30}$/.test(held) && BigInt(version) < BigInt(held);
}
