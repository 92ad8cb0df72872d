import type { Checker } from '../../check/checker.js';
import type { RenderConfig } from '../../config/render-config.js';
import { OfflineCluster } from '../../manifests/offline-cluster.js';
import { blameNamed } from '../../reconcile/blame.js';
import { refKey } from '../../render/protocol/keys.js';
import { describeNeed, type HttpAnswer, type HttpNeed } from '../../render/protocol/need.js';
import type { QuarantineEntry } from '../../render/protocol/objects.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import { NO_CONTENT } from '../../store/http-store.js';
import { Engine } from '../offline/engine.js';
import type { Completions, Diagnostic } from './api.js';
import { loadCompletions } from './completions.js';
import { errorAt, faultDiagnostics, filePosition } from './diagnostics.js';
import { type EditorObjects, fieldPosition } from './manifests.js';

/** Each round quarantines the objects that the checker blames. */
const MAX_ROUNDS = 4;

/** The render of the templates and objects, without the change. It stays warm while only the change is edited. */
export class Baseline {
  readonly engine: Engine;
  readonly diagnostics: Diagnostic[];
  readonly completions: Completions;
  /** The URLs that templates asked for. */
  readonly urls = new Set<string>();
  /** Also set if the checker refuses them. */
  files: readonly FlatFile[] = [];
  /** False after a failure that may not happen again, such as a timeout. */
  isReusable = true;

  constructor(
    readonly config: RenderConfig,
    readonly stored: EditorObjects,
    checker: Checker,
  ) {
    this.diagnostics = [...stored.diagnostics];
    this.completions = loadCompletions(config);
    const cluster = new OfflineCluster();
    cluster.apply(stored.objects.flatMap(({ places }) => places));
    this.engine = new Engine({
      config,
      cluster,
      checker,
      urls: { provide: (needs) => Promise.resolve(needs.map((need) => this.#notFetched(need))) },
      onThreadLost: () => (this.isReusable = false),
    });
  }

  /** Renders, checks and accepts. Unlike the reconcile loop, it keeps the position of each fault and never retries. */
  async render(round: number = 1): Promise<void> {
    const { host } = this.engine;
    const reply = await this.engine.render();
    this.files = [];
    if (reply.kind === 'stopped') return this.#stop(reply.message);
    if (reply.kind === 'failed') {
      this.diagnostics.push(...reply.faults.map(({ place, reason }) => errorAt(place && filePosition(place), reason)));
      return;
    }
    const { render, quarantined } = reply;
    if (round === 1 && quarantined.length > 0) await this.#explain(quarantined);
    this.files = await host.request('files', { render, all: true });
    const outcome = await this.engine.check(render);
    if (outcome.kind === 'unavailable') return this.#stop(outcome.message);
    if (outcome.kind === 'passed') {
      await host.accept(render);
      return;
    }
    const findings = outcome.findings.filter(({ severity }) => severity === 'alert');
    const faults = await host.request('trace', { render, findings });
    if (faults.length === 0) return this.#stop('the checker refuses the configuration');
    // A fault without a position, such as having no listener, is usually a consequence of the quarantine.
    const own = faults.filter(({ template }) => template !== undefined || quarantined.length === 0);
    this.diagnostics.push(...own.flatMap((fault) => faultDiagnostics(fault, this.stored.byRef)));
    const objects = blameNamed({ faults }).map((object) => ({ ...object, verdict: undefined }));
    if (objects.length === 0 || round === MAX_ROUNDS) return;
    await host.request('quarantine', { objects });
    return this.render(round + 1);
  }

  /** Quarantine entries have no template position. A render without quarantine gives one for the first to fail. */
  async #explain(entries: readonly QuarantineEntry[]): Promise<void> {
    const { byRef } = this.stored;
    const faults = (await this.engine.host.request('coldFaults', { timeoutMs: this.config.render.timeoutMs })) ?? [];
    this.diagnostics.push(...faults.flatMap((fault) => faultDiagnostics(fault, byRef)));
    const explained = new Set(faults.map(({ object }) => object && refKey(object)));
    for (const entry of entries.filter((one) => !explained.has(refKey(one)))) {
      const object = byRef.get(refKey(entry));
      this.diagnostics.push(errorAt(object && fieldPosition(object), entry.reason));
    }
  }

  #stop(message: string): void {
    this.isReusable = false;
    const running = this.config.components.find(({ name }) => message.includes(`; ${name} of `))?.template;
    this.diagnostics.push(errorAt(running && filePosition({ file: running.file, line: running.firstLine }), message));
  }

  #notFetched(need: HttpNeed): HttpAnswer {
    this.urls.add(need.url);
    const message = `the playground does not fetch ${describeNeed(need)}; http.fetch returns undefined`;
    this.diagnostics.push({ severity: 'warning', message });
    return { kind: 'http', key: need.key, content: NO_CONTENT };
  }
}
