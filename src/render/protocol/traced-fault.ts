import type { Evidence, ObjectRef } from './objects.js';
import type { FaultDetails } from './render-fault.js';

export interface BlamedRef extends ObjectRef {
  /** Of the object that the render saw; undefined where no API server has stored it. */
  readonly uid?: string | undefined;
}

/** Where a checker's message or a fault leads: the object, its field, the template line. */
export interface TracedFault extends FaultDetails {
  /** Identity of the fault, the same wherever its line moves to. */
  readonly id: string;
  readonly object: BlamedRef | undefined;
  /** Key of the instance that failed, or that wrote the line or file. */
  readonly instance?: string | undefined;
  readonly evidence?: Evidence | undefined;
  readonly field: string | undefined;
  /** The component that has derived the field: it is not so in the stored object. */
  readonly derivedBy?: string;
  /** The template, or the snippet that it calls; line and column of its file count from 1. */
  readonly template:
    { readonly name: string; readonly file: string; readonly line: number; readonly column: number } | undefined;
  readonly excerpt: string | undefined;
  /** The line of the output at fault; undefined for a sensitive one. */
  readonly rendered: string | undefined;
  readonly text: string;
}
