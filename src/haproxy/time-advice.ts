// HAProxy says what is wrong with a time, but not what it would accept.

const FORM = 'use a whole number with one of the units us, ms, s, m, h or d, such as 90s';

/** The first pattern that matches a message applies. */
const ADVICE: readonly (readonly [message: RegExp, fix: string])[] = [
  [/\btimer overflow\b.*\b2147483647 ms\b/, 'use at most 2147483647ms, such as 24d'],
  [/\btimer overflow\b/, 'use at most that maximum'],
  [/\btimer underflow\b/, 'use at least that minimum'],
  [/\bunexpected character\b.*\b(?:timeout|delay|inter|fastinter|downinter|slowstart)\b/, FORM],
  [/'timeout [\w-]+' : unexpected extra argument\b/, FORM],
];

/** How to correct the value that a message of HAProxy is about. Undefined unless the value is a time. */
export function timeAdvice(message: string): string | undefined {
  return ADVICE.find(([pattern]) => pattern.test(message))?.[1];
}
