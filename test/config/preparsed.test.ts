import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { parseConfig } from '../../src/config/parse-config.js';
import { preparse, preparsed } from '../../src/config/source/preparsed.js';
import { templateReader } from '../../src/config/source/read-files.js';
import { SHIPPED_CONFIG } from '../../src/util/package-root.js';

const file = join(SHIPPED_CONFIG, 'rendergate.yaml');
const shipped = readFileSync(file, 'utf8');
/** The same document, which the build has not seen. */
const edited = `${shipped}# edited\n`;

it('has the shipped document and no other', () => {
  expect(preparsed(shipped)).toEqual(preparse(shipped));
  expect(preparsed(shipped).value).not.toBe(preparsed(shipped).value);
  expect(preparsed(edited)).toBeUndefined();
});

it('gives the configuration that the YAML gives, with the lines of inline templates', () => {
  const [fast, slow] = [shipped, edited].map((text) => parseConfig(text, file, templateReader(SHIPPED_CONFIG)));
  expect(fast).toEqual(slow);
});

it('places a mistake as the YAML does', () => {
  const check = ({ name }) => (name === 'hosts.map' ? [{ line: 1, column: 3, message: 'wrong' }] : []);
  const [fast, slow] = [shipped, edited].map((text) => {
    try {
      return parseConfig(text, file, templateReader(SHIPPED_CONFIG), check);
    } catch (error) {
      return error.message;
    }
  });
  expect(fast).toMatch(/rendergate\.yaml:\d{3,}:\d+.*wrong/);
  expect(fast).toBe(slow);
});

it.each(['a: [', 'a: 1\na: 2'])('keeps nothing of %j', (text) => expect(preparse(text)).toBeUndefined());
