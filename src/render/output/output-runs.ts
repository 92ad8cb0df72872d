import type { OutputRun } from '../session/render-state.js';

/** Caches the runs of output templates: those of this session, and those of the base that are still valid. */
export class OutputRuns {
  readonly #own = new Map<string, OutputRun>();

  constructor(
    private readonly base: ReadonlyMap<string, OutputRun>,
    /** The inputs that have changed since the base. The session keeps adding to it. */
    private readonly touched: ReadonlySet<string>,
  ) {}

  /** Discards this session's runs that read a changed input. */
  touch(key: string): void {
    for (const [output, { reads }] of this.#own) if (reads.includes(key)) this.#own.delete(output);
  }

  /** The last run of an output's template, if none of its inputs has changed. */
  reusable(output: string): OutputRun | undefined {
    const own = this.#own.get(output);
    if (own !== undefined) return own;
    const run = this.base.get(output);
    return run?.reads.some((key) => this.touched.has(key)) === false ? run : undefined;
  }

  keep(output: string, run: OutputRun): void {
    this.#own.set(output, run);
  }

  /** The valid run of each output. */
  all(): ReadonlyMap<string, OutputRun> {
    const runs = new Map(this.#own);
    for (const output of this.base.keys()) {
      const reusable = runs.has(output) ? undefined : this.reusable(output);
      if (reusable !== undefined) runs.set(output, reusable);
    }
    return runs;
  }
}
