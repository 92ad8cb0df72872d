import { isDeepStrictEqual } from 'node:util';
import type { Checker } from '../../check/checker.js';
import { ConfigError, type RenderConfig } from '../../config/render-config.js';
import { hasProxy } from '../../install/proxy.js';
import { ThreadLost } from '../../render/host/render-thread.js';
import { identityKey, refKey } from '../../render/protocol/keys.js';
import { UsageError } from '../../util/usage-error.js';
import { impactRows, impactSummary } from '../offline/impact.js';
import { reloadOf } from '../offline/reload.js';
import type { Diagnostic, Evaluation, ExportedTest, Mapping, SourceMap, Workspace } from './api.js';
import { Baseline } from './baseline.js';
import { distinct, errorAt, filePosition, hasErrors } from './diagnostics.js';
import { exportTest } from './export-test.js';
import { readEditor } from './manifests.js';
import { compareOutputs, NOT_ADMITTED } from './outputs.js';
import { type Review, reviewChange } from './review-change.js';
import { kubectlVerdict } from './verdict.js';
import { describeWork } from './work.js';
import { workspaceConfig } from './workspace-config.js';

export interface EvaluatorOptions {
  /** The configuration and its files as they are on disk. */
  readonly config: RenderConfig;
  readonly files: Workspace['files'];
  readonly checker: Checker;
  /** Of HAProxy. */
  readonly haproxyVersion: string | undefined;
}

interface State {
  readonly workspace: Workspace;
  /** Those that the baseline does not have. */
  readonly diagnostics: Diagnostic[];
  baseline?: Baseline | undefined;
  review?: Review | undefined;
}

/** Answers the page's requests and keeps the last render. Calls must not overlap. */
export class Evaluator {
  #last: State | undefined;
  #isClosed = false;

  constructor(private readonly options: EvaluatorOptions) {}

  async evaluate(workspace: Workspace): Promise<Evaluation> {
    const started = performance.now();
    const previous = this.#last?.baseline;
    const { baseline, review, diagnostics } = await this.#run(workspace);
    const before = baseline?.files ?? [];
    return {
      diagnostics: distinct([...(baseline?.diagnostics ?? []), ...diagnostics]),
      outputs: compareOutputs(before, review?.rendered?.files ?? before),
      ...(baseline && review && this.#describe(baseline, review)),
      ...(baseline && { completions: baseline.completions }),
      warm: baseline !== undefined && baseline === previous,
      milliseconds: performance.now() - started,
    };
  }

  async sourceMap(workspace: Workspace): Promise<SourceMap> {
    const { baseline, review } = await this.#stateOf(workspace);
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
    return { objects: objects.map(({ range }) => range), mappings };
  }

  async exportTest(workspace: Workspace): Promise<ExportedTest> {
    const { baseline, review, diagnostics } = await this.#stateOf(workspace);
    const isDenied = review?.reviewResult.verdict.kind === 'denied';
    if (baseline === undefined || hasErrors(baseline.diagnostics) || (hasErrors(diagnostics) && !isDenied))
      throw new UsageError('correct the errors before you export a test');
    const edited = Object.keys(workspace.files).filter((name) => workspace.files[name] !== this.options.files[name]);
    return exportTest(baseline, review, edited);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#last?.baseline?.engine.close();
  }

  #describe({ config, files }: Baseline, review: Review): Pick<Evaluation, 'verdict' | 'impact' | 'reload' | 'work'> {
    const { rendered, reviewResult } = review;
    const verdict = kubectlVerdict(review, config.admission);
    const isAllowed = reviewResult.verdict.kind === 'allowed';
    if (rendered === undefined) return isAllowed ? { verdict } : { verdict, reload: NOT_ADMITTED };
    const reload = isAllowed ? reloadOf(files, rendered.files, config, this.options.haproxyVersion) : NOT_ADMITTED;
    // Another program's configuration need not carry traffic.
    const isRelevant = rendered.impact?.isDeclared === true || hasProxy(config);
    const traffic = isRelevant ? rendered.impact : undefined;
    const impact = traffic && { summary: impactSummary(traffic), rows: impactRows(traffic) };
    return { verdict, ...(impact && { impact }), reload, work: describeWork(rendered.work, config) };
  }

  async #stateOf(workspace: Workspace): Promise<State> {
    const last = this.#last;
    return last !== undefined && isDeepStrictEqual(last.workspace, workspace) ? last : this.#run(workspace);
  }

  async #run(workspace: Workspace): Promise<State> {
    const last = this.#last;
    const known = isDeepStrictEqual(last?.workspace.files, workspace.files) ? last?.baseline : undefined;
    const isWarm = known?.isReusable === true && last?.workspace.objects === workspace.objects;
    const state: State = { workspace, diagnostics: [], baseline: isWarm ? known : undefined };
    this.#last = state;
    try {
      if (!isWarm) {
        await last?.baseline?.engine.close();
        await this.#renderBaseline(state, known?.config ?? workspaceConfig(workspace.files, this.options.config));
      }
      const { baseline, diagnostics } = state;
      state.review = await baseline?.engine.host.withRenders((handles) =>
        reviewChange(baseline, workspace, diagnostics, handles),
      );
    } catch (error) {
      await state.baseline?.engine.close();
      state.baseline = undefined;
      state.diagnostics.push(...diagnosticsOf(error));
    }
    return state;
  }

  async #renderBaseline(state: State, config: RenderConfig): Promise<void> {
    const stored = readEditor('objects', state.workspace.objects, config, 'warning');
    if (hasErrors(stored.diagnostics)) state.diagnostics.push(...stored.diagnostics);
    else if (!this.#isClosed) await (state.baseline = new Baseline(config, stored, this.options.checker)).render();
  }
}

/** Rethrows errors that the workspace did not cause. */
function diagnosticsOf(error: unknown): Diagnostic[] {
  if (error instanceof ThreadLost || error instanceof UsageError) return [errorAt(undefined, error.message)];
  if (!(error instanceof ConfigError)) throw error;
  return error.diagnostics.map((mistake) => {
    // The other lines are an excerpt of the file.
    const [message = '', ...excerpt] = mistake.message.split('\n');
    const field = mistake.field === '' || excerpt.length > 0 ? '' : `${mistake.field}: `;
    return errorAt(filePosition(mistake), field + message);
  });
}
