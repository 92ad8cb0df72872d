import { distance } from 'fastest-levenshtein';
import { type Document, isMap, isScalar, isSeq, type LineCounter, type Node, type Scalar } from 'yaml';
import type { ConfigDiagnostic } from '../render-config.js';

/** Names of the fields that lead to a place of the document, as zod gives them. */
export type FieldPath = readonly PropertyKey[];

export interface Place {
  readonly line: number;
  readonly column: number;
}

/** More than anybody reads; a generated document that is wrong all over has to end somewhere. */
export const MAX_MISTAKES = 200;

/** Collects mistakes of one document, each with the place of the field in it. */
export class Diagnostics {
  readonly list: ConfigDiagnostic[] = [];
  #told: FieldPath[] = [];
  #settled: readonly FieldPath[] = [];
  #baseAt: (path: FieldPath) => Diagnostics | undefined = () => undefined;

  constructor(
    readonly file: string,
    private document: Document | (() => Document),
    private readonly lines: LineCounter,
    /** What `firstLineAt` would find, for fields where that is known without the document. */
    private readonly firstLines: Readonly<Record<string, number>> = {},
  ) {}

  /** Places mistakes in inherited fields in the document that this one extends. */
  inherit(baseAt: (path: FieldPath) => Diagnostics | undefined): void {
    this.#baseAt = baseAt;
  }

  /** From now on, what may only follow from a mistake that is told already is left out. */
  settle(): void {
    this.#settled = [...this.#settled, ...this.#told];
    this.#told = [];
  }

  /** A mistake in the value of a field, or where the field should be when it is missing. */
  add(path: FieldPath, message: string): void {
    this.#push(path, message, 'value');
  }

  /** A mistake in the name of a field. */
  addToName(path: FieldPath, message: string): void {
    this.#push(path, message, 'key');
  }

  /** A mistake whose place is known better than its path tells. Where the value is not `lost`, nothing follows from it. */
  addAt(offset: number, path: FieldPath, message: string, lost: boolean): void {
    if (this.isFull) return;
    if (lost) this.#told.push(path);
    this.#list(offset, path, message);
  }

  get isFull(): boolean {
    return this.list.length >= MAX_MISTAKES;
  }

  /** The scalar at a path, for the place of a template in the file. */
  scalarAt(path: FieldPath): Scalar | undefined {
    const { node, depth } = this.#nearest(path);
    return depth === path.length && isScalar(node) ? node : undefined;
  }

  /** The line on which the text of the scalar at a path begins. */
  firstLineAt(path: FieldPath): number {
    const known = this.firstLines[fieldName(path)];
    if (known !== undefined) return known;
    const scalar = this.scalarAt(path);
    return scalar === undefined ? 1 : firstLineOf(scalar, this.lines);
  }

  #push(path: FieldPath, message: string, end: 'key' | 'value'): void {
    if (this.isFull || this.#settled.some((told) => isRelated(told, path))) return;
    this.#told.push(path);
    const base = this.#baseAt(path);
    if (base === undefined) return this.#list(this.#nearest(path)[end], path, message);
    // An object of the API server has no file, and its mistakes have no lines.
    const source = this.file === '' ? this : base;
    const note = 'this field is inherited through spec.extends; override it or remove its entry';
    this.#list(source.#nearest(path)[end], path, `${message} (${note})`, source);
  }

  #list(offset: number, path: FieldPath, message: string, source: Diagnostics = this): void {
    this.list.push({ file: source.file, ...source.placeAt(offset), field: fieldName(path), message });
  }

  /** Where the name of a field stands. */
  placeOf(path: FieldPath): Place {
    return this.placeAt(this.#nearest(path).key);
  }

  placeAt(offset: number): Place {
    const { line, col } = this.lines.linePos(offset);
    return { line: Math.max(1, line), column: Math.max(1, col) };
  }

  /** As far as the path leads: offsets of the last name and of its value. */
  #nearest(path: FieldPath): { key: number; value: number; node: unknown; depth: number } {
    if (typeof this.document === 'function') this.document = this.document();
    let node: unknown = this.document.contents;
    let key = startOf(node);
    let depth = 0;
    for (const step of path) {
      const next = stepInto(node, step);
      if (next === undefined) return { key, value: key, node, depth };
      key = next.key;
      node = next.node;
      depth++;
    }
    return { key, value: startOf(node) || key, node, depth };
  }
}

export function firstLineOf(scalar: Scalar, lines: LineCounter): number {
  const isBlock = scalar.type === 'BLOCK_LITERAL' || scalar.type === 'BLOCK_FOLDED';
  return Math.max(1, lines.linePos(startOf(scalar)).line) + (isBlock ? 1 : 0);
}

/** Whether one of the two leads to the other. */
function isRelated(left: FieldPath, right: FieldPath): boolean {
  const length = Math.min(left.length, right.length);
  return left.slice(0, length).every((step, at) => step === right[at]);
}

export function stepInto(node: unknown, step: PropertyKey): { key: number; node: unknown } | undefined {
  if (isSeq(node)) {
    const item = typeof step === 'number' ? node.items[step] : undefined;
    return item === undefined ? undefined : { key: startOf(item), node: item };
  }
  if (!isMap(node)) return undefined;
  const pair = node.items.find(({ key }) => String(isScalar(key) ? key.value : key) === String(step));
  return pair === undefined ? undefined : { key: startOf(pair.key), node: pair.value };
}

function startOf(node: unknown): number {
  return (node as Node | null | undefined)?.range?.[0] ?? 0;
}

const PLAIN_NAME = /^[A-Za-z_][A-Za-z0-9_-]*$/;

/** `spec.components.backends.sources[0]`; a name with dots or blanks stands in brackets. */
export function fieldName(path: FieldPath): string {
  return path
    .map((step, at) => {
      if (typeof step === 'number') return `[${step}]`;
      const name = String(step);
      return PLAIN_NAME.test(name) ? `${at === 0 ? '' : '.'}${name}` : `[${JSON.stringify(name)}]`;
    })
    .join('');
}

/** `; did you mean "x"?`, or the choices when they are few; '' when nothing helps. */
export function hintFor(wrong: string, choices: Iterable<string>): string {
  // A message must not contain control characters.
  const names = [...choices].filter((name) => /^[\x20-\x7e]+$/.test(name));
  const near = nearest(wrong, names);
  if (near !== undefined) return `; did you mean "${near}"?`;
  return names.length > 0 && names.length <= 12 ? `; expected one of ${names.join(', ')}` : '';
}

/** Longer than any valid name; the edit distance costs the product of both lengths. */
const LONGEST_NAME = 100;

/** The name that was probably meant; undefined when none is near. */
export function nearest(wrong: string, names: readonly string[]): string | undefined {
  if (wrong.length > LONGEST_NAME) return undefined;
  const [best] = names
    .map((name) => ({ name, steps: distance(wrong.toLowerCase(), name.toLowerCase()) }))
    .sort((a, b) => a.steps - b.steps);
  return best !== undefined && best.steps <= Math.max(2, wrong.length / 3) ? best.name : undefined;
}
