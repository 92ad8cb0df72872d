import { existsSync } from 'node:fs';
import type { RenderConfig } from '../../config/render-config.js';
import { KIND } from '../../config/schema/schema.js';
import { gatewayController } from '../../input/gateway/gateways.js';
import { withVariableNames } from '../../input/build/variables.js';
import { configForInput, hasOwnClass, NO_GATEWAY_CLASS } from '../../input/gateway/opt-in.js';
import { IngressClasses, isIngress } from '../../input/ingress-classes.js';
import type { InputOptions } from '../../input/options.js';
import { assertOneStdin } from '../../input/read-input.js';
import { loadResources, type Resources } from '../../input/resources.js';
import { examples, Summary } from '../../input/summary.js';
import type { Unevaluated } from '../../input/unevaluated.js';
import { withoutSupporting } from '../../manifests/gateway-kinds.js';
import { refOf } from '../../render/protocol/objects.js';
import { keepingOwners } from '../adopted-hosts.js';
import { loadCommandConfig } from '../command-config.js';
import { withEngine } from '../offline/with-engine.js';
import { guardStderr } from '../review/github.js';
import { countResult, exitCodeOf } from '../review/review-object.js';
import { withWiderLists } from './access-edits.js';
import { assumeKeys, assumeObjects, withUsableSecrets } from './assumed-objects.js';
import { withAttachments } from './attachments.js';
import { prepareChanges, type TreeChanges } from './changes.js';
import { combine, type Compared } from './combine.js';
import { compareUnevaluated } from './coverage.js';
import { type Environment, survey } from './environments.js';
import { fileCoverage, NO_FILES, scopeOf } from './file-coverage.js';
import { findingsOf } from './findings.js';
import { type DiffFormat, formatReport } from './format.js';
import type { Revisions } from './git.js';
import { withIgnored } from './ignored.js';
import { withMoves, withPossibleMoves } from './moves.js';
import { objectCoverage } from './object-coverage.js';
import { compareForOtherController } from './other-controller.js';
import { compareForRendergate } from './own-controller.js';
import {
  blindGateErrors,
  type ChangeResult,
  type Comparison,
  type DiffReport,
  type FailOn,
  failuresOf,
  type FullReport,
  impactReportOf,
  verdictOf,
} from './report.js';
import { type Settings, settingsOf } from './settings.js';
import { parseStored } from './stored.js';
import { readTree, type Tree } from './tree.js';

export interface DiffOptions extends InputOptions {
  readonly output: DiffFormat;
  readonly failOn: readonly FailOn[];
  /** Assumes no Service or Secret. */
  readonly strictReferences?: boolean;
  /** Set if the trees come from `--git`. */
  readonly revisions?: Revisions;
  /** A file to use in place of the old tree's settings. */
  readonly settings?: string;
  /** Digests of findings. */
  readonly accept?: readonly string[];
}

/** What all environments are compared with. */
interface Run extends DiffOptions {
  readonly ignore: Settings['ignore'];
  readonly notes: readonly string[];
  /** The files of the old and the new tree that no environment has evaluated. */
  readonly unevaluated: readonly [Unevaluated[], Unevaluated[]];
}

