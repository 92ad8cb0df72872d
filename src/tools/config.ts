import { parse } from 'yaml';
import { applySizeWarnings } from '../install/config-map.js';
import { valuesOfConfig } from '../install/config-values.js';
import { inlineDocument } from '../config/inline-config.js';
import type { ConfigOptions } from '../input/options.js';
import { SHIPPED_CONFIG } from '../util/package-root.js';
import { UsageError } from '../util/usage-error.js';
import { loadCommandConfig, requireChecked } from './command-config.js';

export interface PrintConfigOptions extends ConfigOptions {
  readonly inline: boolean;
  readonly asValues: boolean;
  readonly check: boolean;
  readonly quiet: boolean;
}

/** Checks a configuration and prints its document, with `inline` as the cluster takes it, or its chart values. Throws ConfigError and UsageError. */
export async function printConfig(options: PrintConfigOptions): Promise<void> {
  const { inline, asValues, check } = options;
  if (asValues && options.config === SHIPPED_CONFIG)
    throw new UsageError('--as-values needs your own RenderConfig; pass it with --config');
  const loaded = await loadCommandConfig(options);
  if (check) await requireChecked(loaded.config);
  const text = asValues ? valuesOfConfig(loaded) : inline ? inlineDocument(loaded) : loaded.text;
  if (!options.quiet) process.stdout.write(text);
  if (!inline) return;
  for (const warning of applySizeWarnings(parse(text, { uniqueKeys: false })))
    process.stderr.write(`warning: ${warning}\n`);
}
