import { chmodSync, chownSync, mkdirSync, readlinkSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { shippedCache, useCompileCache } from '../../src/util/compile-cache.js';
import { makeScratch, type Scratch } from '../support/scratch.js';

const OTHER_USER = 4_321;
const asRoot = process.getuid?.() === 0 ? it : it.skip;
const environment = { ...process.env };
let scratch: Scratch;
let bundle: string;

beforeEach(() => {
  scratch = makeScratch();
  bundle = scratch.folder('bin');
  process.env['XDG_CACHE_HOME'] = scratch.folder('home');
  for (const folder of [bundle, scratch.folder('home')]) chmodSync(folder, 0o755);
});
afterEach(() => void (process.env = { ...environment }));

/** The directory from which Node would read. */
function cacheInUse(entries?: string): string | undefined {
  useCompileCache(bundle, {
    enableCompileCache: (directory) => mkdirSync((entries = join(directory, 'tag')), { recursive: true }),
    getCompileCacheDir: () => entries,
  });
  return entries;
}

function makeFolder(path: string, mode: number): string {
  mkdirSync(path);
  chmodSync(path, mode);
  return path;
}

it('keeps a private cache beside the bundle', () => {
  expect(cacheInUse()).toBe(join(bundle, 'rendergate-compiled/tag'));
  expect(statSync(join(bundle, 'rendergate-compiled')).mode & 0o777).toBe(0o700);
});

it("turns to the user's cache if others can write the bundle, and to none if they can write that too", () => {
  chmodSync(bundle, 0o775);
  expect(cacheInUse()).toBe(join(scratch.path, 'home/rendergate-compiled/tag'));
  chmodSync(scratch.folder('home'), 0o777);
  expect(cacheInUse()).toBeUndefined();
});

it.each([
  ['is open to others', (path) => makeFolder(path, 0o770)],
  ['is a link', (path) => symlinkSync(makeFolder(join(scratch.path, 'elsewhere'), 0o700), path)],
])('reads no cache that %s', (_, make) => {
  make(join(bundle, 'rendergate-compiled'));
  expect(cacheInUse()).toBeUndefined();
});

it('links to the shipped cache from a private directory', () => {
  makeFolder(shippedCache(bundle), 0o755);
  const entries = cacheInUse() ?? '';
  expect(readlinkSync(entries)).toBe(shippedCache(bundle));
  expect(statSync(dirname(entries)).mode & 0o777).toBe(0o700);
  rmSync(dirname(entries), { recursive: true });
});

it('ignores a shipped cache that others can write', () => {
  makeFolder(shippedCache(bundle), 0o757);
  expect(cacheInUse()).toBe(join(bundle, 'rendergate-compiled/tag'));
});

asRoot('ignores the caches of another user', () => {
  chownSync(makeFolder(shippedCache(bundle), 0o755), OTHER_USER, OTHER_USER);
  chownSync(makeFolder(join(bundle, 'rendergate-compiled'), 0o700), OTHER_USER, OTHER_USER);
  expect(cacheInUse()).toBeUndefined();
});

it('leaves the cache of NODE_COMPILE_CACHE alone', () => {
  makeFolder(shippedCache(bundle), 0o755);
  expect(cacheInUse('/chosen')).toBe('/chosen');
});
