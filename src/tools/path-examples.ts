// Invents paths for the commands that compare two ways of serving a route.
import { type AST, RegExpParser } from '@eslint-community/regexpp';
import { BoundedRegex } from '../util/bounded-regex.js';

const CHARACTERS = [...'x1abcdefghijklmnopqrstuvwyz023456789-_./~'];
const MAX_LENGTH = 256;
/** JavaScript parses these too, but with another meaning. */
const PCRE_ONLY = /\[:|\\[AEGHKNPQRVXZhpz]/;

/** Up to four paths that an NGINX location with this expression matches. */
export function regexExamples(source: string): string[] {
  if (PCRE_ONLY.test(source)) return [];
  try {
    const pattern = new RegExpParser().parsePattern(source.replaceAll('(?i)', ''));
    const regex = new BoundedRegex(source);
    const examples = new Set([0, 1, 2, 3].map((variant) => exampleOf(pattern, variant)));
    return [...examples].filter((path) => path.startsWith('/') && regex.test(path));
  } catch {
    return [];
  }
}

/** `variant` selects the alternatives. Variant 0 leaves out the optional parts. */
function exampleOf(node: AST.Pattern | AST.Element, variant: number): string {
  if (node.type === 'Assertion') return '';
  if (node.type === 'Character') return String.fromCodePoint(node.value);
  if (node.type === 'Quantifier') {
    const count = Math.min(Math.max(node.min, Math.sign(variant)), MAX_LENGTH);
    return exampleOf(node.element, variant).repeat(count).slice(0, MAX_LENGTH);
  }
  if (!('alternatives' in node)) return CHARACTERS.find((one) => new RegExp(node.raw, 'i').test(one)) ?? '';
  const elements = node.alternatives[variant % node.alternatives.length]?.elements ?? [];
  return elements.map((element) => exampleOf(element, variant)).join('');
}

/** With the other ending, below the path, and with a longer last segment. `word` is the invented part. */
export function nearMissesOf(path: string, word: string): string[] {
  const bare = path.replace(/\/$/, '');
  return bare === '' ? [`/${word}`] : [bare, `${bare}/`, `${bare}/${word}`, `${bare}-${word}`];
}
