import pino from 'pino';
import { isConfigReview, reviewConfig } from '../../admission/config-review.js';
import { type Judgement, unjudged, withoutWork } from '../../admission/decision.js';
import type { AdmissionRequest } from '../../admission/decode-review.js';
import { type ReviewedChange, scopeOf } from '../../admission/reviewed-change.js';
import type { RenderConfig } from '../../config/render-config.js';
import { type ChangedObject, changedObjects, type Changes } from '../../input/changed-objects.js';
import type { Gateways, NotServed } from '../../input/gateway/gateways.js';
import { configForInput, isExcluded, NO_GATEWAY_CLASS, warnNotChecked } from '../../input/gateway/opt-in.js';
import { IngressClasses } from '../../input/ingress-classes.js';
import { loadResources } from '../../input/resources.js';
import { Summary, titleOf } from '../../input/summary.js';
import type { RenderHandles } from '../../render/host/render-handles.js';
import { refKey } from '../../render/protocol/keys.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { compileDropped, ingest } from '../../store/canonical.js';
import { UsageError } from '../../util/usage-error.js';
import type { InputOptions } from '../../input/options.js';
import { configCheck } from '../../app/config-check.js';
import { parseCheckedObject } from '../../app/load.js';
import { loadCommandConfig } from '../command-config.js';
import { requestAbout } from '../offline/admission-request.js';
import type { Engine } from '../offline/engine.js';
import { withEngine } from '../offline/with-engine.js';
import { findingsOf } from './findings.js';
import { whyNotRendered } from './not-rendered.js';
import { formatGithub, guardStderr } from './github.js';
import { formatSarif } from './sarif.js';
import { formatJson, printDiff, printText, type ReviewJson, toJson } from './output.js';

export interface ReviewOptions extends InputOptions {
  readonly filename: readonly string[];
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly output: 'text' | 'json' | 'diff' | 'sarif' | 'github';
}

/** One object, and what an API server would ask about it. */
interface Posted {
  readonly object: ChangedObject;
  readonly request: AdmissionRequest;
}

interface ReviewRun {
  readonly options: ReviewOptions;
  readonly engine: Engine;
  readonly handles: RenderHandles;
  /** The result of `configForInput`. */
  readonly inputConfig: RenderConfig;
  readonly classes: IngressClasses;
  readonly gateways: Gateways;
  /** Set when there are Ingresses but no IngressClass of this controller. */
  readonly classProblem: string | undefined;
  readonly summary: Summary;
}

