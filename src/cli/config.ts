import { parse } from 'yaml';
import { applySizeWarnings } from '../install/config-map.js';
import { inlineDocument } from '../config/inline-config.js';
import { configFileOf } from '../config/load-config.js';
import { readOrThrow } from '../config/read-files.js';
import { loadCommandConfig } from './command-config.js';

/** Checks a configuration and prints its document, with `inline` as the cluster takes it. Throws ConfigError. */
export function printConfig({ config: path, inline }: { readonly config: string; readonly inline: boolean }): void {
  const config = loadCommandConfig(path);
  const text = inline ? inlineDocument(path, config) : readOrThrow(configFileOf(path));
  process.stdout.write(text);
  if (!inline) return;
  for (const warning of applySizeWarnings(parse(text, { uniqueKeys: false })))
    process.stderr.write(`warning: ${warning}\n`);
}
