import { existsSync } from 'node:fs';
import { basename, dirname, join, posix } from 'node:path';
import { ARCHIVE_FILE } from '../config/code/archive.js';
import { isModuleFile } from '../config/code/module-directories.js';
import { listFiles } from '../config/source/read-files.js';
import { type RenderConfig, templatesOf } from '../config/render-config.js';
import type { ConfigFile } from './manifest.js';

/** The files to watch for a loaded configuration. Its module directories are listed now, so an added file is among them. */
export function watchedPaths(document: string, config: RenderConfig | undefined): string[] {
  const folder = dirname(document);
  if (existsSync(join(folder, ARCHIVE_FILE))) return [document, join(folder, ARCHIVE_FILE)];
  if (config === undefined) return [document];
  const listed = (config.moduleDirectories ?? []).flatMap((directory) => {
    const found = listFiles(folder, directory);
    return 'files' in found ? found.files.filter(isModuleFile).map((file) => posix.join(directory, file)) : [];
  });
  const paths = new Set([...templateFiles(document, config).map(({ path }) => path), ...listed]);
  return [document, ...[...paths].map((path) => join(folder, path))];
}

/** The template and module files that a document names, sorted by their paths from its folder. */
export function templateFiles(document: string, config: RenderConfig): ConfigFile[] {
  // A projection has no template, and so no file.
  const named = templatesOf(config).filter(
    ({ file, inherited }) => !inherited && file !== '' && file !== basename(document),
  );
  const texts = new Map(named.map(({ file, text }) => [posix.normalize(file), text]));
  return [...texts].map(([path, text]) => ({ path, text })).sort((a, b) => (a.path < b.path ? -1 : 1));
}
