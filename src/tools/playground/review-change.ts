import { type ReviewResult, withoutWork } from '../../admission/verdict.js';
import { scopeOf } from '../../admission/reviewed-change.js';
import { Gateways } from '../../input/gateway/gateways.js';
import { IngressClasses } from '../../input/ingress-classes.js';
import { isSameKind } from '../../config/resources/ownership.js';
import type { RenderHandles } from '../../render/host/render-handles.js';
import type { ReviewWork } from '../../render/protocol/inspection.js';
import { refKey } from '../../render/protocol/keys.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import type { ImpactReport } from '../../render/protocol/traffic.js';
import { UsageError } from '../../util/usage-error.js';
import { requestAbout } from '../offline/admission-request.js';
import type { Engine } from '../offline/engine.js';
import { impactOf } from '../offline/impact.js';
import type { Diagnostic, Workspace } from './api.js';
import type { Baseline } from './baseline.js';
import { errorAt, faultDiagnostics, hasErrors } from './diagnostics.js';
import { type EditorObject, fieldPosition, readEditor } from './manifests.js';

export interface Review {
  readonly object: EditorObject;
  /** The stored object that a deletion names. */
  readonly deleted: EditorObject | undefined;
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly result: ReviewResult;
  /** Why rendergate ignores the object. */
  readonly ignored: string | undefined;
  /** Absent if the change does not render or is not watched. */
  readonly rendered?: {
    readonly change: ObjectChange;
    readonly files: readonly FlatFile[];
    readonly work: ReviewWork;
    readonly impact: ImpactReport | undefined;
  };
}

/** Adds the mistakes of the change to `diagnostics`. Undefined if there is nothing that can be reviewed. */
export async function reviewChange(
  baseline: Baseline,
  workspace: Workspace,
  diagnostics: Diagnostic[],
  handles: RenderHandles,
): Promise<Review | undefined> {
  const { config, engine, stored } = baseline;
  const { host } = engine;
  const isDelete = workspace.operation === 'delete';
  const parsed = readEditor('change', workspace.change, config, isDelete ? undefined : 'error');
  diagnostics.push(...parsed.diagnostics);
  const [object, second] = parsed.objects;
  if (object === undefined || hasErrors(parsed.diagnostics) || !host.rooted) return undefined;
  const refuse = (at: EditorObject, message: string): undefined =>
    void diagnostics.push(errorAt(fieldPosition(at), message));
  if (second !== undefined) return refuse(second, 'a change has one object; move this one to the objects');
  const old = stored.objects.find((candidate) => isSameObject(candidate, object));
  if (isDelete && old === undefined) return refuse(object, `${object.range.label} is not among the objects`);
  const deleted = isDelete ? old : undefined;
  const ignored = whyNotServed(deleted ?? object, engine);
  if (ignored !== undefined && !isDelete)
    diagnostics.push({ severity: 'warning', message: `not served: ${ignored}`, position: fieldPosition(object) });

  const operation = isDelete ? 'DELETE' : old === undefined ? 'CREATE' : 'UPDATE';
  const scope = scopeOf(requestAbout(deleted ?? object, operation), config);
  if (scope.kind === 'refused') return refuse(object, scope.message);
  const place = (deleted ?? object).places[0];
  // Without an old object, the scope takes an update of an object that the reviewed watch never had for a deletion.
  const reviewed =
    scope.kind === 'change' &&
    (parsed.byRef.has(refKey(scope.change.change)) || stored.byRef.has(refKey(scope.change.change)))
      ? scope.change
      : undefined;
  const change = reviewed?.change ?? (place && { ...place, text: isDelete ? undefined : place.text });
  // A dry run, so that one edit does not affect the next.
  const result =
    reviewed === undefined
      ? await withoutWebhook(engine, change, handles)
      : await engine.judge({ ...reviewed, dryRun: true }, { handles });
  const { render, faults = [] } = result;
  if (faults.length > 0) {
    const byRef = new Map([...stored.byRef, ...parsed.byRef]);
    diagnostics.push(...faults.flatMap((fault) => faultDiagnostics(fault, byRef)));
  }
  const review = { object, deleted, operation, result, ignored } as const;
  if (render === undefined || change === undefined) return review;
  const [files, work, impact] = await Promise.all([
    host.request('files', { render, all: true }),
    host.request('reviewWork', { render }),
    impactOf(result, engine),
  ]);
  return { ...review, rendered: { change, files, work, impact } };
}

/** The API server stores such a change without asking, but it still affects the outputs. */
async function withoutWebhook(
  engine: Engine,
  change: ObjectChange | undefined,
  handles: RenderHandles,
): Promise<ReviewResult> {
  const allowed = withoutWork({ kind: 'allowed', reason: 'out-of-scope' });
  const result = change && (await engine.preview(change, handles));
  if (result === undefined) return allowed;
  if (result.kind === 'rendered') return { ...allowed, render: result.render };
  if (result.kind === 'fault') return { ...allowed, faults: result.faults };
  throw new UsageError(`the change could not be rendered (${result.kind === 'refused' ? result.reason : result.kind})`);
}

function whyNotServed(object: EditorObject, { config, cluster }: Engine): string | undefined {
  return (
    new IngressClasses(config).whyNotServed(object, cluster) ??
    new Gateways(config, cluster).whyNotServed(object)?.reason
  );
}

function isSameObject(one: EditorObject, other: EditorObject): boolean {
  const isSameNamespace = (one.namespace || 'default') === (other.namespace || 'default');
  return one.name === other.name && isSameNamespace && isSameKind(one, other);
}
