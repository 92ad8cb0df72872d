import type { ObjectRef, QuarantineEntry } from './objects.js';

/** An instance that observed the object, and the read through which it did. */
export interface Reader extends ObjectRef {
  readonly component: string;
  /** `find ingresses shop/web`, `list ingresses`, `get services shop`. */
  readonly through: string;
}

/** A range of lines in an output, counted from 1, or a whole file of a directory output. */
export type WrittenLines =
  | { readonly output: string; readonly from: number; readonly to: number }
  | { readonly output: string; readonly from?: never; readonly to?: never };

/** A key that an instance competes for. Values are omitted, because they may be another tenant's. */
export interface Claim {
  readonly kind: 'publication' | 'unique' | 'backend' | 'profile';
  readonly cell: string;
  readonly key: string;
  readonly rank: string;
  readonly won: boolean;
  /** Undefined for a backend that waits for publications of which none has won. */
  readonly winner: (ObjectRef & { readonly component: string; readonly rank: string }) | undefined;
  /** The instance that would win without the winner. */
  readonly next: (ObjectRef & { readonly component: string; readonly rank: string }) | undefined;
}

export interface ExplainedInstance {
  readonly component: string;
  readonly group: string;
  /** False: the object has none of the paths in the component's whenAnyPathExists. */
  readonly active: boolean;
  /** Everything that its last run read, found or not. */
  readonly reads: readonly string[];
  readonly wrote: readonly WrittenLines[];
  readonly claims: readonly Claim[];
  readonly events: readonly string[];
  /** Its patch of the object's status, as JSON. */
  readonly status: string | undefined;
}

/** What the newest committed render knows of one object. */
export interface Explanation {
  readonly object: ObjectRef;
  readonly stored: boolean;
  readonly quarantine: QuarantineEntry | undefined;
  /** If a component derives the object: that component, and the fields that differ from the stored object. */
  readonly derived: { readonly by: string; readonly fields: readonly string[] } | undefined;
  readonly readers: readonly Reader[];
  readonly instances: readonly ExplainedInstance[];
}
