import { parse } from 'yaml';
import { applySizeWarnings } from '../install/config-map.js';
import { inlineDocument } from '../config/inline-config.js';
import { configFileOf } from '../config/load-config.js';
import { readOrThrow } from '../config/source/read-files.js';
import { loadCommandConfig, requireChecked } from './command-config.js';

export interface ConfigOptions {
  readonly config: string;
  readonly inline: boolean;
  readonly check: boolean;
}

/** Checks a configuration and prints its document, with `inline` as the cluster takes it. Throws ConfigError and UsageError. */
export async function printConfig({ config: path, inline, check }: ConfigOptions): Promise<void> {
  const config = loadCommandConfig(path);
  if (check) await requireChecked(config);
  const text = inline ? inlineDocument(path, config) : readOrThrow(configFileOf(path));
  process.stdout.write(text);
  if (!inline) return;
  for (const warning of applySizeWarnings(parse(text, { uniqueKeys: false })))
    process.stderr.write(`warning: ${warning}\n`);
}
