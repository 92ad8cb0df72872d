import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { load } from 'js-yaml';
import { parse } from 'yaml';
import { compileTemplate } from '../../src/template/compile-template.js';
import { interpolate } from '../../src/template/interpolate.js';

const SYNTAX = [
  ...['"', "'", '\\', '\n', '\r', '\t', ' ', ': ', ' #', '- ', '? ', ',', '[', ']', '{', '}', '---', '...', '<<'],
  ...['&a', '*a', '!!str', '|', '>', '%', 'null', 'no', '~', '0x1', '\0', '\u007f', '\u0085', '\u2028', '\ufeff', '😀'],
];
const hostile = fc
  .array(fc.oneof(fc.constantFrom(...SYNTAX), fc.string({ unit: 'grapheme' })))
  .map((parts) => parts.join(''));

/** A place for a value, and the document that it must give. */
const YAML_PLACES: [string, (value: unknown) => unknown][] = [
  ['$', (value) => value],
  ['a: $\nb: 1', (value) => ({ a: value, b: 1 })],
  ['a:\n  b:\n    $\nc: 1', (value) => ({ a: { b: value }, c: 1 })],
  ['- $ # note\n- 1', (value) => [value, 1]],
  ['- a: $\n  b: 1', (value) => [{ a: value, b: 1 }]],
  ['a: [p, $, q]', (value) => ({ a: ['p', value, 'q'] })],
  ['a: { b: $, c: 1 }', (value) => ({ a: { b: value, c: 1 } })],
];
const JSON_PLACES: typeof YAML_PLACES = [
  ['{"a":$,"b":1}', (value) => ({ a: value, b: 1 })],
  ['[\n  $,\n  1\n]', (value) => [value, 1]],
];
const YAML_PARSERS = [(text: string) => load(text), parse, (text: string) => parse(text, { version: '1.1' })];

const filled = (place: string, text: string): string => place.replace('$', () => text);

function misplacedIn(text: string): string | undefined {
  return compileTemplate({ name: 't', file: 't.eta', firstLine: 1, text }, []).misplaced['yaml']?.code.trim();
}

describe.each([
  ['yaml', YAML_PLACES, YAML_PARSERS],
  ['json', JSON_PLACES, [(text: string): unknown => JSON.parse(text)]],
] as const)('the kind %s', (kind, places, parsers) => {
  it.each(places)('writes a string, or any value with strings, that parses back in %j', async (place, expected) => {
    expect(misplacedIn(filled(place, '<%= value %>'))).toBeUndefined();
    const values = fc.oneof(
      hostile,
      fc.array(hostile, { maxLength: 2 }),
      hostile.map((key) => ({ [`k${key}`]: [key, 1, null] })),
    );
    await fc.assert(
      fc.property(values, (value) => {
        for (const read of parsers) expect(read(filled(place, interpolate(value, kind)))).toEqual(expected(value));
      }),
    );
  });

  it.each([undefined, NaN, { a: Infinity }, '\ud800', { '\ud800': 1 }])('refuses %p', (value) => {
    expect(() => interpolate(value, kind)).toThrow(/the value/);
  });
});

it('writes a key that parses back', async () => {
  await fc.assert(
    fc.property(hostile, (text) => {
      const key = `k${text}`.slice(0, 100).toWellFormed();
      for (const read of YAML_PARSERS) expect(read(`${interpolate(key, 'yaml')}: 1\nb: 2`)).toEqual({ [key]: 1, b: 2 });
    }),
  );
});

it.each(['a: b, $\nc: 1', 'a: |\n  $\nc: 1', 'a: b\n  $\nc: 1', '# $\na: b\nc: 1'])(
  'adds no field in the text %j',
  async (place) => {
    await fc.assert(
      fc.property(hostile, (text) => {
        expect(Object.keys(parse(filled(place, interpolate(text, 'yaml'))))).toEqual(['a', 'c']);
      }),
    );
  },
);

it.each([
  'a: "$"',
  "a: '$'",
  'a: "b, $, c"',
  'a: team-$',
  'a: $-team',
  'a: b $',
  'a: $ b',
  'a: $$',
  'a: x<% if (y) { %>$<% } %>',
])('finds the tag in %j, where its quotes would mean nothing', (place) => {
  expect(misplacedIn(place.replaceAll('$', '<%= value %>'))).toBe('value');
});

it.each(["a: { b: it's, c: $ }", '"a": $', '$: $', '# made for $ today', '[<% for (;;) { %>$,<% } %>]'])(
  'accepts the tag in %j',
  (place) => expect(misplacedIn(place.replaceAll('$', '<%= value %>'))).toBeUndefined(),
);
