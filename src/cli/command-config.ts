import { loadCheckedConfig } from '../app/load.js';
import type { RenderConfig } from '../config/render-config.js';
import { warn } from '../input/summary.js';

/** Loads the `--config` of a command and prints its warnings. Throws ConfigError. */
export function loadCommandConfig(path: string): RenderConfig {
  const config = loadCheckedConfig(path);
  config.warnings?.forEach(warn);
  return config;
}
