import { isDeepStrictEqual } from 'node:util';
import { dump } from 'js-yaml';
import { refLabel } from '../../render/protocol/keys.js';
import type { ReviewResult } from '../../admission/verdict.js';
import { hintFor } from '../../config/mistakes/diagnostics.js';
import type { FieldPath } from '../../manifests/manifest-problem.js';
import type { Mapping } from '../../manifests/manifest.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import type { WinningPublication } from '../../render/protocol/validation.js';
import { impactRows, impactSummary } from '../offline/impact.js';
import { conditionLines } from './conditions.js';
import type { Executor, Rendered, Reviewed } from './executor.js';
import { diffTexts, matchText, type Mismatch } from './match-text.js';
import { requestMismatches } from './requests.js';
import { describeRejection, type Failure, originOf } from './result.js';
import { joinLines, type PublicationAssertion, type TextMatcher } from './schema.js';
import { type Snapshots, snapshotText } from './snapshots.js';
import type { TestCase } from './test-file.js';

const WITHHELD = '(sensitive content is not shown)';

/** Evaluates the assertions of one test against its render. */
export class AssertionRunner {
  readonly #failures: Failure[] = [];

  constructor(
    private readonly test: TestCase,
    private readonly rendered: Rendered,
    private readonly executor: Executor,
    private readonly snapshots: Snapshots,
  ) {}

