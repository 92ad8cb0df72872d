// `rendergate upgrade-check` (docs/guides/upgrade.md#the-upgrade-check).
import { type KubeOptions, readsCluster } from '../../app/startup/kube-options.js';
import { hasStatus } from '../../cluster/client/api-error.js';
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

/** Returns an exit code. */
type Check = (options: UpgradeCheckOptions) => Promise<number>;
type Run = (subject: string, check: Check) => Promise<void>;

/** Less than the five minutes for which Helm waits for a hook by default. */
const BEST_EFFORT_MS = 240_000;
/** The oldest release whose running install this one can take over. */
const OLDEST_RELEASE = '0.7.0';
const UNREAD_FIX =
  "If the hook's permissions or its network policy are the cause, upgrade once with the chart value upgradeCheck=false.";

export async function checkUpgrade(options: UpgradeCheckOptions): Promise<void> {
  const { from, chartObjects, bestEffort = false } = options;
  if (chartObjects !== undefined && !readsCluster(options))
    throw new UsageError('--chart-objects compares with a running install; pass --kube instead of --resources');
  if (from !== undefined && isAfter(OLDEST_RELEASE, from))
    warn(`an install of release ${from} cannot be upgraded directly; upgrade it to ${OLDEST_RELEASE} first`);
  const deadline = bestEffort ? setTimeout(giveUp, BEST_EFFORT_MS) : undefined;
  const run: Run = async (subject, check) => {
    try {
      const code = await (chartObjects === undefined ? check(options) : asHook(options, check));
      if (code === 1 || (code === 2 && !bestEffort && process.exitCode !== 1)) process.exitCode = code;
    } catch (error) {
      const text = `${subject} were not checked: ${messageOf(error)}`;
      if (bestEffort) warn(text);
      else
        throw chartObjects !== undefined && error instanceof UsageError
          ? new UsageError(`${text}\n${UNREAD_FIX}`)
          : error;
    }
  };
  await runChecks(options, run);
  clearTimeout(deadline);
}

async function runChecks(options: UpgradeCheckOptions, run: Run): Promise<void> {
  const { from, chartObjects } = options;
  const found: { next?: LoadedConfig; stored?: Awaited<ReturnType<typeof checkStoredConfig>> } = {};
  await run('the new settings', async () => {
    found.next = await loadCommandConfig(options);
    process.stdout.write('This release accepts the new configuration.\n');
    return 0;
  });
  if (readsCluster(options))
    await run('the settings in use', async (given) => {
      found.stored = await checkStoredConfig(given);
      return found.stored === 'refused' ? 1 : 0;
    });
  // The other checks compare with the stored configuration, so there has to be one that loads.
  const { next, stored } = found;
  if (stored === 'refused' || stored === 'none') return;
  if (chartObjects !== undefined) await run('the routes', (given) => checkLostRoutes(given, chartObjects));
  if (process.exitCode !== 1 && next !== undefined && (from === undefined || !isAfter(from, NEW_DEFAULTS.release)))
    await run('the effects of the new defaults', (given) => checkNewDefaults(given, next));
}

/**
 * The chart's hook fetches no URL, and lacks the permissions that come with the upgrade. Failing for those gaps would block
 * such an upgrade for ever, so the report only names them. Throws UsageError if a read has failed for another reason.
 */
async function asHook(options: UpgradeCheckOptions, check: Check): Promise<number> {
  const errors: unknown[] = [];
  // Each check has its own paragraph, and `rendergate hook` shows the last one.
  process.stdout.write('\n');
  const code = await check({ ...options, onReadError: (error) => errors.push(error) });
  if (code !== 2) return code;
  const failure = errors.find((error) => !hasStatus(error, 403) && !hasStatus(error, 404));
  if (failure !== undefined) throw new UsageError(`cannot read the cluster: ${messageOf(failure)}`);
  warn('the check is incomplete, because it fetches no URL and lacks the permissions that come with the upgrade');
  return 0;
}

function giveUp(): void {
  warn(`the check was given up after ${BEST_EFFORT_MS / 1000} seconds`);
  process.exit();
}

function isAfter(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) > 0;
}
