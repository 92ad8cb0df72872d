import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from '@jest/globals';
import { CLI } from '../support/project.js';

const BUNDLE = dirname(CLI);

/** The text of the chunks with these names, and of all that they import statically. */
function loadedBy(...names: readonly string[]): string {
  const isNamed = (file: string): boolean => names.some((name) => new RegExp(`^${name}-\\w{8}\\.js$`).test(file));
  const files = new Set(readdirSync(BUNDLE).filter(isNamed));
  expect(files.size).toBeGreaterThanOrEqual(names.length);
  let loaded = '';
  for (const file of files) {
    const text = readFileSync(join(BUNDLE, file), 'utf8').replaceAll('\\\n', '');
    for (const [, name = ''] of text.matchAll(/(?:from|import)\s*"\.\/([^"]+\.js)"/g)) files.add(name);
    loaded += text;
  }
  return loaded;
}

it.each([
  ["Kubernetes' client", 'loadFromClusterAndUser'],
  ["undici's fetch", 'undici/lib/web/fetch/index.js'],
  ["zod's translations", 'Ung\\xFCltige Eingabe'],
  ['character encodings', 'iconv-lite/encodings'],
  ['the table of media types', 'mime-db/db.json'],
])('does not load %s for the commands of an install', (_, sign) => {
  const loaded = loadedBy('run', 'serve', 'follow', 'checker', 'api-client', 'thread-main');
  expect(loaded.includes('undici/lib/dispatcher/agent.js')).toBe(true);
  expect(loaded.includes(sign)).toBe(false);
});
