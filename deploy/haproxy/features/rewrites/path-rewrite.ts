import type { ParseContext } from '../../values/annotation.js';

// Every check compiles the expression once per backend, and a group once per repeat. These limits keep that to 0.2 ms.
const MAX_LENGTH = 200;
const MAX_REPEATS = 20;

/** Parses "REPLACEMENT" or "REGEX REPLACEMENT". */
export function parsePathRewrite(value: string, context: ParseContext): { regex: string; replacement: string } {
  const [first = '', second, ...rest] = value.split(/ +/);
  if (rest.length > 0) context.reject('has more than two words', { fix: 'write a space in a path as %20' });
  const replacement = parseReplacement(second ?? first, context);
  return { regex: second === undefined ? '.*' : parseRegex(first, context), replacement };
}

function parseReplacement(value: string, context: ParseContext): string {
  const expected = 'a path in which \\1 to \\9 refer to groups';
  // HAProxy expands `\x0d\x0a` to a line break, which would inject a header or a request.
  if (/\\(?![0-9])/.test(value)) {
    const fix = 'remove the backslash, or write it as %5C';
    context.reject('the replacement has a backslash without a group number', { value, expected, fix });
  }
  const group = /\$([0-9])/.exec(value)?.[1];
  if (group !== undefined) {
    const fix = `write \\${group}, or %24 for a dollar sign`;
    context.reject(`$${group} does not refer to a group in HAProxy`, { value, expected, fix });
  }
  return value;
}

/** Returns the expression with its cost bounded, both to compile and to match. */
export function parseRegex(value: string, context: ParseContext): string {
  const reject = (problem: string, expected: string, fix: string): never =>
    context.reject(`the regular expression ${problem}`, { value, expected, fix });
  if (value.includes('(*')) reject('contains a PCRE control verb', 'an expression without (*...)', 'remove the verb');
  if (value.length > MAX_LENGTH) {
    reject(`has ${value.length} characters`, `at most ${MAX_LENGTH} characters`, 'shorten the expression');
  }
  const repeats = groupRepeats(value);
  if (repeats > MAX_REPEATS) {
    reject(`repeats groups ${repeats} times`, `at most ${MAX_REPEATS} repeats`, 'use * or + instead of a count');
  }
  // Interpolation rejects every percent sign, even where HAProxy would not evaluate it.
  const escaped = value.replace(/(\\[^%])|\\?%/g, (_, escape?: string) => escape ?? '\\x25');
  // Backtracking on one long path could otherwise block HAProxy for seconds.
  return `(*LIMIT_MATCH=1000)${escaped}`;
}

/**
 * The product of all {n,m} counts that may apply to a group. A count after a class or a literal costs nothing.
 * Any other character, including the E of `\E`, may end a group or a subroutine call.
 */
function groupRepeats(regex: string): number {
  const counts = [...regex.matchAll(/(?<![\]A-DF-Za-z0-9.])\{(\d*)(?:,(\d*))?\}/g)];
  return counts.reduce((product, [, min, max]) => product * Math.max(Number(min), Number(max ?? 0), 1), 1);
}
