import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { ObjectChange } from '../../render/protocol/objects.js';
import type { ApiClient } from '../client/api-client.js';
import { ApiError, apiError, hasStatus } from '../client/api-error.js';
import { Backoff, DEFAULT_POLICY } from '../../util/backoff.js';
import {
  acceptOf,
  currentVersion,
  isAbsence,
  listObjects,
  type ListTarget,
  objectText,
  resourcePath,
  selectorQuery,
} from '../client/list-objects.js';
import { messageOf, systemErrorCode } from '../../util/system-error.js';
import { servedVersion } from './absence.js';
import { linesOf } from './watch-lines.js';
import { type WatchTiming, watchTiming } from './watch-timing.js';
import type { ClusterSink } from '../cluster.js';

export interface ReflectorOptions {
  readonly resource: ListTarget;
  readonly client: ApiClient;
  readonly sink: ClusterSink;
  readonly log: Logger;
  /** A watch that is silent for this long has failed. The default follows the client's timeout. */
  readonly silenceMs?: number;
  /** How often to check whether an absent optional resource has appeared. */
  readonly absentMs?: number;
  /** For the log: what does not work until the resource is listed. */
  readonly untilListed?: string;
  /** Whether the resources that this one requires are present. Call `restart` when the answer may have changed. */
  readonly isRequirementMet?: () => boolean;
  /** Whether a 403 may count as absence. It is not called while the resource is listed and present. */
  readonly mayBeForbidden?: (signal: AbortSignal) => Promise<boolean>;
  /** While the cluster lacks the resource's API group, only this is asked, which all resources can share. */
  readonly hasGroup?: (resource: ListTarget) => Promise<boolean>;
  readonly onPresenceChange?: () => void;
}

type Absence = 'unserved' | 'forbidden' | 'unneeded';

interface WatchEvent {
  readonly type: string;
  readonly object: {
    readonly metadata?: { readonly name?: string; readonly namespace?: string; readonly resourceVersion?: string };
    readonly code?: number;
  };
}

/** While watches end on time, the server's revision is probed only this often. */
const PROBE_EVERY_MS = 600_000;
/** A watch that ends sooner without any data counts as a failure, so it is reopened with back-off. */
const MIN_WATCH_MS = 500;
/** Short, because a user who installs a CustomResourceDefinition expects a prompt effect. */
export const ABSENCE_POLL_MS = 10_000;
/** From this many consecutive failures on, they are logged as errors. */
const ERROR_AFTER_FAILURES = 3;

/**
 * Lists one resource and then watches it, like client-go's reflector. It lists again if the server has compacted the
 * last revision or is behind it. Objects go to the sink and are not kept.
 */