/** Compares each environment that the change affects, and prints one report. */
export async function diff(oldPath: string, newPath: string, given: DiffOptions): Promise<void> {
  guardStderr();
  const paths = [oldPath, newPath] as const;
  assertOneStdin([...paths, ...given.resources, ...(given.values ?? [])]);
  const { config } = await loadCommandConfig(given);
  const scope = given.revisions?.scope ?? (paths.every((path) => existsSync(path)) ? scopeOf(...paths) : undefined);
  const { settings, notes } = settingsOf(scope?.roots, given.settings);
  const fetchCharts = [...(given.fetchCharts ?? []), ...settings.chartSources.map(({ url }) => url)];
  const options = { ...given, fetchCharts };
  const watched = withoutSupporting(config.watchedResources);
  const found = survey(paths, scope, settings.environments, { ...options, watched, namespace: options.namespace });

  const omitted = given.revisions?.unevaluated ?? [[], []];
  found.reads.forEach(({ unevaluated }, side) => unevaluated.push(...(omitted[side] ?? [])));
  const { files, unevaluated } = scope ? fileCoverage(...found.reads, scope) : NO_FILES;
  const run: Run = {
    ...options,
    ignore: settings.ignore,
    notes: [given.revisions?.note ?? [], notes, found.notes].flat(),
    unevaluated: [
      [...omitted[0], ...unevaluated[0]],
      [...omitted[1], ...unevaluated[1]],
    ],
  };
  const { unseen, otherChanges } = compareUnevaluated(...run.unevaluated);
  const affected = found.environments.filter(({ hasChanged }) => hasChanged || unseen.length + otherChanges.length > 0);
  const unaffected = found.environments.filter((one) => !affected.includes(one)).map(({ name }) => name);

  const summaries: Summary[] = [];
  const compared: Compared[] = [];
  // The options and --resources are checked even if nothing changes.
  for (const environment of affected.length > 0 ? affected : found.environments.slice(0, 1))
    compared.push(await compare(environment, config, run, summaries));
  printReport(combine(compared, { unaffected, files, accept: given.accept ?? [] }), given.output);
  for (const summary of summaries) summary.print();
}

/** Also sets the exit code. */
export function printReport(report: FullReport, format: DiffFormat): void {
  process.stdout.write(withVariableNames(formatReport(report, format)));
  process.exitCode = Math.max(exitCodeOf(report), report.failedOn.length > 0 ? 1 : 0);
}

/** Applies the new tree to a cluster that has the old one, and compares what the cluster serves before and after. */
async function compare(
  { name, paths, options: environment }: Environment,
  config: RenderConfig,
  options: Run,
  summaries: Summary[],
): Promise<Compared> {
  const [oldPath, newPath] = paths;
  const both = { ...options, environment, flag: 'rendergate diff', operation: 'UPDATE', filename: paths } as const;
  const classes = new IngressClasses(config, options.ingressClass);
  const isOwn =
    (options.ingressClass ?? options.gatewayClass ?? options.gateway) !== undefined ||
    gatewayController(config) === undefined ||
    hasOwnClass(both, config, ['IngressClass', 'GatewayClass']);
  const inputConfig = isOwn ? configForInput(both, config) : config;
  const input = { ...both, skipsOtherVersions: !isOwn };
  const summary = new Summary('Review', 'judged');
  const old = await withUsableSecrets(
    readTree({ ...input, filename: [oldPath] }, inputConfig, new Summary('Old tree', 'loaded')),
  );
  const next = await withUsableSecrets(readTree({ ...input, filename: [newPath] }, inputConfig, summary, old));
  old.unevaluated.push(...options.unevaluated[0]);
  next.unevaluated.push(...options.unevaluated[1]);
  const objects = [...old.objects.values(), ...next.objects.values()];
  const validate = options.validate === 'ignore' ? 'ignore' : 'warn';
  const resources = loadResources({ ...options, validate }, inputConfig, classes, objects);
  resources.cluster.apply(classes.assumed([...resources.objects, ...old.all.values(), ...next.all.values()]));

  const changes = prepareChanges(old, next, resources, inputConfig);
  const comparison = isOwn
    ? await review(changes, resources, classes, { config, inputConfig }, options)
    : await compareForOtherController(changes, resources.cluster, config, options.strictReferences === true);
  const errors = [...brokenFiles(old, next), ...comparison.errors];
  if (resources.summary.has('unreadable')) errors.push('--resources has unreadable manifests');
  if (isOwn && changes.reviewed.some(({ object }) => isIngress(object)))
    errors.push(...[classes.problem([...resources.objects, ...objects]) ?? []].flat());
  if (!comparison.isDeclared) errors.push(...blindGateErrors(config, options.failOn));
  const report = reportOf(old, next, { ...comparison, errors }, isOwn, options);

  for (const result of comparison.results.values()) countResult(result, summary);
  for (const skip of changes.skipped) summary.skip(skip);
  summaries.push(...(options.resources.length > 0 ? [resources.summary] : []), summary);
  return { report: { name, ...report }, findings: findingsOf(report, old, next) };
}

