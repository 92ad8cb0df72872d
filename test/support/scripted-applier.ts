import type { ApplyFailure } from '../../src/cluster/apply/apply-failure.js';
import type { ApplyResult } from '../../src/cluster/apply/types.js';
import type { Applier } from '../../src/reconcile/rollout/applier.js';
import type { RenderedResource } from '../../src/render/protocol/outputs.js';

export function failure(reason: ApplyFailure['reason']): ApplyFailure {
  return { object: 'configmaps shop/a', from: 'sites shop/a, component site', reason, message: `it is ${reason}` };
}

/** An applier in the test's own process: while `isHeld`, each call waits for `end`; a term's end ends it. */
export class ScriptedApplier implements Applier {
  /** Names of the resources of each call. */
  readonly calls: string[][] = [];
  readonly signals: AbortSignal[] = [];
  failures: readonly ApplyFailure[] = [];
  #waiting: (() => void)[] = [];
  #begun: (() => void)[] = [];

  constructor(public isHeld = false) {}

  async apply(resources: readonly RenderedResource[], signal: AbortSignal): Promise<ApplyResult> {
    this.calls.push(resources.map(({ name }) => name));
    this.signals.push(signal);
    this.#begun.splice(0).forEach((tell) => tell());
    if (this.isHeld) {
      await new Promise<void>((resolve) => {
        this.#waiting.push(resolve);
        signal.addEventListener('abort', () => resolve());
      });
    }
    signal.throwIfAborted();
    return { applied: resources.length - this.failures.length, pruned: 0, failures: this.failures };
  }

  /** Resolves when so many calls have begun. */
  async begun(calls: number): Promise<void> {
    while (this.calls.length < calls) await new Promise<void>((resolve) => this.#begun.push(resolve));
  }

  /** Ends the calls that wait; later ones wait again. */
  end(): void {
    this.#waiting.splice(0).forEach((end) => end());
  }
}
