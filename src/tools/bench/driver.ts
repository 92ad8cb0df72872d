import type { ReviewResult } from '../../admission/verdict.js';
import type { RenderConfig } from '../../config/render-config.js';
import { singleLine } from '../../input/summary.js';
import type { OfflineCluster } from '../../manifests/offline-cluster.js';
import type { Rendered } from '../../reconcile/settle-steps.js';
import type { RenderHandles } from '../../render/host/render-handles.js';
import { objectLabel } from '../../render/protocol/keys.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { UsageError } from '../../util/usage-error.js';
import { Engine } from '../offline/engine.js';
import type { Sample } from './report.js';

/** A slow check is a result to report. Renders keep their configured timeouts. */
const CHECK_TIMEOUT_MS = 30 * 60_000;

/** Runs the engine one timed step at a time. */
export class Driver {
  readonly engine: Engine;
  #fullCheck: Sample | undefined;

  constructor(config: RenderConfig, cluster: OfflineCluster, credentials: string | undefined) {
    this.engine = new Engine({
      config: { ...config, check: { ...config.check, timeoutMs: CHECK_TIMEOUT_MS } },
      cluster,
      credentials,
      onCheck: (_lane, { kind, durationMs }, plan) => {
        if (kind === 'passed' && (plan?.scope ?? 'full') === 'full') this.#fullCheck = { ms: durationMs };
      },
      // The coordinator would otherwise start over without end.
      onThreadLost: () => void this.engine.runtime.coordinator.close(),
    });
  }

  async render(changes: readonly ObjectChange[], handles: RenderHandles): Promise<Rendered & Sample> {
    const { host, cluster } = this.engine;
    cluster.apply(changes);
    const started = performance.now();
    if (changes.length > 0) await host.request('store', { changes });
    const reply = await this.engine.render(handles);
    if (reply.kind === 'rendered') return { ...reply, ms: performance.now() - started };
    throw notMeasured(reply.kind === 'stopped' ? reply.message : reply.faults.map(({ reason }) => reason).join('; '));
  }

  /** Renders the changes and makes the result the base of the next step. */
  apply(changes: readonly ObjectChange[]): Promise<Rendered & Sample> {
    const { host } = this.engine;
    return host.withRenders(async (handles) => {
      const rendered = await this.render(changes, handles);
      await host.accept(rendered.render);
      return rendered;
    });
  }

  /** Checks the first render and quarantines faulty objects, as the server does at startup. */
  async checkInFull(): Promise<readonly Sample[]> {
    const { engine } = this;
    await engine.start();
    if (!engine.host.rooted) throw notMeasured(engine.problem ?? 'the render thread was lost; raise render.heap');
    await engine.runtime.coordinator.close();
    return this.#fullCheck === undefined ? [] : [this.#fullCheck];
  }

  /** Reviews the creation of an object. The verdict cache is empty, so the checker runs every time. */
  review(change: ObjectChange): Promise<ReviewResult & Sample> {
    const { alias, namespace, name } = change;
    const label = objectLabel(alias, namespace, name);
    const title = namespace === '' ? name : `${namespace}/${name}`;
    return this.engine.host.withRenders(async (handles) => {
      const started = performance.now();
      const result = await this.engine.judge(
        { change, label, title, objectUid: '', dryRun: true },
        { handles, budgetMs: CHECK_TIMEOUT_MS, isolated: true },
      );
      return { ...result, ms: performance.now() - started };
    });
  }
}

function notMeasured(cause: string): UsageError {
  return new UsageError(`nothing was measured: ${singleLine(cause)}`);
}
