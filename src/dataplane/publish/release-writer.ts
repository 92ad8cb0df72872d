import { chmod, link, lstat, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { syncDirectory, writeNewFile } from './durable-file.js';
import type { ListedFile } from '../../render/protocol/outputs.js';
import type { Publication } from './publication.js';

/** A file as it was written, to know it again in the next release. */
interface WrittenFile extends ListedFile {
  readonly path: string;
  readonly print: string;
}

/** What a release consists of, by name. */
export type Release = ReadonlyMap<string, WrittenFile>;

/** Files in work at once: Node has four threads for them, and waiting for the disk costs none of ours. */
const PARALLEL = 8;

/**
 * Writes a release into a directory that must not exist. A file with the text it had in the release before becomes
 * another name (hard link) of that one, unless somebody touched it: its text is not even asked for.
 * Returns what was written, with the paths it will have once the directory is called `finalPath`.
 */
export async function writeRelease(
  directory: string,
  finalPath: string,
  { files, texts }: Publication,
  before: Release,
  durable: boolean,
): Promise<Release> {
  const directories = directoriesOf(files);
  for (const [path, mode] of directories) await makeDirectory(join(directory, path), mode);
  const release = new Map<string, WrittenFile>();
  const add = (file: ListedFile, print: string): unknown =>
    release.set(file.name, { ...file, path: join(finalPath, file.name), print });
  const changed: ListedFile[] = [];
  await inParallel(files, async (file) => {
    const held = before.get(file.name);
    if (held !== undefined && (await linked(held, file, join(directory, file.name)))) add(file, held.print);
    else changed.push(file);
  });
  const blocks = await texts(changed.map(({ name }) => name));
  await inParallel([...changed.entries()], async ([at, file]) => {
    const mode = file.sensitive ? 0o600 : 0o644;
    add(file, printOf(await writeNewFile(join(directory, file.name), blocks[at] ?? [], { mode, durable })));
  });
  if (durable) for (const path of directories.keys()) await syncDirectory(join(directory, path));
  return release;
}

/** Every directory of the release with its mode, parents first; '' is the release itself. 0700 where all below is sensitive. */
function directoriesOf(files: readonly ListedFile[]): ReadonlyMap<string, number> {
  const modes = new Map<string, number>([
    ['', files.length > 0 && files.every((file) => file.sensitive) ? 0o700 : 0o755],
  ]);
  for (const { name, sensitive } of files) {
    for (const path of parentsOf(name)) modes.set(path, sensitive ? (modes.get(path) ?? 0o700) : 0o755);
  }
  return modes;
}

/** `a/b/c.pem` -> `a`, `a/b`. */
function parentsOf(name: string): readonly string[] {
  const parent = dirname(name);
  return parent === '.' ? [] : [...parentsOf(parent), parent];
}

async function makeDirectory(path: string, mode: number): Promise<void> {
  await mkdir(path, { mode });
  await chmod(path, mode);
}

/** False where it is not to be had: the file is another, somebody touched it, or the file system has no links. */
async function linked(before: WrittenFile, file: ListedFile, path: string): Promise<boolean> {
  if (before.digest !== file.digest || before.sensitive !== file.sensitive) return false;
  try {
    if (printOf(await lstat(before.path)) !== before.print) return false;
    await link(before.path, path);
    return true;
  } catch {
    return false;
  }
}

/** Not the ctime: it changes with every further name. */
function printOf(stats: { ino: number; size: number; mtimeMs: number; mode: number }): string {
  return `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.mode}`;
}

/** Rejects with the first failure, and only when nothing is in work any more. */
async function inParallel<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const queue = items.values();
  const failures: unknown[] = [];
  const worker = async (): Promise<void> => {
    for (let next = queue.next(); !next.done && failures.length === 0; next = queue.next()) {
      await work(next.value).catch((error: unknown) => failures.push(error));
    }
  };
  await Promise.all(Array.from({ length: PARALLEL }, worker));
  if (failures.length > 0) throw failures[0];
}

const UNFIT = /[\u0000-\u001f\u007f\\]|\p{Surrogate}/u;

/**
 * Why the files cannot make up a release, or undefined: names have to be relative and inside, and each its own. They may
 * come from objects of the cluster, a certificate's name for one.
 */
export function faultOfNames(files: readonly ListedFile[]): string | undefined {
  const names = new Set<string>();
  for (const { name } of files) {
    const parts = name.split('/');
    const outside = parts.some((part) => part === '' || part === '.' || part === '..');
    if (outside || UNFIT.test(name))
      return `the file name ${JSON.stringify(name)} is not a relative path inside the output`;
    if (names.has(name)) return `the file ${name} is listed twice`;
    names.add(name);
  }
  const both = files.flatMap(({ name }) => parentsOf(name)).find((parent) => names.has(parent));
  return both === undefined ? undefined : `${both} is a file and a directory`;
}
