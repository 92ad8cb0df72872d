// The comparison of two renders by rendergate: of two trees in one engine, or of two configurations in two.
import { newlyQuarantined } from '../../reconcile/newly-quarantined.js';
import type { QuarantineEntry } from '../../render/protocol/objects.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import type { ImpactReport, Restriction } from '../../render/protocol/traffic.js';
import type { Engine } from '../offline/engine.js';
import { ALL_IMPACTS } from '../offline/impact.js';
import { type Reload, reloadOf } from '../offline/reload.js';
import { movedRequestImpacts } from './moved-requests.js';
import { restrictionsOf } from './restrictions.js';
import { parseStored } from './stored.js';

export interface ServedState {
  readonly files: readonly FlatFile[];
  readonly restrictions: readonly Restriction[];
  readonly quarantined: readonly QuarantineEntry[];
}

export interface ServedChange extends Pick<ImpactReport, 'impacts' | 'isDeclared'> {
  readonly reload: Reload;
  /** Only those that were not in quarantine before. */
  readonly quarantined: readonly QuarantineEntry[];
}

export async function stateOf({ host, cluster, runtime, quarantined }: Engine): Promise<ServedState> {
  return {
    files: await host.request('acceptedFiles', null),
    restrictions: restrictionsOf(parseStored(cluster.objects()), true),
    quarantined: runtime.coordinator.isStarted ? runtime.coordinator.quarantined : quarantined,
  };
}

/** The traffic of `before` must be the engine's mark. */
export async function changeSince(before: ServedState, engine: Engine): Promise<ServedChange> {
  const { host, config, runtime } = engine;
  const after = await stateOf(engine);
  const restrictions = { before: before.restrictions, after: after.restrictions };
  const { impacts: found, isDeclared } = await host.request('impactSinceMark', { limit: ALL_IMPACTS, restrictions });
  const impacts = [...found, ...(await movedRequestImpacts(engine, found))];
  const reload = reloadOf(before.files, after.files, config, await runtime.checker.probeVersion?.());
  return { impacts, isDeclared, reload, quarantined: newlyQuarantined(after.quarantined, before.quarantined) };
}
