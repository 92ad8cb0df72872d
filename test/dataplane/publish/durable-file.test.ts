import { afterAll, expect, it } from '@jest/globals';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeNewFile } from '../../../src/dataplane/publish/durable-file.js';

const directory = mkdtempSync(join(tmpdir(), 'durable-file-'));
afterAll(() => rmSync(directory, { recursive: true }));

it.each([
  ['many lines', 'ä😀😀😀😀😀😀😀!\n'.repeat(30_000)],
  ['no last line feed', `${'line\n'.repeat(100_000)}end`],
  ['one line', `a${'😀'.repeat(200_000)}`],
])('writes a large file with %s whole', async (name, text) => {
  const path = join(directory, name);
  const { size } = await writeNewFile(path, text, 0o644);
  expect(size).toBe(Buffer.byteLength(text));
  expect(readFileSync(path, 'utf8') === text).toBe(true);
});
