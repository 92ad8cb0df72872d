import type { Logger } from 'pino';
import type { FailedSource } from '../cluster/apply/resource-applier.js';
import { messageOf } from '../util/system-error.js';
import type { RenderHost } from '../render/host/render-host.js';
import { ThreadLost } from '../render/host/render-thread.js';
import { Occurrence } from './occurrence.js';
import type { OutcomeSink } from './outcome.js';
import { type PendingRender, PendingRenders } from './pending-renders.js';
import { renderedPublication } from '../dataplane/publish/rendered-publication.js';
import type { Publisher } from '../dataplane/publish/publish-directory.js';
import type { Reloader } from '../dataplane/reload/reload.js';
import { ReloadLoop } from '../dataplane/reload/reload-loop.js';
import { type Applier, type ApplyReport, ResourceLoop } from './resource-loop.js';
import type { Role } from './role.js';
import type { Rendered } from './settle.js';

/** The output directory, and everywhere else where the same is published. */
export interface Places extends Publisher {
  /** Whether what was published last is there, whole, in each of them. While nobody can say, it counts as there. */
  stands(signal: AbortSignal): Promise<boolean>;
}

export interface DeploymentOptions {
  readonly host: RenderHost;
  /** Where accepted outputs go; undefined for offline commands. */
  readonly publisher: Places | undefined;
  /** Told after each publication; undefined where HAProxy is no business of ours. */
  readonly reloader?: Reloader | undefined;
  /** Brings rendered resources into the cluster; undefined: they are published as files, like the others. */
  readonly applier?: Applier | undefined;
  readonly onApply?: ((report: ApplyReport) => void) | undefined;
  /** The rendered resources of this revision are applied and pruned, whole (decision 0024). */
  readonly onApplied?: ((revision: number) => void) | undefined;
  /** All resources are applied again so long after the last time; milliseconds. */
  readonly resyncMs?: number;
  /** Told what has become of the outputs, for the cluster. */
  readonly outcome?: OutcomeSink;
  readonly log: Logger;
}

/** What came of one deployment. */
export interface Deployed {
  /** Where the outputs were published; undefined where the published ones are the same, or nothing was to be published. */
  readonly path?: string;
  /** Why they could not be published. */
  readonly problem?: string;
}

const RESYNC_MS = 600_000;
/** So long a new HAProxy may have to wait for a configuration that somebody has deleted. */
const LOOK_MS = 60_000;

/**
 * Brings an accepted render to those who use it (docs/architecture.md#reconcile): outputs are published and HAProxy updated, then its resources
 * go to the cluster. Only what a leader deploys is seen by anybody.
 */
export class Deployment {
  readonly #reloads: ReloadLoop | undefined;
  readonly #resources: ResourceLoop | undefined;
  /** Digest of the files in the output directory. */
  #publishedDigest: string | undefined;
  /** Whether the accepted root's outputs stand in the output directory. */
  #isPublished = false;
  /** Name of the occurrence in the output directory. */
  #published: string | undefined;
  /** Counts accepted renders. */
  #sequence = 0;
  readonly #pending = new PendingRenders();
  /** The render behind each occurrence whose resources are on their way to the cluster. */
  #applying = new WeakMap<Occurrence, PendingRender>();
  /** Set until the occurrence in flight has its receipt. No other is handed to the applier before. */
  #inFlight: Promise<void> | undefined;
  #role: Role | undefined;
  #look: NodeJS.Timeout | undefined;

  /** `again` asks for another cycle. */
  constructor(
    private readonly options: DeploymentOptions,
    private readonly again: () => void,
  ) {
    const { reloader, applier, log } = options;
    this.#reloads = reloader === undefined ? undefined : new ReloadLoop(reloader, log, () => this.#advance());
    this.#resources = applier === undefined ? undefined : this.#resourceLoop(applier, again);
  }

  #resourceLoop(applier: Applier, again: () => void): ResourceLoop {
    const { resyncMs = RESYNC_MS, log, onApply, onApplied } = this.options;
    const onReport = (report: ApplyReport): void => {
      onApply?.(report);
      const problem =
        report.outcome === 'failed' && report.failedSources === undefined ? this.#resources?.problem : undefined;
      if (problem !== undefined && this.#role?.signal.aborted === false) this.options.outcome?.notDeployed(problem);
    };
    const onPartlyApplied = (occurrence: Occurrence, failed: readonly FailedSource[]): void => {
      const render = this.#applying.get(occurrence);
      if (render === undefined) return;
      this.options.outcome?.notApplied?.(failed);
      this.#tellDeployed(render);
    };
    const onWhole = (occurrence: Occurrence): void => {
      onApplied?.(occurrence.revision);
      onPartlyApplied(occurrence, []);
    };
    return new ResourceLoop({ applier, resyncMs, log, again, onReport, onApplied: onWhole, onPartlyApplied });
  }

  /** Whether success needs resources in the cluster as well. */
  get awaitsResources(): boolean {
    return this.hasResources && this.options.applier?.isUnused !== true;
  }

  get hasResources(): boolean {
    return this.#resources !== undefined;
  }

  /** Why what was published last is not in use, or undefined when it is. */
  get problem(): string | undefined {
    return this.#reloads?.problem ?? this.#resources?.problem;
  }

