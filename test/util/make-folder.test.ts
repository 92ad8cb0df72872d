import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { makeFolder } from '../../src/util/make-folder.js';
import { makeScratch } from '../support/scratch.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());

it('makes a folder with those above it, and leaves one that is there', () => {
  const folder = join(scratch.path, 'a/b/c');
  makeFolder(folder);
  writeFileSync(join(folder, 'file'), '');
  makeFolder(folder);
  expect(statSync(join(folder, 'file')).isFile()).toBe(true);
});

it('says what is in the way', () => {
  const file = join(scratch.path, 'file');
  writeFileSync(file, '');
  expect(() => makeFolder(file)).toThrow('EEXIST');
  expect(() => makeFolder(join(file, 'below/it'))).toThrow('ENOTDIR');
});

(existsSync('/proc/self') ? it : it.skip)('ends where no folder can be made', () => {
  expect(() => makeFolder('/proc/none/below')).toThrow('ENOENT');
});
