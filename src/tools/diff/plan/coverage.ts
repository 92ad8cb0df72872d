// What changes without being an impact.
import { fieldName } from '../../../config/mistakes/diagnostics.js';
import { valueAt } from '../../../config/schema/schema-issues.js';
import type { FieldPath } from '../../../manifests/manifest-problem.js';
import { formatPath } from '../../../manifests/manifest.js';
import { changedPaths } from '../changed-paths.js';
import type { Coverage, CoverageEntry } from '../coverage.js';
import type { PlanInputs } from './inputs.js';
import type { ObjectEdit } from './install-edits.js';
import type { Rendered } from './renders.js';

const SUBJECT = 'the configuration';
/** The install's objects that decide which requests reach the proxies, and which objects they serve. */
const TRAFFIC_KINDS: ReadonlySet<string> = new Set([
  'IngressClass',
  'GatewayClass',
  'Gateway',
  'Service',
  'NetworkPolicy',
]);

export function coverageOf({ old, next, edits }: PlanInputs, rendered: Rendered, isUnchanged: boolean): Coverage {
  const settings = changedPaths(old.config.extraContext, next.config.extraContext);
  const isInBoth = (path: FieldPath): boolean =>
    [old, next].every(({ config }) => valueAt(config.extraContext, path) !== undefined);
  const keyUrls = settings.filter((path) => path.at(-1) === 'jwksUri' && isInBoth(path));
  const unseen: CoverageEntry[] = [];
  const otherChanges: CoverageEntry[] = [];

  const blindness = whyNotCompared(rendered);
  if (blindness !== undefined && !isUnchanged) unseen.push(configEntry(blindness, settings));
  else if (!isUnchanged)
    otherChanges.push(configEntry('only its effects on routes, TLS and access rules are listed', settings));
  if (keyUrls.length > 0)
    unseen.push({
      ...configEntry('the keys of a JWT provider come from another URL, and were not fetched', keyUrls),
      mayWeakenAccess: true,
    });

  for (const edit of edits) {
    const isEvaluated = edit.applied !== undefined && blindness === undefined;
    if (isEvaluated) otherChanges.push(editEntry(edit, 'the values change it, and its effects on routes are listed'));
    else if (TRAFFIC_KINDS.has(edit.kind))
      unseen.push(editEntry(edit, 'the values change it, and the effect was not evaluated'));
    else otherChanges.push(editEntry(edit, 'the values change it'));
  }
  return { unseen, otherChanges };
}

function whyNotCompared(rendered: Rendered): string | undefined {
  if (rendered.kind === 'refused') return 'it is refused, so its routes were not compared';
  return rendered.isDeclared ? undefined : 'the old or the new templates do not declare their traffic';
}

function configEntry(reason: string, settings: readonly FieldPath[]): CoverageEntry {
  const paths = settings.map((path) => fieldName(['extraContext', ...path]));
  return { subject: SUBJECT, operation: 'UPDATE', reason, paths };
}

function editEntry({ subject, operation, paths }: ObjectEdit, reason: string): CoverageEntry {
  return { subject, operation, reason, paths: paths.map((path) => formatPath(path)) };
}
