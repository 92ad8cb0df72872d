import { isDeepStrictEqual } from 'node:util';
import type { Checker } from '../../check/checker.js';
import { ConfigError, type RenderConfig } from '../../config/render-config.js';
import { ThreadLost } from '../../render/host/render-thread.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import { UsageError } from '../../util/usage-error.js';
import type { Diagnostic, Workspace } from './api.js';
import { Baseline } from './baseline.js';
import { errorAt, filePosition, hasErrors } from './diagnostics.js';
import { readEditor } from './manifests.js';
import { type Review, reviewChange } from './review-change.js';
import { StalledRender, unlessStalled } from './stalled-render.js';
import { workspaceConfig } from './workspace-config.js';

/** What has become of a workspace. */
export interface Run {
  readonly workspace: Workspace;
  /** Whether the baseline is that of the run before. */
  readonly isWarm: boolean;
  /** Those that the baseline does not have. */
  readonly diagnostics: Diagnostic[];
  baseline?: Baseline | undefined;
  review?: Review | undefined;
}

/** With the change applied, if that renders. Empty if nothing does. */
export function outputsOf({ baseline, review }: Run): readonly FlatFile[] {
  return review?.rendered?.files ?? baseline?.files ?? [];
}

/** Renders a workspace and reviews its change, and keeps the last baseline warm. Calls must not overlap. */
export class WorkspaceRunner {
  #last: Run | undefined;
  #isClosed = false;

  /** @param trusted The configuration as it is on disk. */
  constructor(
    private readonly trusted: RenderConfig,
    private readonly checker: Checker,
  ) {}

  /** The last run, if it was of this workspace. */
  async runOf(workspace: Workspace): Promise<Run> {
    const last = this.#last;
    return last !== undefined && isDeepStrictEqual(last.workspace, workspace) ? last : this.run(workspace);
  }

  async run(workspace: Workspace): Promise<Run> {
    const last = this.#last;
    const known = isDeepStrictEqual(last?.workspace.files, workspace.files) ? last?.baseline : undefined;
    const isWarm = known?.isReusable === true && last?.workspace.objects === workspace.objects;
    const run: Run = { workspace, isWarm, diagnostics: [], baseline: isWarm ? known : undefined };
    this.#last = run;
    try {
      if (!isWarm) {
        await last?.baseline?.engine.close();
        await this.#renderBaseline(run, known?.config ?? workspaceConfig(workspace.files, this.trusted));
      }
      const { baseline, diagnostics } = run;
      run.review = await baseline?.engine.host.withRenders((handles) =>
        unlessStalled(baseline.engine, reviewChange(baseline, workspace, diagnostics, handles)),
      );
    } catch (error) {
      await run.baseline?.engine.close();
      run.baseline = undefined;
      run.diagnostics.push(...diagnosticsOf(error));
    }
    return run;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#last?.baseline?.engine.close();
  }

  async #renderBaseline(run: Run, config: RenderConfig): Promise<void> {
    const stored = readEditor('objects', run.workspace.objects, config, 'warning');
    if (hasErrors(stored.diagnostics)) return void run.diagnostics.push(...stored.diagnostics);
    if (this.#isClosed) return;
    run.baseline = new Baseline(config, stored, this.checker);
    await unlessStalled(run.baseline.engine, run.baseline.render());
  }
}

/** Rethrows errors that the workspace did not cause. */
function diagnosticsOf(error: unknown): Diagnostic[] {
  if (error instanceof StalledRender) return [errorAt(error.position, error.message)];
  if (error instanceof ThreadLost || error instanceof UsageError) return [errorAt(undefined, error.message)];
  if (!(error instanceof ConfigError)) throw error;
  return error.diagnostics.map((mistake) => {
    // The other lines are an excerpt of the file.
    const [message = '', ...excerpt] = mistake.message.split('\n');
    const field = mistake.field === '' || excerpt.length > 0 ? '' : `${mistake.field}: `;
    return errorAt(filePosition(mistake), field + message);
  });
}
