import { load } from 'js-yaml';
import { readYaml, writeYaml } from '../../src/util/yaml.js';

it.each([
  ['a closing bracket at the indentation of its key', 'a:\n  b: [\n    1\n  ]\n  c: 2', { a: { b: [1], c: 2 } }],
  ['entries that are not indented', 'a:\n  b: {\nx: 1,\ny: [2,\n3]}', { a: { b: { x: 1, y: [2, 3] } } }],
  ['entries that are indented with tabs', 'a: [\n\t1,\n\t2\n]', { a: [1, 2] }],
  ['a quoted text that goes on below its key', `a:\n  b: '{\n    "x": 1\n  }'`, { a: { b: '{ "x": 1 }' } }],
  ['a comment directly after a quote or a bracket', 'a: "#1"#one\nb: [2,#two\n  3]#three', { a: '#1', b: [2, 3] }],
  ['only a comment', '# nothing\n', undefined],
])('reads %s, as kubectl does', (_title, text, value) => {
  expect(readYaml(text)).toEqual(value);
});

it('reads any number of lines that are not indented', () => {
  const lines = Array.from({ length: 20_000 }, (_, at) => `word${at}`);
  expect(readYaml(`a:\n  b: "${lines.join('\n')}"\n  c: 1`)).toEqual({ a: { b: lines.join(' '), c: 1 } });
});

it('names the line of a real mistake after a loose one', () => {
  expect(() => readYaml('a: [\n1\n]\nb: 1\nb: 2')).toThrow(/duplicated mapping key \(5:1\)/);
});

it('names the fix for more tight comments than it repairs', () => {
  expect(() => readYaml('- "a"#c\n'.repeat(101))).toThrow('a comment needs a space before its # (101:6)');
});

it('leaves the library strict for other callers', () => {
  expect(() => readYaml('a: [')).toThrow();
  expect(() => load('a: [\n1\n]')).toThrow('deficient indentation');
});

it('writes a text that ends in blank lines so that more YAML can follow', () => {
  expect(readYaml(writeYaml({ a: 'x\n\n' }) + writeYaml({ b: '...' }))).toEqual({ a: 'x\n\n', b: '...' });
});
