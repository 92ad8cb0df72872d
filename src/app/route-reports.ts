import { setTimeout as delay } from 'node:timers/promises';
import { DenialWatch } from '../cluster/reports/denial-watch.js';
import { objectsOfPart, ReportPlaces } from '../cluster/reports/report-object.js';
import { ReportWriter, type ReportWriterOptions } from '../cluster/reports/report-writer.js';
import type { RenderConfig } from '../config/render-config.js';
import { publishedNamespace } from '../install/manifest.js';
import type { RenderHost } from '../render/host/render-host.js';
import type { ReportPart, ReportSource } from '../render/protocol/route-report.js';
import { Backoff } from '../util/backoff.js';
import { Notifier } from '../util/notifier.js';
import { messageOf } from '../util/system-error.js';

export interface RouteReportOptions extends ReportWriterOptions {
  readonly config: RenderConfig;
  /** Where the configuration comes from. */
  readonly configuration: string;
}

/** The changes of this long share one write. */
const DEBOUNCE_MS = 1_000;
/** The render thread works this long on reports, and is then left alone for three times as long. */
const STEP_MS = 3;
/** A list finds the reports that someone else has changed. */
const RELIST_MS = 300_000;
/** All reports are lost with their owner, and reading that is cheap. */
const OWNER_CHECK_MS = 15_000;

/** Keeps the RouteReports equal to what the leader has published (src/render/report/README.md). */
export class RouteReports {
  #term: ReportTerm | undefined;

  constructor(private readonly options: RouteReportOptions) {}

  /** Why the reports are out of date. */
  get problem(): string | undefined {
    return this.#term?.problem;
  }

  lead(host: RenderHost, signal: AbortSignal): void {
    const term = new ReportTerm(this.options, host, signal);
    this.#term = term;
    void term.run().then(() => {
      if (this.#term !== term) return;
      this.#term = undefined;
      host.request('resetReports', {}).catch(() => undefined);
    });
  }

  /** The accepted root is published. Call it before the next one is accepted. */
  published(): void {
    this.#term?.published();
  }
}

class ReportTerm {
  readonly #writer: ReportWriter;
  readonly #places: ReportPlaces;
  readonly #denials: DenialWatch;
  readonly #changed = new Notifier();
  /** The namespaces in which the server may write. Undefined: all. */
  readonly #namespaces: readonly string[] | undefined;
  #withDenials: readonly string[] = [];
  #problem: string | undefined;
  #listedAt = -Infinity;
  #checkedAt = -Infinity;

  constructor(
    private readonly options: RouteReportOptions,
    private readonly host: RenderHost,
    private readonly signal: AbortSignal,
  ) {
    const { client, install, log, config } = options;
    this.#writer = new ReportWriter(options);
    this.#places = new ReportPlaces(install, publishedNamespace(install));
    this.#denials = new DenialWatch(client, install, log, () => this.#changed.notify());
    this.#namespaces = config.watchedResources.find(({ kind }) => kind === 'Ingress')?.namespaces;
    // A lost thread has nothing to forget.
    host.request('resetReports', {}).catch(() => undefined);
  }

  get problem(): string | undefined {
    return this.#problem ?? this.#writer.problem;
  }

  published(): void {
    if (this.signal.aborted) return;
    // A new thread publishes its first render, which marks that.
    this.host.request('markReports', null).catch(() => undefined);
    this.#changed.notify();
  }

  /** Never rejects. */
  async run(): Promise<void> {
    const { signal } = this;
    this.#denials.reflector.start();
    const writing = this.#writer.run(signal);
    const backoff = new Backoff();
    while (!signal.aborted) {
      let waitMs = OWNER_CHECK_MS;
      try {
        await this.#findDamage();
        await this.#update();
        this.#problem = undefined;
        backoff.reset();
      } catch (error) {
        this.#fail(error);
        await delay(backoff.next(), undefined, { signal }).catch(() => undefined);
        waitMs = 0;
      }
      await this.#changed.wait(waitMs, signal);
      await delay(DEBOUNCE_MS, undefined, { signal }).catch(() => undefined);
    }
    await Promise.all([writing, this.#denials.reflector.close()]);
  }

  #fail(error: unknown): void {
    const problem = `cannot update the RouteReports: ${messageOf(error).split('\n')[0]}`;
    const advice = {
      effect: '`routes` and `status` may be out of date',
      fix: 'apply the CRDs and RBAC rules of this version',
    };
    if (problem !== this.#problem && !this.signal.aborted)
      this.options.log.warn({ problem, ...advice }, 'route reports are not written');
    this.#problem = problem;
  }

  async #findDamage(): Promise<void> {
    const now = performance.now();
    if (now - this.#checkedAt < OWNER_CHECK_MS) return;
    if (now - this.#listedAt >= RELIST_MS || (await this.#writer.hasNewOwner(this.signal))) {
      await this.#list();
      this.#listedAt = now;
    }
    this.#checkedAt = now;
  }

  async #list(): Promise<void> {
    const namespaces = this.#namespaces && [...new Set([...this.#namespaces, this.#places.ownNamespace])];
    if (!(await this.#writer.list(namespaces, this.signal))) await this.host.request('repeatReports', null);
  }

  async #update(): Promise<void> {
    let isWhole = false;
    while (!this.signal.aborted) {
      const batch = await this.host.request('nextReports', { budgetMs: STEP_MS });
      if (batch === null) break;
      if (batch.isFirst) this.#writer.forget();
      isWhole ||= batch.isFirst;
      for (const part of batch.parts) this.#setPart(part);
      if (batch.isLast) return this.#finish(batch.sources, isWhole);
      await delay(3 * STEP_MS);
    }
  }

  #setPart(part: ReportPart): void {
    for (const [place, content] of objectsOfPart(this.#places, part, this.#mayWrite(part.namespace)))
      this.#writer.set(place, content);
  }

  #finish(sources: readonly ReportSource[], isWhole: boolean): void {
    const byNamespace = this.#denials.denials;
    for (const namespace of new Set([...this.#withDenials, ...byNamespace.keys()])) {
      const denials = byNamespace.get(namespace);
      if (this.#mayWrite(namespace))
        this.#writer.set(this.#places.denials(namespace), denials && { type: 'denials', namespace, denials });
    }
    this.#withDenials = [...byNamespace.keys()];
    this.#writer.set(this.#places.summary, { type: 'summary', configuration: this.options.configuration, sources });
    if (isWhole) this.#writer.prune();
  }

  #mayWrite(namespace: string): boolean {
    return namespace !== '' && this.#namespaces?.includes(namespace) !== false;
  }
}
