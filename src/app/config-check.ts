import type { Logger } from 'pino';
import { isDeepStrictEqual } from 'node:util';
import type { CheckAnswer, ConfigCheck, ConfigVerdict } from '../admission/config-review.js';
import { budgetOf } from '../admission/deadline.js';
import { GUARD_PREFIX, unsafeLines } from '../check/local/check-guard.js';
import type { Checker } from '../check/checker.js';
import type { HaproxyChecker } from '../check/haproxy-checker.js';
import { BUSY } from '../check/remote/remote-runner.js';
import { loadConfig } from '../config/load-config.js';
import { type RenderConfig, templatesOf } from '../config/render-config.js';
import { withSuspectSettings } from '../config/settings/suspect-settings.js';
import { orTimeout, unlessAborted } from '../util/limited-signal.js';
import { SHIPPED_CONFIG } from '../util/package-root.js';
import { checkConfig } from './check-config.js';
import { openChecker } from './runtime.js';

export interface ConfigCheckOptions {
  /** The configuration in use and its checker, if there is one. */
  readonly inUse: () => { readonly config: RenderConfig; readonly checker: Checker } | undefined;
  /** Only the API server can send reviews. Otherwise anybody may have written the configuration. */
  readonly trustsCallers: boolean;
  readonly checkerSocket?: string | undefined;
  readonly log: Logger;
}

interface StartedCheck {
  readonly config: RenderConfig;
  readonly inUse: RenderConfig | undefined;
  /** Rejects only for a bug. */
  readonly answer: Promise<CheckAnswer>;
}

/** About as long as the ten retries of a client take. */
const CHECK_MS = 90_000;
const LATE: CheckAnswer = { kind: 'busy', message: 'the configuration could not be checked in time' };

/**
 * Checks the configurations that are sent for review, one at a time. A review never chooses the command that runs, and
 * unknown callers supply no template, and no line that makes HAProxy open a file, run code or resolve a name.
 * A check outlasts its review, and the retry gets its answer. Otherwise a slow server would admit no configuration.
 */
export function configCheck(options: ConfigCheckOptions): ConfigCheck {
  let isBusy = false;
  let unanswered: StartedCheck | undefined;
  let shipped: RenderConfig | undefined;
  return async (config, call) => {
    const inUse = options.inUse();
    shipped ??= loadConfig(SHIPPED_CONFIG);
    const known = inUse?.config ?? shipped;
    if (!isDeepStrictEqual(config.check.command, known.check.command)) return unchecked('it changes check.command');
    if (!options.trustsCallers && hasNewTemplates(config, [known, shipped]))
      return unchecked('it has new templates; check them with rendergate config --check');
    const leftMs = call.receivedAt + budgetOf(call.timeout, known.admission) - performance.now();
    if (
      unanswered === undefined ||
      unanswered.inUse !== inUse?.config ||
      !isDeepStrictEqual(unanswered.config, config)
    ) {
      if (isBusy) return { kind: 'busy', message: 'another configuration is being checked' };
      isBusy = true;
      const limit = AbortSignal.timeout(Math.ceil(Math.max(CHECK_MS, leftMs)));
      const answer = runCheck(config, known, options, limit).finally(() => (isBusy = false));
      unanswered = { config, inUse: inUse?.config, answer };
    }
    const started = unanswered;
    if (!(await unlessAborted(Promise.allSettled([started.answer]), orTimeout(call.signal, leftMs)))) return LATE;
    if (unanswered === started) unanswered = undefined;
    return started.answer;
  };
}

async function runCheck(
  config: RenderConfig,
  known: RenderConfig,
  options: ConfigCheckOptions,
  limit: AbortSignal,
): Promise<CheckAnswer> {
  const inUse = options.inUse();
  const own = inUse === undefined ? openChecker({ ...options, config: known }) : undefined;
  const checker = restricted(inUse?.checker ?? (own as Checker), options.trustsCallers);
  try {
    const verdict = await compare(config, inUse?.config, (one) => checkConfig(one, limit, checker));
    if (verdict.kind !== 'unchecked') return verdict;
    if (limit.aborted) return LATE;
    return verdict.message.includes(BUSY) ? { kind: 'busy', message: BUSY } : verdict;
  } finally {
    void (own as HaproxyChecker | undefined)?.close();
  }
}

/** A refusal proves nothing if the configuration in use needs objects to pass, too. */
async function compare(
  config: RenderConfig,
  inUse: RenderConfig | undefined,
  check: (config: RenderConfig) => Promise<ConfigVerdict>,
): Promise<ConfigVerdict> {
  const verdict = await check(config);
  if (verdict.kind !== 'refused') return verdict;
  if (inUse !== undefined && (await check(inUse)).kind === 'refused')
    return unchecked(`without objects it fails, as the configuration in use does: ${verdict.message}`);
  return { kind: 'refused', message: withSuspectSettings(verdict.message, config, inUse) };
}

function hasNewTemplates(config: RenderConfig, known: readonly RenderConfig[]): boolean {
  const texts = new Set(known.flatMap(templatesOf).map(({ text }) => text));
  return templatesOf(config).some(({ text, inherited }) => inherited !== true && !texts.has(text));
}

/** Uses the lane of reviews, so that publishing does not wait. It has no `close`, because the checker is shared. */
function restricted(checker: Checker, trustsCallers: boolean): Checker {
  return {
    identity: checker.identity,
    async check(request) {
      const files = await request.files();
      const [unsafe] = trustsCallers ? [] : unsafeLines(files);
      if (unsafe === undefined)
        return checker.check({ ...request, files: () => Promise.resolve(files), lane: 'admission' });
      const message = unsafe.text.replace(GUARD_PREFIX, 'a review does not check');
      return { kind: 'unavailable', reason: 'failed', message, durationMs: 0 };
    },
  };
}

function unchecked(message: string): ConfigVerdict {
  return { kind: 'unchecked', message };
}
