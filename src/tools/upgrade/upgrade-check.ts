// `rendergate upgrade-check` (docs/guides/upgrade.md#the-upgrade-check).
import { type KubeOptions, readsCluster } from '../../app/startup/kube-options.js';
import { NEW_DEFAULTS } from '../../config/shipped-contract.js';
import type { InputOptions } from '../../input/options.js';
import { warn } from '../../input/summary.js';
import { messageOf } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';
import { loadCommandConfig } from '../command-config.js';
import type { LoadedConfig } from '../config-loader.js';
import { checkLostRoutes } from './lost-routes.js';
import { checkNewDefaults } from './new-defaults.js';
import { checkStoredConfig } from './stored-config.js';

export interface UpgradeCheckOptions extends InputOptions, KubeOptions {
  readonly from?: string | undefined;
  readonly checkerSocket?: string | undefined;
  readonly chartObjects?: string | undefined;
  readonly bestEffort?: boolean | undefined;
}

/** Helm waits five minutes for a hook by default, and a check that is slow must not fail the upgrade. */
const BEST_EFFORT_MS = 240_000;
/** The oldest release whose running install this one can take over. */
const OLDEST_RELEASE = '0.7.0';

export async function checkUpgrade(options: UpgradeCheckOptions): Promise<void> {
  const { from, chartObjects, bestEffort = false } = options;
  if (chartObjects !== undefined && !readsCluster(options))
    throw new UsageError('--chart-objects compares with a running install; pass --kube instead of --resources');
  if (from !== undefined && isAfter(OLDEST_RELEASE, from))
    warn(`an install of release ${from} cannot be upgraded directly; upgrade it to ${OLDEST_RELEASE} first`);
  const deadline = bestEffort ? setTimeout(giveUp, BEST_EFFORT_MS) : undefined;
  const run = async (subject: string, check: () => Promise<number>): Promise<void> => {
    try {
      const code = await check();
      if (code === 1 || (code === 2 && !bestEffort && process.exitCode !== 1)) process.exitCode = code;
    } catch (error) {
      if (!bestEffort) throw error;
      warn(`${subject} were not checked: ${messageOf(error)}`);
    }
  };
  let loaded: LoadedConfig | undefined;
  await run('the new settings', async () => {
    loaded = await loadCommandConfig(options);
    process.stdout.write('This release accepts the new configuration.\n');
    return 0;
  });
  if (readsCluster(options)) await run('the settings in use', () => checkStoredConfig(options));
  // The routes are compared with those of the stored configuration, so that has to load.
  const next = process.exitCode === 1 ? undefined : loaded;
  if (chartObjects !== undefined && process.exitCode !== 1)
    await run('the routes', () => checkLostRoutes(options, chartObjects));
  if (next !== undefined && (from === undefined || !isAfter(from, NEW_DEFAULTS.release)))
    await run('the effects of the new defaults', () => checkNewDefaults(options, next));
  clearTimeout(deadline);
}

function giveUp(): void {
  warn(`the check was given up after ${BEST_EFFORT_MS / 1000} seconds`);
  process.exit();
}

function isAfter(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) > 0;
}
