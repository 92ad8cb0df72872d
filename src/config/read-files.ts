import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative } from 'node:path';
import { nearest } from './diagnostics.js';
import { ConfigError } from './render-config.js';
import type { ReadTemplate } from './templates.js';
import { normalizeLineEnds } from './yaml-text.js';

export const CONFIG_FILE = 'rendergate.yaml';

/** Far above any document or template; a path that was mistyped may be a disk image. */
const MAX_BYTES = 16 * 1024 * 1024;

/** The text of a RenderConfig document. Throws ConfigError. */
export function readOrThrow(file: string): string {
  const found = readBounded(file);
  if ('text' in found) return normalizeLineEnds(found.text);
  const isMissing = found.problem === REASONS['ENOENT'];
  const meant = isMissing ? nearest(basename(file), filesIn(dirname(file), YAML_FILE)) : undefined;
  const hint = meant === undefined ? '' : `; did you mean "${meant}"?`;
  const message = `the RenderConfig ${found.problem}; --config takes a file, or a folder with ${CONFIG_FILE}${hint}`;
  throw new ConfigError([{ file, line: 1, column: 1, field: '', message }]);
}

/** In a message: what a terminal would act on is no help. */
const YAML_FILE = /^[\x20-\x7e]+\.ya?ml$/;

/** Template files lie in the document's folder or below; links that lead out of it are not followed. */
export function templateReader(folder: string): ReadTemplate {
  return (name) => {
    if (!isInside(name)) return { problem: 'is not a path inside the configuration directory' };
    const found = readBounded(join(folder, name), folder);
    if ('text' in found || found.problem !== REASONS['ENOENT']) return found;
    return { ...found, files: filesIn(folder, /./, dirname(name)) };
  };
}

function isInside(name: string): boolean {
  return name !== '' && !isAbsolute(name) && !name.split(/[\\/]/).includes('..');
}

/** Names, relative to the folder, of the files of one folder below it: for "did you mean". */
function filesIn(folder: string, wanted: RegExp, below = ''): readonly string[] {
  try {
    return readdirSync(join(folder, below), { withFileTypes: true })
      .filter((entry) => entry.isFile() && wanted.test(entry.name))
      .map((entry) => join(below, entry.name));
  } catch {
    return [];
  }
}

/** The text of a file; with `folder`, only if that is where it really lies. Never waits: a pipe is no file. */
function readBounded(path: string, folder?: string): { text: string } | { problem: string } {
  try {
    const real = realpathSync(path);
    if (folder !== undefined && !isInside(relative(realpathSync(folder), real))) {
      return { problem: 'is a link that points outside the configuration directory' };
    }
    const stats = statSync(real);
    if (!stats.isFile()) return { problem: 'is not a file' };
    if (stats.size > MAX_BYTES) return { problem: `is larger than ${MAX_BYTES} bytes` };
    return { text: decode(readFileSync(real)) };
  } catch (error) {
    return { problem: REASONS[(error as NodeJS.ErrnoException).code ?? ''] ?? "can't be read" };
  }
}

/** UTF-8, or UTF-16 with a byte order mark as Windows PowerShell writes it. */
export function decode(bytes: Buffer): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
  return new TextDecoder(encoding, { fatal: true }).decode(bytes);
}

const REASONS: Readonly<Record<string, string>> = {
  ERR_ENCODING_INVALID_ENCODED_DATA: 'is not UTF-8 text',
  ENAMETOOLONG: 'has a name that is too long',
  ENOENT: 'is not there',
  EACCES: 'may not be read by this user',
  ELOOP: 'is a link that leads to itself',
  ENOTDIR: 'has a file in its path where a folder should be',
};
