import { scopeOf } from '../../admission/reviewed-change.js';
import type { RenderConfig } from '../../config/render-config.js';
import { type ChangedObject, changedObjects, type Changes } from '../../input/changed-objects.js';
import { configForInput, warnNotChecked } from '../../input/gateway/opt-in.js';
import { IngressClasses } from '../../input/ingress-classes.js';
import type { InputOptions } from '../../input/options.js';
import { assertOneStdin } from '../../input/read-input.js';
import { loadResources } from '../../input/resources.js';
import { Summary, warn } from '../../input/summary.js';
import { refKey, refLabel } from '../../render/protocol/keys.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { compileDropped, ingest } from '../../store/canonical.js';
import { adoptionsOf, keepingOwners } from '../adopted-hosts.js';
import { loadCommandConfig } from '../command-config.js';
import { requestAbout } from '../offline/admission-request.js';
import type { Engine } from '../offline/engine.js';
import { impactOf } from '../offline/impact.js';
import { withEngine } from '../offline/with-engine.js';
import { findingsOf } from './findings.js';
import { formatGithub, guardStderr } from './github.js';
import { formatJson, printDiff, printText, type ReviewJson } from './output.js';
import { countResult, exitCodeOf, type Posted, reviewObject, type ReviewContext } from './review-object.js';
import { formatSarif } from './sarif.js';

export interface ReviewOptions extends InputOptions {
  readonly filename: readonly string[];
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly output: 'text' | 'json' | 'diff' | 'sarif' | 'github';
}

interface ReviewRun extends ReviewContext {
  readonly options: ReviewOptions;
  readonly summary: Summary;
}

/** Each change is reviewed on top of the ones allowed before. Exit code: the worst of them. */
export async function review(options: ReviewOptions): Promise<void> {
  if (options.output === 'github' || options.output === 'sarif') guardStderr();
  // Report usage errors before the first render, which can be slow.
  assertOneStdin([...options.filename, ...options.resources, ...(options.values ?? [])]);
  const { config } = await loadCommandConfig(options);
  const summary = new Summary('Review', 'judged');
  const classes = new IngressClasses(config, options.ingressClass);
  const inputConfig = configForInput(options, config);
  const changes = changedObjects(options, inputConfig, summary);
  if (inputConfig !== config) warnNotChecked(changes.gatewayObjects);
  const code =
    changes.objects.length === 0
      ? printNothing(options)
      : await reviewAll(changes, config, { options, inputConfig, classes, summary });
  summary.print();
  process.exitCode = summary.has('unreadable', 'omitted', 'link') ? 2 : code;
}

async function reviewAll(
  { objects, supporting }: Changes,
  config: RenderConfig,
  run: Omit<ReviewRun, 'engine' | 'gateways' | 'classProblem'>,
): Promise<number> {
  const { options, classes } = run;
  // An invalid field in an object that is not under review must not fail the review.
  const validate = options.validate === 'ignore' ? 'ignore' : 'warn';
  const resources = loadResources({ ...options, validate }, run.inputConfig, classes, objects);
  const { cluster, gateways } = resources;
  cluster.apply(supporting);
  const posted = objects.map((object) => ({ object, request: requestAbout(object, options.operation) }));
  const valid = posted.filter(({ object }) => object.rejection === undefined);
  const classProblem = classes.problem([...resources.objects, ...valid.map(({ object }) => object)]);
  // An Ingress that is reviewed before its class exists would pass unchecked.
  const newClasses = posted.filter(({ object }) => classes.isNew(object, cluster));
  const direction = options.operation === 'DELETE' ? -1 : 1;
  const ordered = [...posted].sort((a, b) => direction * (a.object.rank - b.object.rank));
  const results: ReviewJson[] = [];
  await withEngine({ ...options, config: keepingOwners(config), cluster }, async (engine) => {
    await warnAboutStoredSharing(valid, engine);
    await removeFaulty(valid, engine);
    for (const one of new Set([...newClasses, ...ordered]))
      results[posted.indexOf(one)] = await reviewOne(one, { ...run, engine, gateways, classProblem });
  });
  printReport(options, objects, results);
  const isIncomplete = resources.summary.has('unreadable');
  if (isIncomplete)
    process.stderr.write('error: the verdicts may be wrong because --resources has unreadable manifests\n');
  resources.summary.print();
  return isIncomplete ? 2 : Math.max(...results.map(exitCodeOf));
}