export class Reflector {
  /** The revision of all that the sink has got. While it is undefined, the next attempt lists. */
  #version: string | undefined;
  /** `performance.now()` of the last sign of life from the API server. */
  #heardAt = 0;
  #failures = 0;
  /** Set while the list or watch fails. `#fix` and `#error` count only while it is set. */
  #problem: string | undefined;
  #fix: string | undefined;
  #error: unknown;
  #listed = false;
  #absence: Absence | undefined;
  #target: ListTarget;
  /** Of the one attempt that runs. Closing aborts it too. */
  #attempt = new AbortController();
  readonly #backoff: Backoff;
  #isBackingOff = false;
  readonly #closing = new AbortController();
  #running: Promise<void> | undefined;
  #resolveSynced: () => void = () => undefined;
  /** Resolves once the resource has been listed for the first time. */
  readonly synced = new Promise<void>((resolve) => (this.#resolveSynced = resolve));

  constructor(private readonly options: ReflectorOptions) {
    this.#target = options.resource;
    this.#backoff = new Backoff({ ...DEFAULT_POLICY, maxMs: Math.min(DEFAULT_POLICY.maxMs, options.client.watchMs) });
  }

  /** The resource, in the version that is in use. */
  get target(): ListTarget {
    return this.#target;
  }

  /** `services`, or `services of edge` for a single namespace. */
  get label(): string {
    const { alias, namespace } = this.target;
    return namespace === undefined ? alias : `${alias} of ${namespace}`;
  }

  /** Whether the objects were listed at least once. */
  get isListed(): boolean {
    return this.#listed;
  }

  /** Whether it is listed, and nothing has failed or gone unanswered since the API server was last heard. */
  get isLive(): boolean {
    // After a pause of this process, the watch's own timeout has yet to fire.
    const { client, silenceMs = watchTiming(client.watchMs, 1).silenceMs } = this.options;
    const isOverdue = !this.isAbsent && performance.now() > this.#heardAt + silenceMs;
    return this.#listed && this.#problem === undefined && !isOverdue;
  }

  /** Whether the resource is optional and not served, forbidden, or dependent on an absent one. */
  get isAbsent(): boolean {
    return this.#absence !== undefined;
  }

  get isForbidden(): boolean {
    return this.#absence === 'forbidden';
  }

  /** Why the list or watch is failing, with the fix if one is known. */
  get problem(): string | undefined {
    return this.#problem === undefined || this.#fix === undefined ? this.#problem : `${this.#problem}; ${this.#fix}`;
  }

  /** Whether `problem` is a 403. */
  get lacksPermission(): boolean {
    return this.#problem !== undefined && hasStatus(this.#error, 403);
  }

  /** Whether `problem` is an answer about this resource, and no outage. A broken conversion webhook gives a 500. */
  get isRefused(): boolean {
    return this.#problem !== undefined && [400, 403, 404, 405, 500].some((status) => hasStatus(this.#error, status));
  }

  start(): void {
    this.#running ??= this.#run();
  }

  /** Ends the current watch or wait, and starts the next attempt. */
  restart(): void {
    this.#attempt.abort();
  }

  /** For when the API server answers again: like `restart`, but it ends the back-off and lets a list finish. */
  reconnect(): void {
    this.#backoff.reset();
    if (this.#version !== undefined || this.#isBackingOff) this.restart();
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#attempt.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      this.#attempt = new AbortController();
      const { signal } = this.#attempt;
      try {
        await this.#follow(signal);
      } catch (error) {
        if (!signal.aborted) await this.#failed(error, signal);
      }
    }
  }

  async #follow(signal: AbortSignal): Promise<void> {
    if (this.options.isRequirementMet?.() === false) return this.#awaitPresence('unneeded', signal);
    if (this.#absence === 'unserved' && (await this.options.hasGroup?.(this.options.resource)) === false)
      return this.#awaitPresence('unserved', signal);
    try {
      if (this.#version !== undefined && !(await this.#canResume(this.#version, signal))) this.#version = undefined;
      if (this.#version === undefined) await this.#list(signal);
      await this.#watchRepeatedly(signal);
    } catch (error) {
      if (isAbsence(this.target, error)) return this.#discover(error, signal);
      const holdsObjects = this.#listed && !this.isAbsent;
      if (!hasStatus(error, 403) || holdsObjects || (await this.options.mayBeForbidden?.(signal)) !== true) throw error;
      // Authorization comes first, so a cluster without the resource answers 403 too.
      const isServed = (await servedVersion(this.options.client, this.options.resource, signal)) !== undefined;
      await this.#awaitPresence(isServed ? 'forbidden' : 'unserved', signal);
    }
  }

  /** After a 404: waits if discovery confirms it, or changes to a version that is served. */
  async #discover(error: unknown, signal: AbortSignal): Promise<void> {
    const { client, resource } = this.options;
    const apiVersion = await servedVersion(client, resource, signal);
    if (apiVersion === undefined) return this.#awaitPresence('unserved', signal);
    if (apiVersion === this.target.apiVersion) throw error;
    this.#target = { ...resource, apiVersion };
    this.#version = undefined;
  }

  /**
   * A server that was restored from a backup accepts a watch from a revision that it has not reached, and sends nothing.
   * A quiet resource looks the same, since bookmarks are not guaranteed. So the revision is probed before a watch resumes.
   */
  async #canResume(version: string, signal: AbortSignal): Promise<boolean> {
    try {
      const current = await currentVersion(this.options.client, this.target, signal);
      return isNumber(current) && isNumber(version) ? BigInt(current) >= BigInt(version) : current === version;
    } catch (error) {
      // An authorizer may insist on the selectors, which only the full list has.
      if (hasStatus(error, 403)) return false;
      throw error;
    }
  }

  async #list(signal: AbortSignal): Promise<void> {
    const { client, resource, sink, log } = this.options;
    const { changes, version } = await listObjects(client, this.target, signal);
    const { alias, namespace } = resource;
    sink.listed({ alias, namespace }, changes);
    this.#version = version;
    if (this.isAbsent) log.info({ resource: this.label }, 'resource is available now');
    this.#setAbsence(undefined);
    log.debug({ resource: this.label, objects: changes.length }, 'listed');
    this.#markListed();
  }

  /** Absence is not a failure: the resource counts as listed, without objects. */
  async #awaitPresence(absence: Absence, signal: AbortSignal): Promise<void> {
    const { resource, sink, absentMs = ABSENCE_POLL_MS } = this.options;
    const { alias, namespace } = resource;
    this.#version = undefined;
    if (!this.isAbsent) sink.listed({ alias, namespace, isAbsent: true }, []);
    if (absence !== this.#absence) this.#logAbsence(absence);
    this.#setAbsence(absence);
    this.#markListed();
    await delay(absentMs, undefined, { signal }).catch(() => undefined);
  }

  #setAbsence(absence: Absence | undefined): void {
    const wasAbsent = this.isAbsent;
    this.#absence = absence;
    if (wasAbsent !== this.isAbsent) this.options.onPresenceChange?.();
  }

