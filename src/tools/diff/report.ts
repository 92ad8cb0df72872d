import type { RenderConfig } from '../../config/render-config.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import { type Impact, IMPACT_TYPES, type ImpactReport, type ImpactType } from '../../render/protocol/traffic.js';
import type { Reload } from '../offline/reload.js';
import type { ReviewJson } from '../review/output.js';
import type { Results } from './apply-changes.js';
import type { TreeChange } from './changes.js';
import type { Coverage } from './coverage.js';
import type { FileAccount } from './file-coverage.js';
import { servesRoutes } from './traffic-kinds.js';

export type FailOn = ImpactType | 'unseen' | 'any' | 'reload';

export interface ChangeResult extends Pick<
  ReviewJson,
  'object' | 'verdict' | 'code' | 'message' | 'warnings' | 'skipped'
> {
  readonly operation: TreeChange['operation'];
}

/** Whether the servers would hold a new configuration, because objects would lose routes. */
export interface Hold {
  /** `accepted`: objects would lose routes, and `acceptLoss` is already set. `unknown`: the report says why. */
  readonly state: 'none' | 'held' | 'accepted' | 'unknown';
  readonly losses: readonly { readonly object: string; readonly cause: string }[];
  /** The chart's objects that change or go, if the state is `held`. No server can hold those, only the upgrade check. */
  readonly objects?: readonly string[];
  /** The digest of the configuration, not of the findings. Null if it cannot be known. */
  readonly acceptLoss: string | null;
  /** How to accept the losses. Set if the state is `held`. */
  readonly advice?: string;
}

/** What a change does to one environment, or to all. */
export interface DiffReport {
  /** With `other`, only the schemas of Kubernetes can deny a change, and there is no reload. */
  readonly controller: 'rendergate' | 'other';
  /** The worst verdict of the changes, or `unjudged` if there are `errors`. */
  readonly verdict: 'allowed' | 'denied' | 'unjudged';
  /** Why the report may be wrong. */
  readonly errors: readonly string[];
  /** What the report does not cover, and the objects that would be quarantined. */
  readonly notes: readonly string[];
  readonly coverage: Coverage;
  readonly changes: readonly ChangeResult[];
  readonly deleted: readonly ObjectRef[];
  /** These two are the result of the allowed changes. */
  readonly impact: ImpactReport;
  readonly reload: Reload;
  /** Set if configurations are compared. Then `impact` and `reload` also apply to one that is held. */
  readonly hold?: Hold;
  /** What `--fail-on` selected and the change has. */
  readonly failedOn: readonly FailOn[];
}

export interface EnvironmentReport extends DiffReport {
  readonly name: string;
}

/** What `--output json` prints. Its `failedOn` is empty if the findings are accepted. */
export interface FullReport extends DiffReport {
  readonly coverage: Coverage & { readonly files: readonly FileAccount[] };
  /** Set if `--fail-on` selects anything. */
  readonly findings?: { readonly types: readonly FailOn[]; readonly digest: string; readonly isAccepted: boolean };
  /** Those that the change affects. */
  readonly environments: readonly EnvironmentReport[];
  /** The names of the others. */
  readonly unaffected: readonly string[];
}

/** What the changes do to the objects that can be evaluated. Objects are named by their titles. */
export interface Comparison
  extends Pick<DiffReport, 'reload' | 'errors' | 'notes'>, Pick<ImpactReport, 'impacts' | 'isDeclared'> {
  readonly results: Results;
  /** The objects with a route or a listener in either tree. */
  readonly served: ReadonlySet<string>;
  /** Those of them that have one in the new tree. */
  readonly stillServed: ReadonlySet<string>;
  /** Why all or a part of an object could not be evaluated. */
  readonly problems: ReadonlyMap<string, string>;
  readonly assumed: readonly string[];
}

export function verdictOf(changes: readonly ChangeResult[], errors: readonly string[]): DiffReport['verdict'] {
  const has = (verdict: string): boolean => changes.some((change) => change.verdict === verdict);
  if (errors.length > 0 || has('unjudged')) return 'unjudged';
  return has('denied') ? 'denied' : 'allowed';
}

export function impactReportOf(impacts: readonly Impact[], isDeclared: boolean): ImpactReport {
  const counts: Partial<Record<ImpactType, number>> = {};
  for (const type of impacts.flatMap(({ types }) => types)) counts[type] = (counts[type] ?? 0) + 1;
  return { impacts, total: impacts.length, counts, isDeclared };
}

/** For a configuration that does not declare its traffic. Such a gate would pass every outage. */
export function blindGateErrors(config: RenderConfig, failOn: readonly FailOn[]): readonly string[] {
  if (!servesRoutes(config) || failOn.every((type) => type === 'reload')) return [];
  return ['--fail-on needs a configuration that declares its traffic; declare it, or leave out --fail-on'];
}

export function failuresOf(
  failOn: readonly FailOn[],
  { impact, coverage, reload }: Pick<DiffReport, 'impact' | 'coverage' | 'reload'>,
): readonly FailOn[] {
  const flagged: Partial<Record<ImpactType, boolean>> = {
    'access-removed': coverage.unseen.some((entry) => entry.removesAccess),
    'access-weakened': coverage.unseen.some((entry) => entry.mayWeakenAccess),
  };
  const found: FailOn[] = IMPACT_TYPES.filter((type) => impact.counts[type] ?? flagged[type]);
  if (coverage.unseen.length > 0) found.push('unseen');
  const types = found.filter((type) => failOn.includes(type) || failOn.includes('any'));
  return reload.action === 'reload' && failOn.includes('reload') ? [...types, 'reload'] : types;
}
