// Keeps V8 from parsing the bundle at each start. See src/cli/README.md.
import { lstatSync, mkdirSync, mkdtempSync, rmdirSync, rmSync, symlinkSync } from 'node:fs';
import Module from 'node:module';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

export type CacheApi = Pick<typeof Module, 'enableCompileCache' | 'getCompileCacheDir'>;

const DIRECTORY_FOR_THREADS = 'rendergate:compile-cache';
const WRITABLE_BY_OTHERS = 0o022;
const OPEN_TO_OTHERS = 0o077;

/** The cache that the build of the image leaves beside the bundle. */
export function shippedCache(bundle: string): string {
  return join(bundle, `compiled-${process.version}-${process.arch}`);
}

/** Applies to the modules that are imported afterwards. Without a directory that is safe, there is no cache. */
export function useCompileCache(bundle: string, node: CacheApi = Module): void {
  if (node.getCompileCacheDir() !== undefined) return;
  try {
    const shipped = shippedCache(bundle);
    const directory = isProtected(shipped) ? linkTo(shipped, node) : useOwnCache(bundle, node);
    if (directory !== undefined) setEnvironmentData(DIRECTORY_FOR_THREADS, directory);
  } catch {
    // A full or read-only disk only makes the start slower.
  }
}

/** Loads the code of a worker thread through the cache of the main thread. */
export async function loadInThread(load: () => Promise<unknown>): Promise<void> {
  const directory = getEnvironmentData(DIRECTORY_FOR_THREADS) as string | undefined;
  if (directory !== undefined) Module.enableCompileCache(directory);
  await load();
  saveCompileCache();
}

/** Node saves the cache only at a regular end, which a thread or a killed server does not reach. */
export function saveCompileCache(): void {
  Module.flushCompileCache();
}

/**
 * Node uses a subdirectory whose name depends on the user and the CPU, which the build cannot know. The entries depend on
 * neither. So Node gets a temporary directory, in which that name is a link to the shipped cache.
 */
function linkTo(shipped: string, node: CacheApi): string | undefined {
  const directory = mkdtempSync(join(tmpdir(), 'rendergate-compiled-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  node.enableCompileCache(directory);
  const entries = node.getCompileCacheDir();
  if (entries === undefined) return undefined;
  rmdirSync(entries);
  symlinkSync(shipped, entries);
  return directory;
}

/** The first run fills it. It is beside the bundle, which a build replaces, unless that belongs to another user. */
function useOwnCache(bundle: string, node: CacheApi): string | undefined {
  const parent = [bundle, process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache')].find((one) => isOwn(one));
  if (parent === undefined) return undefined;
  const directory = join(parent, 'rendergate-compiled');
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  if (!isOwn(directory, OPEN_TO_OTHERS)) return undefined;
  node.enableCompileCache(directory);
  return directory;
}

/** A cache is code, so only root and this user may be able to write it. */
function isProtected(directory: string): boolean {
  return isOwn(directory) || belongsTo(0, directory, WRITABLE_BY_OTHERS);
}

function isOwn(directory: string, forbiddenModes = WRITABLE_BY_OTHERS): boolean {
  return belongsTo(process.getuid?.(), directory, forbiddenModes);
}

function belongsTo(user: number | undefined, directory: string, forbiddenModes: number): boolean {
  const stats = lstatSync(directory, { throwIfNoEntry: false });
  return stats?.isDirectory() === true && stats.uid === user && (stats.mode & forbiddenModes) === 0;
}
