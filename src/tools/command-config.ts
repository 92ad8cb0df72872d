import { checkConfig } from '../app/check-config.js';
import { loadCheckedConfig } from '../app/load.js';
import { createHaproxyChecker } from '../check/haproxy-checker.js';
import type { RenderConfig } from '../config/render-config.js';
import { withSuspectSettings } from '../config/settings/suspect-settings.js';
import { warn } from '../input/summary.js';
import { SHIPPED_CONFIG } from '../util/package-root.js';
import { UsageError } from '../util/usage-error.js';
import { PartialChecker } from './offline/partial-checker.js';

/** The package's own files do not change while a command runs. */
let shipped: RenderConfig | undefined;

/** Loads the `--config` of a command and prints its warnings. Throws ConfigError. */
export function loadCommandConfig(path: string): RenderConfig {
  const config = path === SHIPPED_CONFIG ? (shipped ??= loadCheckedConfig(path)) : loadCheckedConfig(path);
  config.warnings?.forEach(warn);
  return config;
}

/** Runs the checker on a configuration, and warns if it cannot. Throws UsageError, with `advice`, if it is refused. */
export async function requireChecked(config: RenderConfig, advice = ''): Promise<void> {
  const checker = new PartialChecker(createHaproxyChecker({ settings: config.check }), warn);
  const verdict = await checkConfig(config, new AbortController().signal, checker);
  if (verdict.kind === 'unchecked') warn(`HAProxy has not checked the configuration: ${verdict.message}`);
  if (verdict.kind === 'refused')
    throw new UsageError(`${withSuspectSettings(verdict.message, config, undefined)}${advice}`);
}
