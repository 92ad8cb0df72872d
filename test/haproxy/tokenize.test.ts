import { expect, it } from '@jest/globals';
import { splitWords, tokenize } from '../../src/haproxy/tokenize.js';

it.each<[string, string[] | undefined]>([
  [' \tserver a  b', ['server', 'a', 'b']],
  ['# comment', []],
  ['a#b', ['a']],
  [`a' b'"#c" '' d\r`, ['a b#c', '', 'd']],
  [String.raw`\x61\ b \1 '\n' "\$a" $b`, ['a b', '\\1', '\\n', '$a', '$b']],
  ['"$HOME"', undefined],
  ["'open", undefined],
  [String.raw`a\x00b`, undefined],
])('splits %j', (line, words) => expect(splitWords(line)).toEqual(words));

it.each(['09', '0a', '1f', '7f'])('accepts the escape %s as ASCII but not as printable', (digits) => {
  const line = `\\x${digits}`;
  expect(tokenize(line, 'ascii')).toEqual([String.fromCharCode(Number.parseInt(digits, 16))]);
  expect(tokenize(line, 'printable')).toEqual({ reason: `the escape "${line}" is not a printable character` });
});
