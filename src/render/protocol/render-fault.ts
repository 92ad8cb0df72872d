import type { InstanceId } from './keys.js';

/** What `fail()` tells the object's author besides the reason. Each text is one printable line. */
export interface FaultDetails {
  /** The rejected value, ready to print: shortened, and quoted if it is a string. Never taken from a Secret. */
  readonly value?: string | undefined;
  readonly expected?: string | undefined;
  readonly fix?: string | undefined;
  /** A shipped template has rejected the field on purpose, so its place is of no use to the author. */
  readonly isShippedRule?: true | undefined;
}

/** Why an instance, or an output (then `instance` is undefined), could not be rendered. */
export interface RenderFault extends FaultDetails {
  readonly instance: InstanceId | undefined;
  /** What is wrong, in one line. */
  readonly reason: string;
  /** Path in the source object, when known. */
  readonly field?: string;
  readonly place?: { readonly template: string; readonly file: string; readonly line: number; readonly column: number };
  readonly excerpt?: string | undefined;
  /** The component that derived the field, whose stored value differs. */
  readonly derivedBy?: string;
}

export const TIMEOUT_FAULT = 'timeout ';

/** The fault identity for an instance of this component that was running when a render timed out. */
export function timeoutFault(component: string): string {
  return TIMEOUT_FAULT + component;
}

/** Stored among the faults of an object that passed a scoped check and failed a full one. */
export const FOUND_BY_AUDIT = 'audit';