  /** Never rejects for what publisher, HAProxy or cluster refuse. Does not wait for the resources: `handled` does. */
  async deploy(rendered: Rendered, revision: number, role: Role): Promise<Deployed> {
    this.#role = role;
    const sequence = ++this.#sequence;
    const { host, publisher } = this.options;
    const { leads, signal: term } = role;
    if (publisher === undefined || !leads || term.aborted) return {};
    const stands = await this.#stands(rendered, publisher);
    if (!stands && this.#deferWhileLoading(term)) return {};
    const deployed = stands ? {} : await this.#publish(rendered, publisher, term);
    const resources = this.hasResources ? await host.request('resources', { render: rendered.render }) : [];
    if (term.aborted) return deployed;
    const { quarantined } = rendered;
    if (deployed.problem === undefined) {
      this.#pending.add({
        sequence,
        revision,
        occurrence: this.#published,
        resources,
        quarantined,
        term,
        isHeld: false,
      });
      this.#advance();
    } else if (!this.#isIdle({ resources, term }))
      this.#resources?.publish(new Occurrence(revision, resources, term, false, quarantined));
    return deployed;
  }

  /** Resolves when the resources deployed last are handled, whatever came of it (decision 0024). */
  async handled(): Promise<void> {
    await this.#pending.room();
    while (this.#inFlight !== undefined) await this.#inFlight;
    await this.#resources?.handled();
  }

  /** What was deployed may be there no more: while another led, it has published. */
  reset(): void {
    clearTimeout(this.#look);
    this.#isPublished = false;
    this.#pending.clear();
    this.#reloads?.reset();
    this.#resources?.reset();
  }

  async #stands({ unchanged, digest }: Rendered, publisher: Places): Promise<boolean> {
    // The digest is of what HAProxy gets: resources count where they are files.
    const isSame = unchanged || (this.#resources !== undefined && digest === this.#publishedDigest);
    return this.#isPublished && isSame && (await publisher.current()) !== undefined;
  }

  /** A loading HAProxy takes no update. Renders are still accepted, and a cycle after the reload publishes the newest. */
  #deferWhileLoading(term: AbortSignal): boolean {
    const loading = this.options.reloader?.loading;
    if (loading === undefined || this.#published === undefined) return false;
    this.#isPublished = false;
    void loading.then(() => {
      if (!term.aborted) this.again();
    });
    return true;
  }

  async #publish({ render, digest }: Rendered, publisher: Places, signal: AbortSignal): Promise<Deployed> {
    const { host, reloader, outcome } = this.options;
    this.#isPublished = false;
    this.#resources?.rollBack();
    this.#pending.dropHeld();
    let lost: Error | undefined;
    const publication = await renderedPublication(host, { render, all: !this.hasResources }, (error) => {
      throw (lost = new ThreadLost(error.message));
    });
    const occurrence = `${Date.now()}-${digest.slice(0, 12)}`;
    const write = () => publisher.publish(publication, occurrence, signal);
    try {
      const { path } = await (reloader?.publish?.(occurrence, write, signal) ?? write());
      this.#isPublished = !signal.aborted;
      this.#published = occurrence;
      this.#publishedDigest = digest;
      this.#lookLater(publisher, signal);
      const attempted = this.#reloads?.reload(occurrence, signal);
      // Waiting for a reload or for followers would delay the next endpoint change.
      if (reloader?.isAsynchronous !== true || reloader.running === occurrence) await attempted;
      return path === undefined ? {} : { path };
    } catch (error) {
      // The texts went with their thread, and that is no fault of the place: its successor renders them again.
      if (lost !== undefined) throw lost;
      // A late success of an earlier render must not hide this failure.
      this.#pending.clear();
      this.#applying = new WeakMap();
      const problem = messageOf(error);
      if (!signal.aborted) outcome?.notDeployed(problem);
      return { problem };
    }
  }

  /** What somebody takes away is published again, also where nothing changes. */
  #lookLater(publisher: Places, term: AbortSignal): void {
    clearTimeout(this.#look);
    const look = async (): Promise<void> => {
      const stands = await publisher.stands(term);
      // Published anew meanwhile, or about to be.
      if (this.#look !== timer || !this.#isPublished) return;
      this.#isPublished = stands;
      if (stands) this.#lookLater(publisher, term);
      else this.again();
    };
    const timer = setTimeout(() => void look(), Math.min(this.options.resyncMs ?? RESYNC_MS, LOOK_MS)).unref();
    this.#look = timer;
  }

  /** Acts on what is known of HAProxy. Success is reported once the resources are in the cluster too (decision 0024). */
  #advance(): void {
    if (this.#inFlight !== undefined) return;
    const problem = this.#reloads?.problem;
    if (problem !== undefined) return this.#hold(problem);
    const render = this.#pending.take(this.#reloads === undefined ? this.#published : this.#reloads.running);
    if (render === undefined) return;
    if (this.#resources === undefined || this.#isIdle(render)) this.#tellDeployed(render);
    else if (render.isHeld) this.#resources.release();
    else this.#publishResources(render);
  }

  #hold(problem: string): void {
    const render = this.#pending.keepNewest();
    if (render === undefined) return;
    this.options.outcome?.notDeployed(problem);
    if (render.isHeld) return;
    render.isHeld = true;
    this.#applying = new WeakMap();
    if (!this.#isIdle(render)) this.#publishResources(render);
  }

  #isIdle({ resources, term }: Pick<PendingRender, 'resources' | 'term'>): boolean {
    return this.options.applier?.isIdle?.(resources, term) === true;
  }

  /** Nobody waits for the receipt here: the next cycle does. */
  #publishResources(render: PendingRender): void {
    const occurrence = new Occurrence(
      render.revision,
      render.resources,
      render.term,
      !render.isHeld,
      render.quarantined,
    );
    this.#applying.set(occurrence, render);
    this.#resources?.publish(occurrence);
    if (render.isHeld) return;
    this.#inFlight = this.#resources?.handled().then(() => {
      this.#inFlight = undefined;
      this.#advance();
    });
  }

  #tellDeployed({ sequence, term }: PendingRender): void {
    if (!term.aborted) this.options.outcome?.deployed(this.#sequence - sequence);
  }
}
