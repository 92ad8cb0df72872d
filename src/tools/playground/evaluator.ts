import { isDeepStrictEqual } from 'node:util';
import type { Checker } from '../../check/checker.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { ConfigOptions } from '../../input/options.js';
import { hasProxy } from '../../install/proxy.js';
import { identityKey, refKey } from '../../render/protocol/keys.js';
import { UsageError } from '../../util/usage-error.js';
import { impactRows, impactSummary } from '../offline/impact.js';
import { reloadOf } from '../offline/reload.js';
import type { Evaluation, Example, ExportedTest, Mapping, OutputDiff, SourceMap, Workspace } from './api.js';
import type { Baseline } from './baseline.js';
import { distinct, filePosition } from './diagnostics.js';
import { endpointMappings } from './endpoint-mappings.js';
import { OWN_EXAMPLE } from './examples.js';
import { exportTest } from './export-test.js';
import { compareOutputs, NOT_ADMITTED } from './outputs.js';
import type { Review } from './review-change.js';
import { kubectlVerdict } from './verdict.js';
import { describeWork } from './work.js';
import { outputsOf, type Run, WorkspaceRunner } from './workspace-runner.js';

export interface EvaluatorOptions {
  /** The configuration as it is on disk, and the options that named it. */
  readonly config: RenderConfig;
  readonly configOptions: ConfigOptions;
  readonly examples: readonly Example[];
  readonly checker: Checker;
  /** Of HAProxy. */
  readonly haproxyVersion: string | undefined;
}

/** Answers the page's requests. Calls must not overlap. */
export class Evaluator {
  /** The files of the example stay rendered while they are edited, because the diff compares the two. */
  readonly #unedited: WorkspaceRunner;
  readonly #edited: WorkspaceRunner;

  constructor(private readonly options: EvaluatorOptions) {
    this.#unedited = new WorkspaceRunner(options.config, options.checker);
    this.#edited = new WorkspaceRunner(options.config, options.checker);
  }

  async evaluate(workspace: Workspace): Promise<Evaluation> {
    const started = performance.now();
    const run = await this.#runnerFor(workspace).run(workspace);
    const { baseline, review, diagnostics } = run;
    return {
      diagnostics: distinct([...(baseline?.diagnostics ?? []), ...diagnostics]),
      outputs: compareOutputs(baseline?.files ?? [], outputsOf(run)),
      edits: await this.#effectOfEdits(run),
      ...(baseline && review && this.#describe(baseline, review)),
      ...(baseline && { completions: baseline.completions }),
      warm: baseline !== undefined && run.isWarm,
      milliseconds: performance.now() - started,
    };
  }

  async sourceMap(workspace: Workspace): Promise<SourceMap> {
    const run = await this.#runnerFor(workspace).runOf(workspace);
    const { baseline, review } = run;
    if (baseline === undefined || baseline.files.length === 0) return { objects: [], mappings: [] };
    const { timeoutMs } = baseline.config.render;
    const origins = await baseline.engine.host.request('sourceMap', { change: review?.rendered?.change, timeoutMs });
    if (origins === null) throw new UsageError(`the source map took longer than ${timeoutMs} ms`);
    const objects = [...baseline.stored.objects, ...(review?.rendered === undefined ? [] : [review.object])];
    const indexes = new Map(objects.flatMap(({ places }, index) => places.map((place) => [refKey(place), index])));
    const mappings = origins.map(({ output, line, template, instance }): Mapping => {
      const object = instance && indexes.get(identityKey(instance.source, instance.namespace, instance.name));
      return {
        output,
        line,
        ...(template && Object.hasOwn(workspace.files, template.file) && { template: filePosition(template) }),
        ...(instance && { component: instance.component }),
        ...(object !== undefined && { object }),
      };
    });
    // The change hides the stored object that it replaces.
    const current = new Set(indexes.values());
    const servers = endpointMappings(outputsOf(run), objects).filter(({ object = -1 }) => current.has(object));
    return { objects: objects.map(({ range }) => range), mappings: [...mappings, ...servers] };
  }

  async exportTest(workspace: Workspace): Promise<ExportedTest> {
    const own = { ...this.options.configOptions, files: this.#uneditedFiles(workspace) };
    return exportTest(
      await this.#runnerFor(workspace).runOf(workspace),
      workspace.example === OWN_EXAMPLE ? own : undefined,
    );
  }

  async close(): Promise<void> {
    await Promise.all([this.#unedited.close(), this.#edited.close()]);
  }

  #describe({ config, files }: Baseline, review: Review): Pick<Evaluation, 'verdict' | 'impact' | 'reload' | 'work'> {
    const { rendered, result } = review;
    const verdict = kubectlVerdict(review, config.admission);
    const isAllowed = result.verdict.kind === 'allowed';
    if (rendered === undefined) return isAllowed ? { verdict } : { verdict, reload: NOT_ADMITTED };
    const reload = isAllowed ? reloadOf(files, rendered.files, config, this.options.haproxyVersion) : NOT_ADMITTED;
    // Another program's configuration need not carry traffic.
    const isRelevant = rendered.impact?.isDeclared === true || hasProxy(config);
    const traffic = isRelevant ? rendered.impact : undefined;
    const impact = traffic && { summary: impactSummary(traffic), rows: impactRows(traffic) };
    return { verdict, ...(impact && { impact }), reload, work: describeWork(rendered.work, config) };
  }

  async #effectOfEdits(run: Run): Promise<OutputDiff[]> {
    const { workspace } = run;
    const outputs = outputsOf(run);
    if (outputs.length === 0 || this.#runnerFor(workspace) === this.#unedited) return [];
    const unedited = await this.#unedited.runOf({ ...workspace, files: this.#uneditedFiles(workspace) });
    return compareOutputs(outputsOf(unedited), outputs).flatMap(({ name, status, hunks }) =>
      status === 'unchanged' ? [] : { name, status, hunks },
    );
  }

  #runnerFor(workspace: Workspace): WorkspaceRunner {
    return isDeepStrictEqual(workspace.files, this.#uneditedFiles(workspace)) ? this.#unedited : this.#edited;
  }

  #uneditedFiles({ example }: Workspace): Workspace['files'] {
    const found = this.options.examples.find(({ id }) => id === example);
    if (found === undefined) throw new UsageError('the server has no such example; reload the page');
    return found.workspace.files;
  }
}