  async run(result: Reviewed | undefined): Promise<readonly Failure[]> {
    const { outputs = {}, publications = [], status = {}, conditions = {} } = this.test.assert;
    if (result !== undefined) this.#verdict(result);
    await this.#quarantine();
    // This is not the render that the test describes. Other failures would be noise, and snapshots must not record it.
    if (this.#failures.length > 0) return this.#failures;
    if (result !== undefined) {
      this.#text('message', messageOf(result));
      this.#text('warnings', joinLines(result.warnings));
      this.#impact(result);
    }
    this.#executed((result ?? this.rendered).executed);
    this.#events();
    publications.forEach((expected, index) => this.#publication(expected, ['publications', index]));
    for (const [object, expected] of Object.entries(status)) this.#status(object, expected);
    for (const [object, matcher] of Object.entries(conditions)) this.#conditions(object, matcher);
    for (const [name, matcher] of Object.entries(outputs)) await this.#output(name, matcher, matcher.snapshot === true);
    await this.#checker();
    await this.#requests();
    return this.#failures;
  }

  #verdict(result: ReviewResult): void {
    const { verdict = 'allowed' } = this.test.assert;
    const { kind } = result.verdict;
    if (kind === verdict) return;
    const message = `expected the change to be ${verdict}, but it was ${kind}\n${messageOf(result)}`;
    this.#fail(['verdict'], { message: message.trimEnd() });
  }

  async #quarantine(): Promise<void> {
    const lines = this.rendered.quarantined.map((entry) => `${refLabel(entry)}: ${entry.reason}`).sort();
    if (this.test.assert.quarantined !== undefined) return this.#text('quarantined', joinLines(lines));
    for (const entry of this.rendered.quarantined) {
      const traced = await this.executor.traceQuarantined(this.rendered, entry);
      this.#failures.push({
        message: `a template fails for ${refLabel(entry)}: ${entry.reason}`,
        ...(traced && originOf(traced)),
      });
    }
  }

  #events(): void {
    const { events } = this.rendered.effects;
    const lines = events.map((event) => `${refLabel(event)}: ${event.type} ${event.reason}: ${event.message}`);
    this.#text('events', joinLines(lines.sort()));
  }

  #impact({ impact }: Reviewed): void {
    if (this.test.assert.impact === undefined) return;
    if (impact?.isDeclared === false) return this.#fail(['impact'], { message: `impact: ${impactSummary(impact)}` });
    const rows = impact === undefined ? [] : impactRows(impact);
    this.#text(
      'impact',
      joinLines(rows.map(({ sign, route, change, object }) => `${sign} ${route}: ${change} (${object})`)),
    );
  }

  #text(field: 'message' | 'warnings' | 'impact' | 'events' | 'quarantined', text: string): void {
    for (const { path, problem, diff } of matchText(text, this.test.assert[field] ?? {}))
      this.#fail([field, ...path], { message: `${field}: ${problem}`, diff });
  }

  #executed(actual: number): void {
    const { executed } = this.test.assert;
    if (executed === undefined || (typeof executed === 'number' ? actual === executed : actual <= executed.max)) return;
    const expected = typeof executed === 'number' ? executed : `at most ${executed.max}`;
    this.#fail(['executed'], { message: `instances executed: expected ${expected}, got ${actual}` });
  }

  #publication({ group, cell, key, value, owner, absent }: PublicationAssertion, path: FieldPath): void {
    const groups = new Set(this.executor.config.components.map((component) => component.group));
    if (!groups.has(group)) return this.#fail(path, { message: `there is no group ${group}${hintFor(group, groups)}` });
    const inCell = this.rendered.publications.filter((one) => one.group === group && one.cell === cell);
    const winner = inCell.find((one) => one.key === key);
    const subject = `key ${JSON.stringify(key)} of ${group}/${cell}`;
    if (winner === undefined) {
      const keys = inCell.map((one) => one.key);
      if (!absent) this.#fail(path, { message: `${subject} is not published${hintFor(key, keys)}` });
      return;
    }
    const publisher = `component ${winner.component} of ${refLabel(winner.owner)}`;
    if (absent || (owner !== undefined && owner !== refLabel(winner.owner)))
      this.#fail(path, { message: `${subject} is unexpectedly published by ${publisher}` });
    if (value !== undefined && !isDeepStrictEqual(value, winner.value)) {
      const diff = this.#isSensitive(winner) ? WITHHELD : diffValues(value, winner.value);
      this.#fail([...path, 'value'], { message: `${subject} has another value, from ${publisher}`, diff });
    }
  }

  #isSensitive({ group, cell, owner }: WinningPublication): boolean {
    const { outputs, watchedResources } = this.executor.config;
    return (
      watchedResources.some(({ alias, kind }) => alias === owner.alias && kind === 'Secret') ||
      outputs.some(
        ({ sensitive, content }) =>
          sensitive && content.from === 'cell' && content.group === group && content.cell === cell,
      )
    );
  }

  /** Fails the assertion at `path` if there is no such object. */
  #statusPatch(object: string, path: FieldPath): Mapping | undefined {
    const objects = this.rendered.objects.map(refLabel);
    if (!objects.includes(object)) {
      this.#fail(path, { message: `there is no object ${object}${hintFor(object, objects)}` });
      return undefined;
    }
    const { patch = '{}' } = this.rendered.effects.statuses.find((status) => refLabel(status) === object) ?? {};
    return JSON.parse(patch) as Mapping;
  }

  #conditions(object: string, matcher: TextMatcher): void {
    const patch = this.#statusPatch(object, ['conditions', object]);
    if (patch === undefined) return;
    const lines = [...conditionLines(patch['deployed'] ?? patch['rendered'])].sort();
    for (const { path, problem, diff } of matchText(joinLines(lines), matcher))
      this.#fail(['conditions', object, ...path], { message: `conditions of ${object}: ${problem}`, diff });
  }

  #status(object: string, expected: Mapping | null): void {
    const path = ['status', object];
    const patch = this.#statusPatch(object, path);
    if (patch === undefined) return;
    const variants = Object.entries(patch);
    const actual = Object.fromEntries(variants.filter(([variant]) => expected === null || variant in expected));
    if (!isDeepStrictEqual(expected ?? {}, actual))
      this.#fail(path, { message: `the status of ${object} differs`, diff: diffValues(expected ?? {}, actual) });
  }

  async #output(name: string, matcher: TextMatcher, hasSnapshot: boolean): Promise<void> {
    const file = this.#file(name);
    if (file === undefined) {
      const names = new Set([...this.executor.config.outputs, ...this.rendered.files].map((output) => output.name));
      return this.#fail(['outputs', name], { message: `there is no output ${name}${hintFor(name, names)}` });
    }
    const mismatches = [...matchText(file.text, matcher), ...(hasSnapshot ? this.#snapshot(file) : [])];
    for (const { path, problem, diff, line } of mismatches) {
      const traced = line === undefined ? undefined : await this.executor.trace(this.rendered, name, line);
      this.#fail(['outputs', name, ...path], {
        message: `${name} ${problem}`,
        diff: file.sensitive ? WITHHELD : diff,
        ...(traced && originOf(traced)),
      });
    }
  }

  /** The text of a directory is the list of its files. */
  #file(name: string): FlatFile | undefined {
    const { files } = this.rendered;
    const isDirectory = name.endsWith('/') && this.executor.config.outputs.some((output) => output.name === name);
    if (!isDirectory) return files.find((file) => file.name === name);
    const names = files.filter((file) => file.name.startsWith(name)).map((file) => file.name.slice(name.length));
    return { name, text: joinLines(names), sensitive: false };
  }

  *#snapshot(file: FlatFile): Generator<Mismatch> {
    const path = ['snapshot'];
    const actual = snapshotText(file);
    const expected = this.snapshots.expected(this.test.name, file.name, actual);
    if (expected === undefined)
      yield { path, problem: 'has no snapshot; run with --update to write it', diff: '', line: undefined };
    else if (expected !== actual)
      yield {
        path,
        problem: 'differs from its snapshot; run with --update to accept it',
        ...diffTexts(expected, actual),
      };
  }

  async #checker(): Promise<void> {
    const { checker } = this.test.assert;
    if (checker === undefined) return;
    const { passed, faults } = await this.executor.check(this.rendered);
    if (passed === (checker === 'passes')) return;
    const failures = passed ? [{ message: 'the checker accepts the output' }] : describeRejection('the output', faults);
    for (const failure of failures) this.#fail(['checker'], failure);
  }

  async #requests(): Promise<void> {
    const { requests } = this.test.assert;
    if (requests === undefined) return;
    const view = await this.executor.view(this.rendered);
    for (const [index, expected] of requests.entries()) {
      for (const { path, problem, diff } of await requestMismatches(view, expected))
        this.#fail(['requests', index, ...path], { message: `request ${index + 1}: ${problem}`, diff });
    }
  }

  #fail(path: FieldPath, failure: Failure): void {
    this.#failures.push({ ...failure, line: this.test.location.at('assert', ...path).line });
  }
}

function messageOf({ verdict }: ReviewResult): string {
  return verdict.kind === 'allowed' ? '' : verdict.message;
}

function diffValues(expected: unknown, actual: unknown): string {
  const options = { sortKeys: true, noRefs: true, lineWidth: -1 };
  return diffTexts(dump(expected, options), dump(actual, options)).diff;
}