/** Prints the formats that cover all objects at once. */
function printReport(
  { output }: ReviewOptions,
  objects: readonly ChangedObject[],
  results: readonly ReviewJson[],
): void {
  if (output === 'json') process.stdout.write(formatJson(results));
  if (output !== 'sarif' && output !== 'github') return;
  const findings = objects.flatMap((object, at) => (results[at] === undefined ? [] : findingsOf(object, results[at])));
  process.stdout.write(output === 'sarif' ? formatSarif(findings) : formatGithub(findings));
}

/** A merge request that does not affect the load balancer is not an error. */
function printNothing(options: ReviewOptions): number {
  const { filename, output } = options;
  printReport(options, [], []);
  if (output === 'text') process.stdout.write(`nothing to review: everything in ${filename.join(', ')} was skipped\n`);
  return 0;
}

/**
 * In the checkout of a merge request, the resources already contain the change. What it breaks is then in quarantine, and
 * a review would find no new fault. So the changed objects that may be the cause are removed first and reviewed as new.
 * An older fault therefore counts against a change of the faulty object or its inputs, which the webhook would allow.
 */
async function removeFaulty(posted: readonly Posted[], engine: Engine): Promise<void> {
  const denied = engine.events.filter(({ denial, type }) => denial !== undefined && type === 'Warning');
  const quarantined = new Set([...engine.runtime.coordinator.quarantined, ...denied].map(refKey));
  if (quarantined.size === 0) return;
  const stored = await alreadyStored(posted, engine);
  const faulty = stored.filter((change) => quarantined.delete(refKey(change)));
  // The remaining quarantined objects are unchanged, but they may read a changed one.
  for (const change of quarantined.size === 0 ? [] : stored) {
    const readers = await engine.host.request('quarantinedReaders', { object: change });
    if (!faulty.includes(change) && readers.some((reader) => quarantined.has(refKey(reader)))) faulty.push(change);
  }
  if (faulty.length > 0) await engine.store(faulty.map((change) => ({ ...change, text: undefined })));
}

/** If the resources already contain the change, nothing shows whether it is what makes a host shared. */
async function warnAboutStoredSharing(posted: readonly Posted[], engine: Engine): Promise<void> {
  const shared = new Set(adoptionsOf(engine).flatMap(({ denial }) => denial?.value ?? []));
  if (shared.size === 0) return;
  for (const change of await alreadyStored(posted, engine)) {
    const host = [...shared].find((one) => change.text?.includes(JSON.stringify(one)));
    if (host === undefined) continue;
    const cause = `--resources already contains it, and other namespaces use ${host}`;
    warn(`${refLabel(change)}: not checked whether it may share its host: ${cause}; use rendergate diff --git`);
  }
}

/** The changes that the resources already contain. */
async function alreadyStored(posted: readonly Posted[], { config, cluster }: Engine): Promise<readonly ObjectChange[]> {
  const changes = posted.flatMap(({ request }) => {
    const scope = scopeOf(request, config);
    return scope.kind === 'change' ? [scope.change.change] : [];
  });
  const stored = await cluster.read(changes);
  return changes.filter((change, at) => hasSameContent(change, stored[at]));
}

function hasSameContent(one: ObjectChange, other: ObjectChange | undefined): boolean {
  const [left, right] = [one, other].map((change) =>
    change?.text === undefined ? undefined : JSON.stringify(ingest(change.text, compileDropped([]))),
  );
  return left !== undefined && left === right;
}

async function reviewOne(posted: Posted, run: ReviewRun): Promise<ReviewJson> {
  const { options, engine, summary } = run;
  const result = await reviewObject(posted, run, async (judged, reviewResult) => {
    if (options.output === 'diff') await printDiff(judged, reviewResult, engine);
    const impact = await impactOf(reviewResult, engine);
    const warnings = [...judged.warnings, ...(judged.verdict === 'allowed' ? engine.notChecked : [])];
    return { ...judged, warnings, ...(impact && { impact }) };
  });
  countResult(result, summary);
  if (options.output === 'text') printText(result);
  return result;
}
