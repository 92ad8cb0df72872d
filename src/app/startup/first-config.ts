import { ConfigError } from '../../config/render-config.js';
import { startWorkerEarly } from '../../render/host/render-worker.js';
import { ConfigParser } from '../accepted/config-parser.js';
import { loadWithSource, type LoadedFile } from '../accepted/config-source.js';
import type { ConfigFlags } from './open-iterations.js';

/** Undefined for a server that follows a RenderConfig object. */
export type FirstConfig = LoadedFile | ConfigError | undefined;

/**
 * Loads the configuration file and starts its render thread. An invalid file ends the process only if there is no accepted
 * configuration to fall back on, so its error is returned.
 */
export function loadFirstConfig({ config: path, renderConfig }: ConfigFlags): FirstConfig {
  if (renderConfig !== undefined) return undefined;
  try {
    const parser = new ConfigParser();
    const first = loadWithSource(path, parser);
    startWorkerEarly(first.config);
    return { ...first, parser };
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}
