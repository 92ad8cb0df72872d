import type { ObjectRef, QuarantineEntry } from './objects.js';

/** An instance that observed the object, and the read through which it did. */
export interface Reader extends ObjectRef {
  readonly component: string;
  /** `find ingresses shop/web`, `list ingresses`, `get services shop`. */
  readonly through: string;
}

/** Lines of an output, first and last counted from 1; or a whole file of a directory, which has none. */
export type WrittenLines =
  | { readonly output: string; readonly from: number; readonly to: number }
  | { readonly output: string; readonly from?: never; readonly to?: never };

/** A key that an instance contends for. Values are not told: they may be another tenant's. */
export interface Claim {
  readonly kind: 'publication' | 'unique' | 'backend' | 'profile';
  readonly cell: string;
  readonly key: string;
  readonly rank: string;
  readonly won: boolean;
  /** Undefined: a backend that waits for publications of which none has won. */
  readonly winner: (ObjectRef & { readonly component: string; readonly rank: string }) | undefined;
  /** Who has the key when the winner is gone. */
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
  /** How others see the object, where a component derives it: which one, and the fields in which it differs from what is stored. */
  readonly derived: { readonly by: string; readonly fields: readonly string[] } | undefined;
  readonly readers: readonly Reader[];
  readonly instances: readonly ExplainedInstance[];
}