async function review(
  changes: TreeChanges,
  { cluster, gateways }: Resources,
  classes: IngressClasses,
  { config, inputConfig }: Record<'config' | 'inputConfig', RenderConfig>,
  options: DiffOptions,
): Promise<Comparison> {
  const all = [...cluster.objects(), ...changes.unreviewed, ...changes.reviewed.flatMap(({ writes }) => writes)];
  const assumed = await assumeObjects(options.strictReferences === true ? [] : parseStored(all), config);
  cluster.apply(assumed.objects);
  const { titles: keys, ...withKeys } = await assumeKeys(keepingOwners(config));
  const titles = [...assumed.titles, ...keys];
  return withEngine({ ...options, ...withKeys, cluster }, (engine) =>
    compareForRendergate(changes, { engine, inputConfig, classes, gateways, classProblem: undefined }, titles),
  );
}

/** A file that the change makes unreadable would not be applied. One of another tool is only unseen. */
function brokenFiles(old: Tree, next: Tree): readonly string[] {
  const known = new Set(old.unreadable);
  const foreign = new Set(next.unevaluated.filter(({ isForeign }) => isForeign).map(({ subject }) => subject));
  const isManifest = (file: string): boolean => !foreign.has(file) || old.readFiles.includes(file);
  return next.unreadable.filter((file) => !known.has(file) && isManifest(file)).map((file) => `${file} is unreadable`);
}

function reportOf(old: Tree, next: Tree, comparison: Comparison, isOwn: boolean, options: Run): DiffReport {
  const { results, isDeclared, reload, errors } = comparison;
  const changes = [...results].map(([{ operation }, result]): ChangeResult => {
    const { object, verdict, code, message, warnings, skipped } = result;
    return { object, operation, verdict, code, message, warnings, ...(skipped !== undefined && { skipped }) };
  });
  const deleted = [...results].flatMap(([{ operation, writes }, { verdict }]) =>
    operation === 'DELETE' && verdict === 'allowed' ? writes.map(refOf) : [],
  );

  const ofInput = withIgnored(compareUnevaluated(old.unevaluated, next.unevaluated), options.ignore);
  const found = withAttachments(withMoves(comparison.impacts), old, next, comparison.stillServed).map(withWiderLists);
  const impact = impactReportOf(withPossibleMoves(found, deleted, ofInput.unseen), isDeclared);
  const ofObjects = objectCoverage(old, next, comparison, changes, isOwn);
  const coverage = {
    unseen: [...ofObjects.unseen, ...ofInput.unseen],
    otherChanges: [...ofObjects.otherChanges, ...ofInput.otherChanges],
  };

  const notes = [options.notes, comparison.notes, ...new Set([...old.notes, ...next.notes])].flat();
  if (old.gatewayObjects.length + next.gatewayObjects.length > 0)
    notes.push(`Gateway API objects were not compared: ${NO_GATEWAY_CLASS}`);
  if (changes.some(({ object }) => object.kind === KIND))
    notes.push('a RenderConfig changes, but both trees were rendered with --config, so its impact is not shown');
  if (comparison.assumed.length > 0) notes.push(`assumed to exist: ${examples(comparison.assumed, 3)}`);
  notes.push(...ofInput.notes);
  if ((impact.counts.added ?? impact.counts.removed) && ofInput.unseen.some(({ operation }) => operation !== 'UPDATE'))
    notes.push('an input that only one tree could evaluate has its routes listed as added or removed');

  const failedOn = failuresOf(options.failOn, { impact, coverage, reload });
  const controller = isOwn ? 'rendergate' : 'other';
  const verdict = verdictOf(changes, errors);
  return { controller, verdict, errors, notes, coverage, changes, deleted, impact, reload, failedOn };
}
