import { expect, test } from '@jest/globals';
import { findSections } from '../../src/haproxy/section-finder.js';

test.each([
  ['global', 'global', '', undefined],
  ['\t backend web# from p', 'backend', 'web', undefined],
  ['backend web from p # note\r', 'backend', 'web', 'p'],
  ['defaults from p', 'defaults', '', 'p'],
  ['defaults q from p', 'defaults', 'q', 'p'],
  ['"backend" \'web\'', 'backend', 'web', undefined],
  ['b\\x61ckend web', 'backend', 'web', undefined],
  ['backend "$NAME" from p # note', 'backend', '"$NAME"', 'p'],
])('%j starts a section', (line, keyword, name, from) => {
  expect(findSections(`\n# first\n${line}\n  retries 1`)).toEqual([
    { keyword: 'preamble', name: '', from: undefined, text: '\n# first' },
    { keyword, name, from, text: `\n${line}\n  retries 1` },
  ]);
});

test.each(['backends web', '# backend web', 'use_backend web', '"backend web"', 'cache-use x'])(
  '%j starts none',
  (line) => expect(findSections(`\n${line}`)).toHaveLength(1),
);
