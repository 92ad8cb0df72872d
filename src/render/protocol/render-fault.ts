import type { InstanceId } from './keys.js';

/** What `fail()` tells the object's author besides the reason. Each is one printable line. */
export interface FaultDetails {
  /** The rejected value, ready to print: shortened, and quoted if it is a string. Never taken from a Secret. */
  readonly value?: string | undefined;
  readonly expected?: string | undefined;
  readonly fix?: string | undefined;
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
  /** The component that has derived the field: it is not so in the stored object. */
  readonly derivedBy?: string;
  /** The render's own time bound ended it, or its heap or size bound. */
  readonly bound?: 'time' | 'heap' | 'size';
}

export const LATE = 'timeout ';

/** Identity of the fault of an object whose instance of this component ran when a render's time was up. */
export function lateFault(component: string): string {
  return LATE + component;
}
