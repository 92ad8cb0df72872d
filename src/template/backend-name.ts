import { type SafeText, safeText, textOf } from './safe-text.js';

/** A declared backend that text names: whether that declaration is in force is known when all have been made. */
export interface BackendReference {
  readonly name: string;
  /** Key of the instance that declares it. */
  readonly owner: string;
  /** Place among the backends that the instance declares, from 0. */
  readonly call: number;
}

/** Begins and ends a reference in text; the configuration refuses templates that hold it, and no value brings it in. */
const MARK = '\u0001';
const BETWEEN = '\u0002';

const names = new WeakSet<object>();
const NONE: readonly never[] = [];

/** What stands for the backend's name in text until the plan is settled. Only what `backend()` has given can be one. */
export function backendName({ name, owner, call }: BackendReference): SafeText {
  const made = safeText(MARK + [name, String(call), ...owner.split('\0')].join(BETWEEN) + MARK);
  names.add(made);
  return made;
}

export function isBackendName(value: object): boolean {
  // Nearly every value is an ordinary object, which the first test excludes faster.
  return textOf(value) !== undefined && names.has(value);
}

/** JSON of a value that holds such names, different from that of every value that holds others, or none; they follow it. */
export function jsonWithNames(value: unknown): string {
  const found: string[] = [];
  const json = JSON.stringify(value, (_, part: unknown) => {
    const name = textOf(part);
    if (name !== undefined) found.push(name);
    return name ?? (typeof part === 'string' ? `=${part}` : part);
  });
  return `\n${json}${found.join('')}`;
}

export function referencesIn(text: string): readonly BackendReference[] {
  if (!text.includes(MARK)) return NONE;
  return text.split(MARK).flatMap((part, at) => (at % 2 === 1 ? referenceOf(part) : []));
}

function referenceOf(part: string): BackendReference {
  const [name = '', call = '', ...owner] = part.split(BETWEEN);
  return { name, owner: owner.join('\0'), call: Number(call) };
}

/** Whether a line with these references is written, by what is in force. */
export type IsInForce = (reference: BackendReference) => boolean;

/** The text with the names in it; a line that names a backend whose declaration is not in force is left out. */
export function withBackendNames(text: string, isInForce: IsInForce): string {
  if (!text.includes(MARK)) return text;
  const lines = text.split('\n').filter((line) => isWritten(line, isInForce));
  return lines.map((line) => line.split(MARK).map(namePart).join('')).join('\n');
}

export function isWritten(line: string, isInForce: IsInForce): boolean {
  return referencesIn(line).every(isInForce);
}

function namePart(part: string, at: number): string {
  return at % 2 === 1 ? referenceOf(part).name : part;
}