/** Each change is reviewed on top of the ones allowed before. Exit code: the worst of them. */
export async function review(options: ReviewOptions): Promise<void> {
  if (options.output === 'github' || options.output === 'sarif') guardStderr();
  // Report usage errors before the first render, which can be slow.
  const config = loadCommandConfig(options.config);
  if ([...options.filename, ...options.resources].filter((path) => path === '-').length > 1)
    throw new UsageError('standard input (-) can be read only once');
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
  run: Omit<ReviewRun, 'engine' | 'handles' | 'gateways' | 'classProblem'>,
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
  await withEngine({ ...options, config, cluster }, async (engine) => {
    await removeFaulty(valid, engine);
    for (const one of new Set([...newClasses, ...ordered]))
      results[posted.indexOf(one)] = await engine.host.withRenders((handles) =>
        reviewOne(one, { ...run, engine, handles, gateways, classProblem }),
      );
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

function exitCodeOf(result: ReviewJson): number {
  return { allowed: 0, denied: 1 }[result.verdict] ?? 2;
}

/**
 * In the checkout of a merge request, the resources already contain the change. What it breaks is then in quarantine, and
 * a review would find no new fault. So the changed objects that may be the cause are removed first and reviewed as new.
 * An older fault therefore counts against a change of the faulty object or its inputs, which the webhook would allow.
 */
async function removeFaulty(posted: readonly Posted[], engine: Engine): Promise<void> {
  const denied = engine.events.filter(({ denial }) => denial !== undefined);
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
  const { object } = posted;
  const { options, engine, gateways, summary } = run;
  const isJudged = object.rejection === undefined && object.skipped === undefined;
  const notServed = isJudged ? gateways.whyNotServed(object) : undefined;
  const { judgement, reviewed } = await judge(posted, run, notServed);
  const { kind } = judgement.decision;
  const warnings = [...judgement.warnings];
  const unchecked = isExcluded(object, run.inputConfig) ? NO_GATEWAY_CLASS : notServed?.message;
  if (kind === 'allowed' && unchecked !== undefined) warnings.push(`not checked: ${unchecked}`);
  const result = { ...toJson(object, judgement), warnings };
  if (options.output === 'diff') await printDiff(result, judgement, engine);
  const skipped = kind === 'allowed' ? await admit(object, reviewed, run) : undefined;
  const reason = kind === 'unjudged' ? 'could not be judged' : skipped;
  if (reason === undefined) summary.count(object, kind);
  else summary.skip({ subject: titleOf(object), reason });
  const reported = { ...result, ...(skipped !== undefined && { skipped }) };
  if (options.output === 'text') printText(reported);
  return reported;
}

/** Stores an allowed change. Returns why its content was not checked, if so. */
async function admit(
  object: ChangedObject,
  reviewed: ReviewedChange | undefined,
  { engine, classes, gateways }: ReviewRun,
): Promise<string | undefined> {
  const skipped =
    object.skipped ?? classes.whyNotServed(object, engine.cluster) ?? gateways.whyNotServed(object)?.reason;
  if (reviewed === undefined) return skipped;
  await engine.store([reviewed.change]);
  return skipped ?? whyNotRendered(object, reviewed.change, engine);
}

async function judge(
  { object, request }: Posted,
  { engine, handles, inputConfig, classProblem }: ReviewRun,
  notServed: NotServed | undefined,
): Promise<{ judgement: Judgement; reviewed?: ReviewedChange }> {
  if (object.rejection !== undefined) return { judgement: withoutWork(object.rejection) };
  if (isConfigReview(request)) return { judgement: await judgeConfig(request, engine) };
  const scope = scopeOf(request, inputConfig);
  if (scope.kind === 'refused') throw new UsageError(scope.message);
  if (scope.kind === 'outside') return { judgement: withoutWork({ kind: 'allowed', reason: scope.reason }) };
  if (classProblem !== undefined && object.skipped === undefined)
    return { judgement: withoutWork(unjudged('no-ingress-class', classProblem)) };
  if (notServed?.isError === true) return { judgement: withoutWork(unjudged('no-gateway', notServed.message)) };
  return { judgement: explainNoRoot(await engine.judge(scope.change, { handles }), engine), reviewed: scope.change };
}

/** Offline, a RenderConfig under review is assumed to be the one that the server follows. */
function judgeConfig(request: AdmissionRequest, { config, runtime }: Engine): Promise<Judgement> {
  const followed = request.operation === 'DELETE' ? undefined : request;
  const inUse = { config, checker: runtime.checker };
  const check = configCheck({ inUse: () => inUse, trustsCallers: false, log: pino({ level: 'silent' }) });
  const call = { timeout: undefined, receivedAt: performance.now(), signal: new AbortController().signal };
  // Offline an update has no stored object to differ from.
  return reviewConfig({ ...request, oldObject: undefined }, { parse: parseCheckedObject, followed, check }, call);
}

/** Offline there is no later render, so report why the first one was not accepted. */
function explainNoRoot(judgement: Judgement, { problem }: Engine): Judgement {
  const { decision } = judgement;
  if (decision.kind !== 'unjudged' || decision.reason !== 'cold' || problem === undefined) return judgement;
  return {
    ...judgement,
    decision: {
      ...decision,
      message: `not judged: the manifests fail even without the change: ${problem}`,
    },
  };
}
