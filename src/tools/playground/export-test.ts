import { singleLine } from '../../input/summary.js';
import { UsageError } from '../../util/usage-error.js';
import type { ExportedTest } from './api.js';
import type { Baseline } from './baseline.js';
import { GUARD_PREFIX } from '../../check/local/check-guard.js';
import { toYaml } from './manifests.js';
import { compareOutputs } from './outputs.js';
import type { Review } from './review-change.js';

/** A test for `rendergate validate` that asserts the current result. `edited` are the files that differ from disk. */
export function exportTest(baseline: Baseline, review: Review | undefined, edited: readonly string[]): ExportedTest {
  const objects = baseline.stored.objects.filter(({ places }) => places.length > 0);
  const fixtures = {
    objects: objects.map(({ text }): unknown => JSON.parse(text)),
    ...(baseline.urls.size > 0 && { http: Object.fromEntries([...baseline.urls].map((url) => [url, null])) }),
  };
  const test = review === undefined ? renderTest(baseline) : changeTest(baseline, review);
  const comments = [
    'Save this file beside the configuration and run: rendergate validate --config PATH',
    ...edited.map((name) => `The test needs the playground's version of ${singleLine(name)}.`),
  ];
  const text = comments.map((line) => `# ${line}\n`).join('') + toYaml([{ tests: [{ ...test, fixtures }] }]);
  return { fileName: 'playground.test.yaml', text };
}

function renderTest({ files }: Baseline): object {
  const outputs = files
    .filter(({ sensitive }) => !sensitive)
    .map(({ name, text }) => [name, { equals: text }] as const);
  return { name: 'renders the objects', assert: { checker: 'passes', outputs: Object.fromEntries(outputs) } };
}

function changeTest(baseline: Baseline, { object, operation, reviewResult, rendered }: Review): object {
  const { verdict, warnings } = reviewResult;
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