  #logAbsence(absence: Absence): void {
    const { log } = this.options;
    const fields = { resource: this.label, effect: 'templates that require it are skipped' };
    const fix = `apply the RBAC rules of this version (helm upgrade, or rendergate manifests), or set watchedResources.${this.target.alias}.enabled to false`;
    if (absence === 'unserved') log.info(fields, 'the cluster does not have this resource');
    if (absence === 'forbidden') log.warn({ ...fields, fix }, 'no permission to list this optional resource');
  }

  #markListed(): void {
    this.#listed = true;
    this.#resolveSynced();
    this.#succeeded();
  }

  /** A server that ends a watch on time has not restarted, so the next watch needs no probe. */
  async #watchRepeatedly(signal: AbortSignal): Promise<void> {
    const probeAt = performance.now() + PROBE_EVERY_MS;
    while (performance.now() < probeAt) {
      const timing = watchTiming(this.options.client.watchMs);
      const dueAt = performance.now() + timing.timeoutSeconds * 1_000;
      await this.#watch(timing, signal);
      if (performance.now() < dueAt) return;
    }
  }

  async #watch(timing: WatchTiming, signal: AbortSignal): Promise<void> {
    const { client, resource, silenceMs = timing.silenceMs } = this.options;
    const stream = await client.stream(
      {
        path: resourcePath(this.target),
        ...acceptOf(resource, 'PartialObjectMetadata'),
        query: {
          ...selectorQuery(resource),
          watch: '1',
          allowWatchBookmarks: 'true',
          resourceVersion: this.#version ?? '',
          timeoutSeconds: String(timing.timeoutSeconds),
        },
        signal,
      },
      silenceMs,
    );
    const opened = performance.now();
    // A watch that stays open counts as a success, even without events or bookmarks.
    const established = setTimeout(() => this.#succeeded(), MIN_WATCH_MS);
    let isSilent = true;
    try {
      for await (const lines of linesOf(stream)) {
        isSilent = false;
        this.#deliver(lines.filter((line) => line.trim() !== '').map((line) => this.#parseEvent(line)));
        this.#succeeded();
      }
    } catch (error) {
      if (systemErrorCode(error) !== 'UND_ERR_BODY_TIMEOUT') throw error;
      throw new Error(`the connection to the API server was silent for ${Math.round(silenceMs / 1_000)} s`);
    } finally {
      clearTimeout(established);
    }
    if (isSilent && performance.now() - opened < MIN_WATCH_MS)
      throw new Error('the watch ended as soon as it was opened');
    this.#succeeded();
  }

  /** An unreadable line may have been any event, so it forces a relist. */
  #parseEvent(line: string): WatchEvent {
    try {
      return JSON.parse(line) as WatchEvent;
    } catch {
      this.#version = undefined;
      throw new Error('the watch sent a line that is not JSON');
    }
  }

  #deliver(events: readonly WatchEvent[]): void {
    const changes: ObjectChange[] = [];
    try {
      for (const event of events) changes.push(...this.#changesOf(event));
    } finally {
      // Deliver the events before a bad one, because the revision has moved past them.
      if (changes.length > 0) this.options.sink.changed(changes);
    }
  }

  #changesOf({ type, object }: WatchEvent): readonly ObjectChange[] {
    if (type === 'ERROR') throw apiError('watch', object.code ?? 500, JSON.stringify(object));
    const { name, namespace = '', resourceVersion = '' } = object.metadata ?? {};
    if (this.#isRepeated(resourceVersion)) return [];
    this.#version = resourceVersion;
    if (type === 'BOOKMARK' || name === undefined) return [];
    const { alias } = this.target;
    return [{ alias, namespace, name, text: type === 'DELETED' ? undefined : objectText(this.target, object) }];
  }

  /** The revisions in a watch ascend. One that goes back forces a relist. */
  #isRepeated(version: string): boolean {
    if (!isNumber(version) || !isNumber(this.#version ?? '')) return false;
    const next = BigInt(version);
    const held = BigInt(this.#version ?? '');
    if (next < held) {
      this.#version = undefined;
      throw new Error(`the watch went back from revision ${held} to ${next}`);
    }
    return next === held;
  }

  #succeeded(): void {
    if (this.#problem !== undefined && this.#failures >= ERROR_AFTER_FAILURES)
      this.options.log.info({ resource: this.label }, 'resource watch recovered');
    this.#heardAt = performance.now();
    this.#failures = 0;
    this.#problem = undefined;
    this.#backoff.reset();
  }

  async #failed(error: unknown, signal: AbortSignal): Promise<void> {
    // A restarted API server answers every old revision with a 410. The outage is over then, and so is its back-off.
    const isGone = this.#version !== undefined && hasStatus(error, 410);
    if (isGone) {
      this.#version = undefined;
      this.#backoff.reset();
    }
    this.#failures++;
    this.#problem = messageOf(error);
    this.#error = error;
    const retryAfterMs = error instanceof ApiError ? error.retryAfterMs : undefined;
    const advice = this.#advice(error);
    this.#fix = advice.fix;
    const waitMs = isGone ? 0 : Math.max(this.#backoff.next(), retryAfterMs ?? 0);
    const fields = {
      resource: this.label,
      problem: this.#problem,
      retryMs: Math.round(waitMs),
      ...advice,
    };
    if (this.#failures < ERROR_AFTER_FAILURES) this.options.log.debug(fields, 'watch interrupted');
    else this.options.log.error(fields, 'cannot watch resource');
    this.#isBackingOff = true;
    await delay(waitMs, undefined, { signal }).catch(() => undefined);
    this.#isBackingOff = false;
  }

  #advice(error: unknown): { readonly effect: string; readonly fix?: string } {
    const { untilListed = 'nothing is rendered until it is listed' } = this.options;
    const effect = this.#listed ? 'its last known objects are served' : untilListed;
    if (!(error instanceof ApiError)) return { effect };
    const { apiVersion, resource } = this.options.resource;
    if (error.status === 403) return { effect, fix: `give the service account get, list and watch on ${resource}` };
    if (error.status === 404 && !this.target.optional)
      return {
        effect,
        fix: `install the CustomResourceDefinition of ${resource} (${apiVersion}), or set optional: true`,
      };
    return { effect };
  }
}

function isNumber(version: string): boolean {
  return /^\d{1,30}$/.test(version);
}
