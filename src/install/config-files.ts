import { basename, dirname, join, posix } from 'node:path';
import { CONFIG_FILE, configFileOf } from '../config/load-config.js';
import { isModuleFile } from '../config/module-directories.js';
import { listFiles, readOrThrow } from '../config/read-files.js';
import { type RenderConfig, templatesOf } from '../config/render-config.js';
import type { ConfigFile } from './manifest.js';

/**
 * The files that a loaded configuration came from: `path` is what it was loaded from. The document is called
 * `rendergate.yaml`, whatever its name was; templates keep their paths, sorted. Throws ConfigError.
 */
export function configFiles(path: string, config: RenderConfig): ConfigFile[] {
  const file = configFileOf(path);
  return [{ path: CONFIG_FILE, text: readOrThrow(file) }, ...templateFiles(file, config)];
}

/** The files to watch for a loaded configuration. Its module directories are listed now, so an added file is among them. */
export function watchedPaths(document: string, config: RenderConfig | undefined): string[] {
  if (config === undefined) return [document];
  const folder = dirname(document);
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
