import { GUARD_PREFIX } from '../../check/local/check-guard.js';
import { templatesOf } from '../../config/render-config.js';
import { type ConfigOptions, hasOwnConfig } from '../../input/options.js';
import { singleLine } from '../../input/summary.js';
import { fieldErrors } from '../../input/validate.js';
import { OfflineCluster } from '../../manifests/offline-cluster.js';
import { SHIPPED_CONFIG } from '../../util/package-root.js';
import { UsageError } from '../../util/usage-error.js';
import { ownershipByKind, unservedKinds } from '../validate/ignored-kinds.js';
import type { ConfigSpec } from '../validate/schema.js';
import type { ExportedTest, Workspace } from './api.js';
import type { Baseline } from './baseline.js';
import { hasErrors } from './diagnostics.js';
import { shippedFiles } from './examples.js';
import { type EditorObject, toYaml } from './manifests.js';
import { compareOutputs } from './outputs.js';
import type { Review } from './review-change.js';
import type { Run } from './workspace-runner.js';

const FILE_NAME = 'playground.test.yaml';

/** The configuration that the playground was started with. */
type OnDisk = ConfigOptions & Pick<Workspace, 'files'>;

/**
 * A test for `rendergate validate` that asserts the current result. Throws UsageError.
 * @param started Undefined for a built-in example, which runs on the shipped configuration.
 */
export function exportTest(
  { workspace, baseline, review, diagnostics }: Run,
  started: OnDisk | undefined,
): ExportedTest {
  const isDenied = review?.result.verdict.kind === 'denied';
  if (baseline === undefined || hasErrors(baseline.diagnostics) || (hasErrors(diagnostics) && !isDenied))
    throw new UsageError('correct the errors before you export a test');
  const isServed = servedPredicate(baseline, review);
  const objects = baseline.stored.objects.filter(isServed);
  const [invalid] = objects.flatMap((object) => fieldErrors(object));
  if (invalid !== undefined) throw new UsageError(`a test needs valid objects, so correct ${invalid}`);
  const fixtures = {
    objects: objects.map(({ text }): unknown => JSON.parse(text)),
    ...(baseline.urls.size > 0 && { http: Object.fromEntries([...baseline.urls].map((url) => [url, null])) }),
  };
  const isChangeLeftOut = review !== undefined && !isServed(review.deleted ?? review.object);
  const test = review === undefined || isChangeLeftOut ? renderTest(baseline) : changeTest(baseline, review);

  const own = started && hasOwnConfig(started) ? started : undefined;
  const config = editedConfig(workspace, baseline, own);
  const flags = [own && own.config !== SHIPPED_CONFIG && '--config PATH', own?.values && '--values FILE'];
  const command = ['rendergate validate', FILE_NAME, ...flags].filter(Boolean).join(' ');
  const comments = [
    `Run: ${command}`,
    ...(isChangeLeftOut
      ? [`The change is left out, because the configuration ignores ${review.object.range.label}.`]
      : []),
    ...(config
      ? ['`config` has the files that differ from those on disk. Delete it once your configuration has them.']
      : []),
  ];
  const body = toYaml([{ tests: [{ ...test, fixtures }], ...(config && { config }) }]);
  return { fileName: FILE_NAME, command, text: comments.map((line) => `# ${singleLine(line)}\n`).join('') + body };
}

/** `validate` refuses objects that are not watched, and kinds of which no object is served, because they prove nothing. */
function servedPredicate({ config, engine }: Baseline, review: Review | undefined): (object: EditorObject) => boolean {
  const { verdict, warnings = [] } = review?.result ?? {};
  const expectsEffect = verdict?.kind === 'denied' || warnings.length > 0;
  const after = new OfflineCluster();
  after.apply([...engine.cluster.objects(), ...(review?.rendered ? [review.rendered.change] : [])]);
  const unserved = unservedKinds([engine.cluster, after].map((cluster) => ownershipByKind(config, cluster)));
  return ({ kind, places }) => places.length > 0 && (expectsEffect || !unserved.has(kind));
}

/** The files in use that differ from those on disk. Undefined if there are none. */
function editedConfig({ files }: Workspace, { config }: Baseline, own: OnDisk | undefined): ConfigSpec | undefined {
  const onDisk = own?.files ?? shippedFiles();
  const used = new Set(templatesOf(config).map(({ file }) => file));
  const edited = Object.entries(files).filter(
    ([name, text], at) => text !== onDisk[name] && (at === 0 || used.has(name)),
  );
  if (edited.length === 0) return undefined;
  return { ...(own === undefined && { base: 'shipped' }), files: Object.fromEntries(edited) };
}

function renderTest({ files }: Baseline): object {
  const outputs = files
    .filter(({ sensitive }) => !sensitive)
    .map(({ name, text }) => [name, { equals: text }] as const);
  return { name: 'renders the objects', assert: { checker: 'passes', outputs: Object.fromEntries(outputs) } };
}

function changeTest(baseline: Baseline, { object, operation, result, rendered }: Review): object {
  const { verdict, warnings } = result;
  const name = `${verdict.kind === 'allowed' ? 'allows' : 'denies'} ${operation} of ${object.range.label}`;
  const change = { [operation === 'DELETE' ? 'delete' : 'apply']: JSON.parse(object.text) as unknown };
  if (verdict.kind !== 'allowed') {
    if (verdict.kind === 'unjudged' || verdict.message.includes(GUARD_PREFIX))
      throw new UsageError('the change was not checked, so there is no verdict to export');
    // The other lines have template positions, which move.
    return { name, change, assert: { verdict: 'denied', message: { contains: verdict.message.split('\n', 1) } } };
  }
  const outputs = compareOutputs(baseline.files, rendered?.files ?? baseline.files).flatMap((output) => {
    const lines = [...new Set(output.hunks.flatMap((hunk) => hunk.lines))];
    const marked = (mark: string): string[] =>
      lines.flatMap((line) => (line.startsWith(mark) && line.slice(1).trim()) || []);
    const contains = marked('+');
    const lacks = marked('-').filter((line) => !output.text.includes(line));
    const matchers = Object.entries({ contains, lacks }).filter(([, texts]) => texts.length > 0);
    return output.status === 'removed' || matchers.length === 0
      ? []
      : [[output.name, Object.fromEntries(matchers)] as const];
  });
  const assert = { verdict: 'allowed', warnings, ...(outputs.length > 0 && { outputs: Object.fromEntries(outputs) }) };
  return { name, change, assert };
}
