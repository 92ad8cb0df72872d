import type { Evidence, ObjectRef } from './objects.js';
import type { FaultDetails } from './render-fault.js';

export interface BlamedRef extends ObjectRef {
  /** Undefined if no API server has stored the object. */
  readonly uid?: string | undefined;
}

/**
 * What a refused line shows about the object that wrote it.
 * - `proven`: no other object's text can be the cause.
 * - `suspected`: the line is new, but so is other text that the checker read before it, or the checker is not HAProxy.
 * - `unchanged`: the line has passed before, so the cause is probably another object's change.
 */
export type Blame = 'proven' | 'suspected' | 'unchanged';

/** A checker message or a template fault, traced to an object, a field and a template line. */
export interface TracedFault extends FaultDetails {
  /** Identifies the fault independently of its line in the output. */
  readonly id: string;
  readonly object: BlamedRef | undefined;
  /** Key of the instance that failed, or that wrote the line or file. */
  readonly instance?: string | undefined;
  readonly evidence?: Evidence | undefined;
  readonly blame?: Blame;
  readonly field: string | undefined;
  /** The component that derived the field, whose stored value differs. */
  readonly derivedBy?: string;
  /** The template, or the snippet that it calls; line and column of its file count from 1. */
  readonly template:
    { readonly name: string; readonly file: string; readonly line: number; readonly column: number } | undefined;
  readonly excerpt: string | undefined;
  /** The line of the output at fault; undefined for a sensitive one. */
  readonly rendered: string | undefined;
  /** Where a checker other than HAProxy has found it, such as "rules/a.yml, line 5". */
  readonly at?: string | undefined;
  readonly text: string;
}
