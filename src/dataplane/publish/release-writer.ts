import { chmodSync, linkSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { syncToDisk, writeNewFile } from './durable-file.js';
import type { ListedFile } from '../../render/protocol/outputs.js';
import type { FileChange } from './file-change.js';
import { fingerprintOf, hasFingerprint } from './fingerprint.js';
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
  /** A release of another directory. Files that it has too are linked from there. */
  readonly twin?: ReleaseManifest | undefined;
}

export interface WrittenRelease {
  /** The files that are not shared with the current release. */
  readonly written: readonly WrittenFile[];
  /** Undefined when there is no current release to compare with, or a twin, whose texts are not read. */
  readonly changes: readonly FileChange[] | undefined;
}

/**
 * Writes a release into a directory that must not exist. It starts from a spare if there is one. Unchanged files that are
 * still missing are hard-linked from the current release, and the rest is written.
 */
export async function writeRelease(directory: string, input: ReleaseInput): Promise<WrittenRelease> {
  const { publication, plan, current, spares, twin } = input;
  mkdirSync(directory, { mode: 0o700 });
  const outdated = await spares.moveInto(directory, current, plan);
  const directories = makeDirectories(directory, plan);

  const missing = new Set(outdated === undefined ? current.files.keys() : [...current.topLevel, ...outdated]);
  for (const name of plan.removed) missing.delete(name);
  for (const { name } of plan.changed) missing.delete(name);
  const kept = await linkFiles(
    directory,
    current,
    [...missing].flatMap((name) => current.files.get(name) ?? []),
  );
  const shared =
    twin === undefined ? { linked: [], rest: plan.changed } : await linkFiles(directory, twin, plan.changed);

  const written: WrittenFile[] = [...shared.linked];
  const changes = current.path === undefined || twin !== undefined ? undefined : removals(current, plan);
  for await (const batch of readInBatches(publication, [...shared.rest, ...kept.rest])) {
    await inSlices(batch, async ({ file, text }) => {
      const mode = fileMode(file.sensitive, text);
      const stats = await writeNewFile(join(directory, file.name), text, mode);
      written.push({ ...file, fingerprint: fingerprintOf(stats) });
    });
    for (const { file, text } of batch) {
      if (!missing.has(file.name)) changes?.push({ name: file.name, text, sensitive: file.sensitive });
    }
  }
  const names = [...written.map(({ name }) => name), ...directories.filter((path) => path !== '')];
  await syncToDisk([directory, ...names.map((name) => join(directory, name))]);
  return { written, changes };
}

function removals({ files }: ReleaseManifest, { removed }: ReleasePlan): FileChange[] {
  return removed.map((name) => ({ name, text: undefined, sensitive: files.get(name)?.sensitive ?? true }));
}

/** A directory is private if every file below it is sensitive. */
function makeDirectories(root: string, { directories }: ReleasePlan): readonly string[] {
  const paths = [...new Set(['', ...directories.keys()])];
  for (const path of paths) {
    const below = directories.get(path);
    mkdirSync(join(root, path), { recursive: true, mode: 0o700 });
    chmodSync(join(root, path), below !== undefined && below.sensitive === below.files ? 0o700 : 0o755);
  }
  return paths;
}

/** `rest` could not be linked: the source has no such file, another process changed it, or hard links do not work. */
async function linkFiles(
  directory: string,
  source: ReleaseManifest,
  files: readonly ListedFile[],
): Promise<{ readonly linked: readonly WrittenFile[]; readonly rest: readonly ListedFile[] }> {
  const linked: WrittenFile[] = [];
  const rest: ListedFile[] = [];
  await inSlices(files, (file) => {
    const found = linkFile(directory, source, file);
    if (found === undefined) rest.push(file);
    else linked.push(found);
  });
  return { linked, rest };
}

function linkFile(directory: string, { path, files }: ReleaseManifest, wanted: ListedFile): WrittenFile | undefined {
  const file = files.get(wanted.name);
  if (path === undefined || file?.digest !== wanted.digest || file.sensitive !== wanted.sensitive) return undefined;
  if (!hasFingerprint(join(path, file.name), file.fingerprint)) return undefined;
  try {
    linkSync(join(path, file.name), join(directory, file.name));
    return file;
  } catch {
    return undefined;
  }
}
