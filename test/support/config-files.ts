import { CONFIG_FILE, configFileOf } from '../../src/config/load-config.js';
import { readOrThrow } from '../../src/config/source/read-files.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { templateFiles } from '../../src/install/config-files.js';

/** The files that an install of this configuration has, without any values applied. */
export function configFiles(path: string, config: RenderConfig) {
  const file = configFileOf(path);
  return [{ path: CONFIG_FILE, text: readOrThrow(file) }, ...templateFiles(file, config)];
}
