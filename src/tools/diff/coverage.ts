import { examples } from '../../input/summary.js';
import type { Unevaluated } from '../../input/unevaluated.js';
import type { FieldPath } from '../../manifests/manifest-problem.js';
import { formatPath } from '../../manifests/manifest.js';
import { groupBy } from '../../util/group-by.js';
import { changedPaths } from './changed-paths.js';
import type { TreeChange } from './changes.js';

/** A changed file, release or object that the impacts do not account for. */
export interface CoverageEntry {
  readonly subject: string;
  readonly operation: TreeChange['operation'];
  readonly reason: string;
  /** Of the values that differ, for an update. */
  readonly paths: readonly string[];
  /** It loses a middleware or a field that restricts access. */
  readonly removesAccess?: true;
}

export interface Coverage {
  /** These may affect traffic, and were not evaluated. */
  readonly unseen: readonly CoverageEntry[];
  /** These change in ways that are not impacts, such as a timeout or an image. */
  readonly otherChanges: readonly CoverageEntry[];
}

const MAX_PATHS = 100;
const ROUTING = /ingress|route|gateway|host|middleware/i;
/** The settings of a workload, as charts commonly name them. */
const WORKLOAD = new RegExp(
  `(^|\\.)(${[
    '\\w*[iI]mage(s|Tag|PullPolicy|PullSecrets)?',
    'resources\\.(limits|requests)|(cpu|memory)(Limits|Requests)',
    '(min|max)?[rR]eplica(s|Count)|autoscaling',
    'probes|(liveness|readiness|startup)\\w*',
    '(extra)?[eE]nv(From|Vars)?|environment(?=\\.)',
    '(pod|container)?[sS]ecurityContext|nodeSelector|tolerations|(node|pod|podAnti)Affinity|topologySpreadConstraints',
    'persistence|(extra)?[vV]olume(s|Mounts)',
  ].join('|')})(\\.|$)`,
);

export function entryOf(subject: string, reason: string, before: unknown, after: unknown): CoverageEntry {
  const operation = before === undefined ? 'CREATE' : after === undefined ? 'DELETE' : 'UPDATE';
  const paths = operation === 'UPDATE' ? changedPaths(before, after) : [];
  // A list that is cut must keep the paths that matter.
  const sorted = [...paths.filter((path) => !isWorkloadPath(path)), ...paths.filter(isWorkloadPath)];
  return { subject, operation, reason, paths: sorted.slice(0, MAX_PATHS).map(formatPath).filter(Boolean) };
}

function isWorkloadPath(path: FieldPath): boolean {
  const text = path.join('.');
  const match = WORKLOAD.exec(text);
  return match !== null && !ROUTING.test(text.slice(0, match.index));
}

/** Compares what the reader could not turn into objects. */
export function compareUnevaluated(
  old: readonly Unevaluated[],
  next: readonly Unevaluated[],
): Coverage & { readonly notes: readonly string[] } {
  const [before, after] = [contentsOf(old), contentsOf(next)];
  const unseen: CoverageEntry[] = [];
  const otherChanges: CoverageEntry[] = [];
  const unchanged: string[] = [];
  for (const [subject, reason] of new Map([...old, ...next].map((one) => [one.subject, one.reason]))) {
    const [was, is] = [before.get(subject), after.get(subject)];
    const paths = was === undefined || is === undefined ? undefined : changedPaths(was, is);
    if (paths?.length === 0) unchanged.push(subject);
    else if (paths?.every(isWorkloadPath) === true)
      otherChanges.push(entryOf(subject, 'not evaluated, but only settings of its workload change', was, is));
    else unseen.push(entryOf(subject, reason, was, is));
  }
  const notes = unchanged.length === 0 ? [] : [`not evaluated, but the same in both trees: ${examples(unchanged, 3)}`];
  return { unseen, otherChanges, notes };
}

/** By subject. Several entries of one subject are compared as a list. */
function contentsOf(all: readonly Unevaluated[]): ReadonlyMap<string, unknown> {
  const bySubject = groupBy(all, ({ subject }) => subject);
  return new Map(
    [...bySubject].map(([subject, entries]) => {
      const contents = entries.map(({ content }) => content ?? null);
      return [subject, contents.length === 1 ? contents[0] : contents];
    }),
  );
}
