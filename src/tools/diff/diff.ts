import { KIND } from '../../config/schema.js';
import { configForInput, NO_GATEWAY_CLASS } from '../../input/gateway/opt-in.js';
import { IngressClasses } from '../../input/ingress-classes.js';
import type { InputOptions } from '../../input/options.js';
import { assertOneStdin } from '../../input/read-input.js';
import { loadResources } from '../../input/resources.js';
import { Summary } from '../../input/summary.js';
import { objectLabel, refKey } from '../../render/protocol/keys.js';
import { refOf } from '../../render/protocol/objects.js';
import { UsageError } from '../../util/usage-error.js';
import { loadCommandConfig } from '../command-config.js';
import { ALL_IMPACTS } from '../offline/impact.js';
import { reloadOf } from '../offline/reload.js';
import { withEngine } from '../offline/with-engine.js';
import { guardStderr } from '../review/github.js';
import { countResult, exitCodeOf, type ReviewContext } from '../review/review-object.js';
import { applyChanges, reviewInFinalState, type Results } from './apply-changes.js';
import { prepareChanges, type TreeChanges } from './changes.js';
import { compareUnevaluated, type Coverage } from './coverage.js';
import { type DiffFormat, formatReport } from './format.js';
import type { Revisions } from './git.js';
import { type ChangeResult, type DiffReport, type FailOn, failuresOf, verdictOf } from './report.js';
import { readTree, type Tree } from './tree.js';

export interface DiffOptions extends InputOptions {
  readonly output: DiffFormat;
  readonly failOn: readonly FailOn[];
  /** Set if the trees come from `--git`. */
  readonly revisions?: Revisions;
}

interface Comparison extends Pick<DiffReport, 'impact' | 'reload' | 'errors' | 'notes'> {
  readonly results: Results;
}

/** Applies the new tree to a cluster that has the old one, and compares what the cluster serves before and after. */
export async function diff(oldPath: string, newPath: string, options: DiffOptions): Promise<void> {
  guardStderr();
  const config = loadCommandConfig(options.config);
  assertOneStdin([oldPath, newPath, ...options.resources]);
  const input = { ...options, flag: 'rendergate diff', operation: 'UPDATE' } as const;
  const classes = new IngressClasses(config, options.ingressClass);
  const inputConfig = configForInput({ ...input, filename: [oldPath, newPath] }, config);
  const [oldSummary, summary] = [new Summary('Old tree', 'loaded'), new Summary('Review', 'judged')];
  const old = readTree('old', { ...input, filename: [oldPath] }, inputConfig, oldSummary);
  const next = readTree('new', { ...input, filename: [newPath] }, inputConfig, summary);
  old.unevaluated.push(...(options.revisions?.unevaluated[0] ?? []));
  next.unevaluated.push(...(options.revisions?.unevaluated[1] ?? []));
  const objects = [...old.objects.values(), ...next.objects.values()];
  const validate = options.validate === 'ignore' ? 'ignore' : 'warn';
  const resources = loadResources({ ...options, validate }, inputConfig, classes, objects);
  const { cluster, gateways } = resources;
  const classProblem = classes.problem([...resources.objects, ...objects.filter((one) => one.rejection === undefined)]);
  if (classProblem !== undefined) throw new UsageError(classProblem);

  const changes = prepareChanges(old, next, resources, inputConfig);
  const comparison = await withEngine({ ...options, config, cluster }, (engine) =>
    compare(changes, { engine, inputConfig, classes, gateways, classProblem }),
  );
  const errors = [...gapsOf(oldSummary, old), ...gapsOf(summary, next), ...comparison.errors];
  if (resources.summary.has('unreadable')) errors.push('--resources has unreadable manifests');
  const hasGatewayObjects = old.gatewayObjects.length + next.gatewayObjects.length > 0;
  const notes = hasGatewayObjects ? [`Gateway API objects were not compared: ${NO_GATEWAY_CLASS}`] : [];
  const { notes: unevaluated, ...coverage } = compareUnevaluated(old.unevaluated, next.unevaluated);
  notes.push(...new Set([...old.notes, ...next.notes]), ...unevaluated);
  if (options.revisions !== undefined) notes.unshift(options.revisions.note);
  const report = reportOf({ ...comparison, errors }, coverage, notes, options.failOn);
  process.stdout.write(formatReport(report, options.output));

  for (const result of comparison.results.values()) countResult(result, summary);
  for (const skip of changes.skipped) summary.skip(skip);
  if (options.resources.length > 0) resources.summary.print();
  summary.print();
  process.exitCode = Math.max(exitCodeOf(report), report.failedOn.length > 0 ? 1 : 0);
}

async function compare(changes: TreeChanges, context: ReviewContext): Promise<Comparison> {
  const { engine } = context;
  const { host, config, runtime } = engine;
  if (!host.rooted) throw new UsageError(`not judged: the manifests fail even without the change: ${engine.problem}`);
  await host.request('markTraffic', null);
  const before = await host.request('acceptedFiles', null);
  const wasQuarantined = new Set(runtime.coordinator.quarantined.map(refKey));
  const results = await applyChanges(changes, context);
  const errors = engine.problem === undefined ? [] : [`the new tree would not be published: ${engine.problem}`];
  const notes = runtime.coordinator.quarantined
    .filter((entry) => !wasQuarantined.has(refKey(entry)))
    .map((entry) => `${objectLabel(entry.alias, entry.namespace, entry.name)} would be quarantined: ${entry.reason}`);
  const impact = await host.request('impactSinceMark', { limit: ALL_IMPACTS });
  const after = await host.request('acceptedFiles', null);
  const reload = reloadOf(before, after, config, await runtime.checker.probeVersion?.());
  await reviewInFinalState(results, context);
  return { results, impact, reload, errors, notes };
}

function gapsOf(summary: Summary, { unevaluated }: Tree): readonly string[] {
  if (unevaluated.length > 0) return [];
  return summary.gaps.map(
    ({ subject, reason }) => `${subject} was skipped (${reason}), so the comparison is incomplete`,
  );
}

function reportOf(
  comparison: Comparison,
  coverage: Coverage,
  inputNotes: readonly string[],
  failOn: readonly FailOn[],
): DiffReport {
  const { results, impact, reload } = comparison;
  const [errors, notes] = [[...comparison.errors], [...inputNotes, ...comparison.notes]];
  if (!impact.isDeclared && failOn.some((type) => type !== 'reload'))
    errors.push('--fail-on needs a configuration that declares its traffic');
  const changes = [...results].map(([{ operation }, result]): ChangeResult => {
    const { object, verdict, code, message, warnings, skipped } = result;
    return { object, operation, verdict, code, message, warnings, ...(skipped !== undefined && { skipped }) };
  });
  if (changes.some(({ object }) => object.kind === KIND))
    notes.push('a RenderConfig changes, but both trees were rendered with --config, so its impact is not shown');
  const deleted = [...results].flatMap(([{ operation, writes }, { verdict }]) =>
    operation === 'DELETE' && verdict === 'allowed' ? writes.map(refOf) : [],
  );
  const failedOn = failuresOf(failOn, { impact, coverage, reload });
  return { verdict: verdictOf(changes, errors), errors, notes, coverage, changes, deleted, impact, reload, failedOn };
}
