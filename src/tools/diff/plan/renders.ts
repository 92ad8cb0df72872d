// Renders the objects with each configuration in turn, and compares the results as the servers and `diff` do.
import { withSuspectSettings } from '../../../config/settings/suspect-settings.js';
import { previouslyServed } from '../../../reconcile/newly-quarantined.js';
import { NO_LOSSES, type RouteLosses } from '../../../render/protocol/traffic.js';
import { UsageError } from '../../../util/usage-error.js';
import { readOnlyInputs, URLS_NOT_FETCHED } from '../../live/read-only-inputs.js';
import type { Engine } from '../../offline/engine.js';
import { type CommandEngineOptions, withEngine } from '../../offline/with-engine.js';
import { assumeKeys } from '../assumed-objects.js';
import { changeSince, type ServedChange, stateOf } from '../served-state.js';
import { hasSameConfiguration, type PlanInputs } from './inputs.js';

export type Rendered = (
  { readonly kind: 'refused'; readonly message: string } | (ServedChange & RouteLosses & { readonly kind: 'compared' })
) & {
  /** The titles of the stand-ins. */
  readonly assumed: readonly string[];
  readonly notChecked: readonly string[];
};

/** Throws UsageError if there is no verdict. */
export async function renderBoth(inputs: PlanInputs, checkerSocket?: string): Promise<Rendered> {
  const { old, next, live, gaps } = inputs;
  // The cluster's HAProxy has accepted the stored configuration, and its check.command is not the user's.
  const isLive = live !== undefined;
  const before = await withRender(old, inputs, { isUnchecked: isLive, checkerSocket }, async (engine) => {
    if (!engine.host.rooted)
      throw new UsageError(`not judged: the manifests fail even with the old configuration: ${engine.problem}`);
    const traffic = await engine.host.request('servedTraffic', null);
    return { state: await stateOf(engine), traffic, served: await engine.host.request('servedObjects', null) };
  });

  const isUnchecked = isLive && hasSameConfiguration(inputs);
  return withRender(next, inputs, { isUnchecked, checkerSocket }, async (engine, assumed) => {
    const { host, notChecked, problem = 'its first render failed' } = engine;
    if (!host.rooted) {
      if (engine.result === 'unchecked') throw new UsageError(`not judged: ${problem}`);
      if (gaps.has(URLS_NOT_FETCHED)) throw new UsageError(`not judged: ${URLS_NOT_FETCHED}, and then: ${problem}`);
      return { kind: 'refused', message: withSuspectSettings(problem, next.config, old.config), assumed, notChecked };
    }
    const { state, traffic, served } = before;
    await host.request('markTraffic', traffic);
    const change = await changeSince(state, engine);
    const edited = inputs.edits.flatMap(({ applied }) => applied ?? []);
    const losses = traffic === null ? null : await host.request('routeLosses', { served: traffic, edited });
    const declared = losses === null ? { impacts: [], isDeclared: false, ...NO_LOSSES } : losses;
    const quarantined = previouslyServed(change.quarantined, served);
    return { kind: 'compared', ...change, ...declared, quarantined, assumed, notChecked };
  });
}

/** Neither render fetches a URL, so that both have the same input. */
async function withRender<T>(
  { config, cluster }: PlanInputs['old'],
  { live, gaps }: PlanInputs,
  check: Pick<CommandEngineOptions, 'isUnchecked' | 'checkerSocket'>,
  work: (engine: Engine, assumed: readonly string[]) => Promise<T>,
): Promise<T> {
  const { titles, ...withKeys } = await assumeKeys(config);
  const options = { ...withKeys, ...readOnlyInputs(live?.quarantine, gaps), ...check, cluster };
  return withEngine(options, (engine) => work(engine, titles));
}
