import type { ObjectRef } from '../../render/protocol/objects.js';
import type { RenderedResource } from '../../render/protocol/outputs.js';
import { hasStatus } from '../client/api-error.js';
import { explainLineage } from './apply-failure.js';
import { ApplyPass } from './apply-pass.js';
import type { ApplyResult, ResourceApplierOptions } from './types.js';

/**
 * Applies rendered resources by server-side apply, except those that `ApplyCache` knows to be current. Prunes the ones
 * that it created and that are no longer rendered. It never changes or deletes another client's object: ownership is
 * proven by the owned set and by a label that our field manager owns.
 */
export class ResourceApplier {
  /** The last pass, if it applied all of its resources and left nothing to prune. */
  #settled: { readonly term: AbortSignal; readonly count: number } | undefined;

  constructor(private readonly options: ResourceApplierOptions) {}

  /** Whether every kind requires a resource that is absent. */
  get isUnused(): boolean {
    const absent = this.options.absent?.() ?? [];
    return this.options.kinds?.every(({ requires = [] }) => requires.some((alias) => absent.includes(alias))) === true;
  }

  /** Most installs render nothing but the list of adopted hosts, which hardly ever changes. They need no request in each cycle. */
  isIdle(resources: readonly RenderedResource[], term: AbortSignal): boolean {
    const { kinds, cache, namespace } = this.options;
    if (kinds?.every(({ requires, whenAnySetting }) => (requires ?? whenAnySetting) !== undefined) !== true)
      return false;
    if (this.#settled?.term !== term || this.#settled.count !== resources.length) return false;
    return resources.every(
      (one) =>
        one.source === undefined && cache?.isCurrent({ ...one, namespace: one.namespace ?? namespace }, one.text),
    );
  }

  /**
   * Rejects only when the signal aborts. The owned set then covers whatever was created. The resources of `quarantined`
   * objects are not pruned.
   */
  async apply(
    resources: readonly RenderedResource[],
    signal: AbortSignal,
    quarantined: readonly ObjectRef[] = [],
  ): Promise<ApplyResult> {
    const pass = new ApplyPass(this.options, resources, signal);
    this.#settled = undefined;
    try {
      const result = await pass.run(quarantined);
      if (result.failures.length === 0 && pass.owned === resources.length)
        this.#settled = { term: signal, count: resources.length };
      return result;
    } catch (error) {
      signal.throwIfAborted();
      // An install that has no use for the record needs no permission to read it.
      if (resources.length === 0 && this.isUnused && hasStatus(error, 403)) {
        this.#settled = { term: signal, count: 0 };
        return pass.result();
      }
      const message = explainLineage(error);
      return pass.result({ object: 'all', from: 'rendergate', reason: 'lineage', message });
    }
  }
}
