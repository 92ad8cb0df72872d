import { chmod, link, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory, syncFile, writeNewFile } from './durable-file.js';
import type { FileChange } from './file-change.js';
import { fingerprintOf, hasFingerprint } from './fingerprint.js';
import { inParallel } from './in-parallel.js';
import { type Publication, readInBatches } from './publication.js';
import type { ReleaseManifest, ReleasePlan, WrittenFile } from './release-manifest.js';
import type { SparePool } from './spare-pool.js';
import { inSlices } from '../../util/in-slices.js';
import { fileMode } from '../../util/userlist-passwords.js';

export interface ReleaseInput {
  readonly publication: Publication;
  readonly plan: ReleasePlan;
  readonly current: ReleaseManifest;
  readonly spares: SparePool;
}

export interface WrittenRelease {
  /** The files that are not shared with the current release. */
  readonly written: readonly WrittenFile[];
  /** Undefined when there is no current release to compare with. */
  readonly changes: readonly FileChange[] | undefined;
}

/**
 * Writes a release into a directory that must not exist. It starts from a spare if there is one. Unchanged files that are
 * still missing are hard-linked from the current release, and the rest is written.
 */
export async function writeRelease(directory: string, input: ReleaseInput): Promise<WrittenRelease> {
  const { publication, plan, current, spares } = input;
  await mkdir(directory, { mode: 0o700 });
  const outdated = await spares.moveInto(directory, current, plan);
  const directories = await makeDirectories(directory, plan);

  const missing = new Set(outdated === undefined ? current.files.keys() : [...current.topLevel, ...outdated]);
  for (const name of plan.removed) missing.delete(name);
  for (const { name } of plan.changed) missing.delete(name);
  const unlinked = await linkFiles(directory, current, [...missing]);

  const written: WrittenFile[] = [];
  const changes = current.path === undefined ? undefined : removals(current, plan);
  for await (const batch of readInBatches(publication, [...plan.changed, ...unlinked])) {
    await inSlices(batch, async ({ file, text }) => {
      const mode = fileMode(file.sensitive, text);
      const stats = await writeNewFile(join(directory, file.name), text, mode);
      written.push({ ...file, fingerprint: fingerprintOf(stats) });
    });
    for (const { file, text } of batch) {
      if (!missing.has(file.name)) changes?.push({ name: file.name, text, sensitive: file.sensitive });
    }
  }
  // Syncing after all writes flushes the shared metadata once instead of once for each file.
  await inParallel(written, ({ name }) => syncFile(join(directory, name)));
  await inParallel(directories, (path) => syncDirectory(join(directory, path)));
  return { written, changes };
}

function removals({ files }: ReleaseManifest, { removed }: ReleasePlan): FileChange[] {
  return removed.map((name) => ({ name, text: undefined, sensitive: files.get(name)?.sensitive ?? true }));
}

/** A directory is private if every file below it is sensitive. */
async function makeDirectories(root: string, { directories }: ReleasePlan): Promise<readonly string[]> {
  const paths = [...new Set(['', ...directories.keys()])];
  for (const path of paths) {
    const below = directories.get(path);
    await mkdir(join(root, path), { recursive: true, mode: 0o700 });
    await chmod(join(root, path), below !== undefined && below.sensitive === below.files ? 0o700 : 0o755);
  }
  return paths;
}

/** Returns the files that could not be linked: another process changed them, or the file system has no hard links. */
async function linkFiles(
  directory: string,
  { path, files }: ReleaseManifest,
  names: readonly string[],
): Promise<readonly WrittenFile[]> {
  const failed: WrittenFile[] = [];
  await inParallel(names, async (name) => {
    const file = files.get(name);
    if (file === undefined || path === undefined) return;
    if (!(await hasFingerprint(join(path, name), file.fingerprint))) failed.push(file);
    else await link(join(path, name), join(directory, name)).catch(() => failed.push(file));
  });
  return failed;
}
