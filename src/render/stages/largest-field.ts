import { childPath } from '../../util/field-path.js';

/** Templates split lists and join names at other characters, so values are compared by these parts. */
const WORD = /[A-Za-z0-9.:-]+/g;
/** Below this share, the output came from other objects. */
const MIN_SHARE = 0.1;
const MAX_STRINGS = 100_000;
const MAX_DEPTH = 16;
const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** The characters of each word in the output. */
type Weights = Map<string, number>;

interface Weighed {
  /** The deepest field with more than half of the weight. */
  readonly field: string;
  readonly weight: number;
}

/** The field of an object that most of these output values came from, or undefined if they came from elsewhere. */
export function largestField(item: unknown, values: readonly string[]): string | undefined {
  if (typeof item !== 'object' || item === null) return undefined;
  const weights: Weights = new Map();
  let total = 0;
  for (const word of values.flatMap(wordsOf)) {
    weights.set(word, (weights.get(word) ?? 0) + word.length);
    total += word.length;
  }
  // The name and the namespace are in much of the output, but their length does not cause its size.
  const { metadata, ...rest } = item as { readonly metadata?: { readonly annotations?: unknown } };
  const parts = [...Object.entries(rest), ['metadata.annotations', metadata?.annotations] as const];
  const largest = heaviest(parts.map(([path, part]) => weigh(part, path, weights)));
  return largest !== undefined && largest.weight > total * MIN_SHARE ? largest.field : undefined;
}

/** A word that is in several fields counts for the first. */
function weigh(value: unknown, path: string, weights: Weights): Weighed {
  if (typeof value === 'string') {
    let weight = 0;
    for (const word of wordsOf(value)) {
      weight += weights.get(word) ?? 0;
      weights.delete(word);
    }
    return { field: path, weight };
  }
  const children = Object.entries(typeof value === 'object' && value !== null ? value : {})
    .filter(([key]) => key !== LAST_APPLIED)
    .map(([key, child]) => weigh(child, childPath(path, key, Array.isArray(value)), weights));
  const weight = children.reduce((sum, child) => sum + child.weight, 0);
  const largest = heaviest(children);
  return { field: largest !== undefined && largest.weight * 2 > weight ? largest.field : path, weight };
}

function heaviest(fields: readonly Weighed[]): Weighed | undefined {
  return fields.reduce<Weighed | undefined>((best, one) => (best && best.weight >= one.weight ? best : one), undefined);
}

function wordsOf(text: string): string[] {
  return text.match(WORD) ?? [];
}

/** A sample of the strings in a template's value, which can be cyclic or of any size. */
export function stringsIn(value: unknown, maxLength: number): string[] {
  const strings: string[] = [];
  let steps = MAX_STRINGS;
  let left = maxLength;
  const visit = (part: unknown, depth: number): void => {
    if (typeof part === 'string') {
      strings.push(part.slice(0, left));
      left -= part.length;
    } else if (typeof part === 'object' && part !== null && depth < MAX_DEPTH) {
      for (const child of Array.isArray(part) ? (part as unknown[]) : Object.values(part)) {
        if (steps-- <= 0 || left <= 0) return;
        visit(child, depth + 1);
      }
    }
  };
  visit(value, 0);
  return strings;
}
