import type { Logger } from 'pino';
import type { withTargets } from '../../dataplane/publish/publish-targets.js';
import { renderedPublication } from '../../dataplane/publish/rendered-publication.js';
import { ReloadLoop } from '../../dataplane/reload/reload-loop.js';
import type { Reloader } from '../../dataplane/reload/reload.js';
import type { RenderHost } from '../../render/host/render-host.js';
import { ThreadLost } from '../../render/host/render-thread.js';
import { messageOf } from '../../util/system-error.js';
import type { Rendered } from '../settle-steps.js';
import type { Event } from './state-machine.js';

export interface OutputPublisherOptions {
  readonly host: RenderHost;
  /** The output directory and any further targets. */
  readonly publisher: ReturnType<typeof withTargets>;
  /** Undefined if rendergate does not update HAProxy. A publication then counts as running. */
  readonly reloader?: Reloader | undefined;
  /** There is no applier, so rendered resources are published as files. */
  readonly publishesResources: boolean;
  /** How often to verify that the publication still exists. */
  readonly verifyMs: number;
  readonly log: Logger;
  readonly onEvent: (event: Event) => void;
  /** The accepted output has to be published by another cycle. */
  readonly onStale: () => void;
}

export interface Published {
  /** The publication that has the render's files. Absent if publishing failed. */
  readonly occurrence?: string;
  /** Absent if nothing was written. */
  readonly path?: string | undefined;
  /** Why publishing failed. */
  readonly problem?: string;
}

/** Writes accepted outputs and has HAProxy updated. */
export class OutputPublisher {
  readonly #reloads: ReloadLoop | undefined;
  /** `isCurrent`: it has the files of the last render, and nobody is known to have removed it. */
  #last: { readonly occurrence: string; readonly digest: string; isCurrent: boolean } | undefined;
  #verifyTimer: NodeJS.Timeout | undefined;

  constructor(private readonly options: OutputPublisherOptions) {
    const { reloader, log } = options;
    this.#reloads = reloader && new ReloadLoop(reloader, log, (one) => this.#report(one.occurrence, one.problem));
  }

  /** Undefined if publishing is left to a later cycle. Rejects only for a failure of the render thread. */
  async publish(rendered: Rendered, term: AbortSignal): Promise<Published | undefined> {
    const { publisher, reloader, publishesResources, onStale } = this.options;
    const last = this.#last;
    if (last === undefined) return this.#write(rendered, term);
    // The digest covers only what HAProxy gets, so it misses a change of resource files.
    const isSame = rendered.unchanged || (!publishesResources && rendered.digest === last.digest);
    if (last.isCurrent && isSame && (await publisher.current()) !== undefined) return { occurrence: last.occurrence };
    last.isCurrent = false;
    if (reloader?.loading === undefined) return this.#write(rendered, term);
    // The link `current` must not change now. Renders are still accepted, and a later cycle publishes the newest.
    void reloader.loading.then(() => term.aborted || onStale());
    return undefined;
  }

  /** Another leader may publish before this replica does again. */
  reset(): void {
    clearTimeout(this.#verifyTimer);
    if (this.#last !== undefined) this.#last.isCurrent = false;
    this.#reloads?.reset();
  }

  async #write({ render, digest }: Rendered, term: AbortSignal): Promise<Published> {
    const { host, publisher, reloader, publishesResources, onEvent } = this.options;
    onEvent({ type: 'publishStarted' });
    let lost: Error | undefined;
    const publication = await renderedPublication(host, { render, all: publishesResources }, (error) => {
      throw (lost = new ThreadLost(error.message));
    });
    const occurrence = `${Date.now()}-${digest.slice(0, 12)}`;
    const write = () => publisher.publish(publication, occurrence, term);
    try {
      const { path } = await (reloader?.publish?.(occurrence, write, term) ?? write());
      const isFirst = this.#last === undefined;
      this.#last = { occurrence, digest, isCurrent: !term.aborted };
      this.#verifyLater(term);
      if (reloader === undefined && !term.aborted) this.#report(occurrence);
      const attempted = this.#reloads?.reload(occurrence, term);
      // The spares of the first release would compete with the start of HAProxy.
      void (isFirst && attempted !== undefined ? attempted.then(() => publisher.tidy()) : publisher.tidy());
      // Waiting for a reload or for followers would delay the next endpoint change.
      if (reloader?.isAsynchronous !== true || reloader.running === occurrence) await attempted;
      return { occurrence, path };
    } catch (error) {
      // The texts were lost with the render thread. That is no failure to publish, and the next thread renders them again.
      if (lost !== undefined) throw lost;
      // The directory may have changed before another target failed.
      void publisher.tidy();
      const problem = messageOf(error);
      if (!term.aborted) onEvent({ type: 'publishFailed', problem });
      return { problem };
    }
  }

  #report(occurrence: string, problem?: string): void {
    this.options.onEvent({
      type: 'proxyReported',
      proxy: problem === undefined ? { name: 'running', occurrence } : { name: 'failed', problem },
    });
  }

  /** Restores a deleted publication even if no object changes. */
  #verifyLater(term: AbortSignal): void {
    const { publisher, verifyMs, onStale } = this.options;
    const last = this.#last;
    const verify = async (): Promise<void> => {
      const exists = await publisher.isIntact(term);
      // A cycle has replaced it in the meantime, or is about to.
      if (last?.isCurrent !== true) return;
      last.isCurrent = exists;
      if (exists) this.#verifyLater(term);
      else onStale();
    };
    clearTimeout(this.#verifyTimer);
    this.#verifyTimer = setTimeout(() => void verify(), verifyMs).unref();
  }
}
