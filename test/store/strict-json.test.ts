import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';

import { JsonTooLarge } from '../../src/store/json-value.js';
import { strictJson, StrictJsonError } from '../../src/store/strict-json.js';

const parsed = (text: string): unknown => strictJson(text, { left: 10_000 });

function fault(text: string): StrictJsonError {
  try {
    parsed(text);
  } catch (error) {
    if (error instanceof StrictJsonError) return error;
    throw error;
  }
  throw new Error(`${text} was taken`);
}

/** Without the numbers that are refused. */
function isExact(value: unknown): boolean {
  if (typeof value === 'number')
    return !Object.is(value, -0) && (!Number.isInteger(value) || Number.isSafeInteger(value));
  return typeof value !== 'object' || value === null || Object.values(value).every(isExact);
}

describe('strict JSON', () => {
  it('is what the engine reads, with sorted keys, for what any JSON writer writes', async () => {
    const values = fc.jsonValue({ maxDepth: 4 }).filter(isExact);
    await fc.assert(
      fc.property(values, fc.constantFrom(undefined, 1), (value, indent) => {
        expect(parsed(JSON.stringify(value, undefined, indent))).toEqual(JSON.parse(JSON.stringify(value)));
      }),
      { numRuns: 200 },
    );
    expect(JSON.stringify(parsed(' {"b": [1e2, "\\u00e4\\n"], "a": {"__proto__": 1}}\n'))).toBe(
      '{"a":{"__proto__":1},"b":[100,"ä\\n"]}',
    );
  });

  it.each([
    ['', 0, 'ends too early'],
    ['{"a": 1', 7, 'needs a comma or "}" here'],
    ['[1, ]', 4, 'needs a value here'],
    ['{"a" 1}', 5, 'needs a colon here'],
    ['{a: 1}', 1, 'needs a name in double quotes here'],
    ['{} {}', 3, 'has something behind its end'],
    ['{"a": 1, "\\u0061": 2}', 9, 'names "a" twice in one object'],
    ['[1e999]', 1, 'holds the number 1e999'],
    ['[-0]', 1, 'holds the number -0'],
    ['[9007199254740993]', 1, 'holds the number 9007199254740993'],
    ['["\\ud800"]', 1, 'holds half a surrogate pair'],
    ['["a\nb"]', 1, 'has a text without end, or with a character that JSON does not allow'],
    ['[01]', 2, 'needs a comma or "]" here'],
    ['['.repeat(70), 65, 'nests deeper than 64 levels'],
  ])('refuses %j at %i', (text, offset, message) => {
    expect(fault(text)).toMatchObject({ offset, message: expect.stringContaining(message) as unknown });
  });

  it('has a limit', () => {
    expect(() => parsed(JSON.stringify('x'.repeat(20_000)))).toThrow(JsonTooLarge);
  });
});
