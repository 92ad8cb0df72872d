import type { Logger } from 'pino';
import type { WatchedResource } from '../../config/render-config.js';
import { refKey, refLabel } from '../../render/protocol/keys.js';
import type { EffectNews } from '../../render/protocol/messages.js';
import type { ListedPart, ObjectChange, ObjectRef } from '../../render/protocol/objects.js';
import type { ApiClient } from '../client/api-client.js';
import { ApiError, hasStatus, isApplyConflict, isStaleWrite } from '../client/api-error.js';
import { Backoff } from '../../util/backoff.js';
import { Notifier } from '../../util/notifier.js';
import { type LiveStatus, LiveStatuses } from './live-statuses.js';
import { objectPath } from '../client/object-path.js';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import { StatusCache } from './status-cache.js';
import { StatusUpdate, type Written } from './status-update.js';
import { messageOf } from '../../util/system-error.js';

export type StatusResult = 'written' | 'forced' | 'gone' | 'failed';

export interface StatusWriterOptions {
  readonly client: Pick<ApiClient, 'json'>;
  /** The resources whose status the components patch. */
  readonly targets: readonly Pick<WatchedResource, 'alias' | 'apiVersion' | 'kind' | 'resource' | 'statusLists'>[];
  /**
   * The field manager. It must be unique to this installation, because fields that it owns but does not want are
   * removed.
   */
  readonly manager: string;
  readonly log: Logger;
  readonly onResult?: (result: StatusResult) => void;
  /** Called when fields had to be taken from another manager. */
  readonly onConflict?: (ref: ObjectRef, uid: string, problem: string) => void;
}

interface LastWrite extends Written {
  /** `performance.now()`. */
  readonly at: number;
  /** How many consecutive writes restored the same status, each within `CONFLICT_PAUSE_MS` of the last. */
  readonly restores: number;
}

interface Wait {
  /** `performance.now()`. */
  readonly until: number;
  readonly tries: number;
  readonly backoff: Backoff;
  /** Set in the pause after a conflict. Another revision than this one gets a write that takes no field from anyone. */
  readonly contestedVersion?: string | undefined;
}

const CONCURRENT_WRITES = 4;
/** After this many attempts, a status waits for `LONG_RETRY_MS`. */
const MAX_TRIES = 5;
const LONG_RETRY_MS = 300_000;
/**
 * The pause after taking fields from another manager, so that two controllers do not overwrite each other in a loop.
 */
const CONFLICT_PAUSE_MS = 60_000;
/**
 * If a client keeps removing our entries from a shared list, they are restored at once this often, then with back-off.
 */
const IMMEDIATE_RESTORES = 3;
/** An immediate retry would fail in the same way. */
const PERMANENT_FAILURES: ReadonlySet<number> = new Set([400, 405, 415, 422]);

/**
 * Writes the components' status patches by server-side apply, where they differ from the live status. It tracks objects
 * and renders at all times, but writes only while this replica leads.
 */
export class StatusWriter {
  readonly #cache = new StatusCache((key) => this.#live.get(key)?.generation);
  readonly #live: LiveStatuses;
  readonly #targets: ReadonlyMap<string, StatusWriterOptions['targets'][number]>;
  readonly #dirty = new Set<string>();
  /** The objects whose next write is delayed. */
  readonly #waits = new Map<string, Wait>();
  readonly #written = new Map<string, LastWrite>();
  readonly #notifier = new Notifier();
  readonly #logged = new LogDeduplicator();
  #pausedUntil = 0;
  /** The latest term. */
  #term: AbortSignal | undefined;

  constructor(private readonly options: StatusWriterOptions) {
    this.#targets = new Map(options.targets.map((target) => [target.alias, target]));
    this.#live = new LiveStatuses(new Set(this.#targets.keys()), options.manager);
  }

  listed(part: ListedPart, changes: readonly ObjectChange[]): void {
    this.#markDirty(this.#live.listed(part, changes));
  }

  changed(changes: readonly ObjectChange[]): void {
    this.#markDirty(this.#live.changed(changes));
  }

  /** Known only for the resources whose status is written. */
  uidOf(ref: ObjectRef): string | undefined {
    return this.#live.get(refKey(ref))?.uid;
  }

  /** With `awaitsResources`, no success is reported before `deployed` is called. */
  accepted(effects: EffectNews, quarantined: readonly ObjectRef[], awaitsResources = false): void {
    this.#markDirty(this.#cache.accepted(effects, quarantined, awaitsResources));
  }

  refused(suspects: readonly ObjectRef[]): void {
    this.#markDirty(this.#cache.refused(suspects));
  }

  deployed(pending = 0): void {
    const { isSettled } = this.#cache;
    const keys = this.#cache.deployed(pending);
    this.#markDirty(isSettled ? keys : [...this.#live.keys()]);
  }

  notDeployed(): void {
    const { isSettled } = this.#cache;
    const keys = this.#cache.notDeployed();
    this.#markDirty(isSettled ? keys : [...this.#live.keys()]);
  }

  /** Replaces the set of objects whose own rendered resources the API server refused. They get `deployFailed`. */
  notApplied(refs: readonly ObjectRef[]): void {
    this.#markDirty(this.#cache.notApplied(refs));
  }

  /** A follower skips this, and checks every object when it becomes the leader. */
  #markDirty(keys: readonly string[]): void {
    if (this.#term?.aborted !== false || keys.length === 0) return;
    for (const key of keys) this.#dirty.add(key);
    this.#notifier.notify();
  }

  /** Writes until the term ends. Never rejects. */
  async lead(term: AbortSignal): Promise<void> {
    this.#cache.begin();
    this.#term = term;
    this.#dirty.clear();
    this.#waits.clear();
    this.#written.clear();
    while (!term.aborted) {
      const due = this.#takeDue();
      if (due.length > 0) await Promise.all(due.map(([key, update]) => this.#write(key, update, term)));
      else await this.#notifier.wait(this.#untilNextMs(), term);
    }
  }

  #takeDue(): readonly [string, StatusUpdate][] {
    const now = performance.now();
    const due: [string, StatusUpdate][] = [];
    if (now < this.#pausedUntil) return due;
    for (const key of this.#dirty) {
      const { until = 0, contestedVersion } = this.#waits.get(key) ?? {};
      const isNews = contestedVersion !== undefined && contestedVersion !== this.#live.get(key)?.version;
      if (until > now && !isNews) continue;
      this.#dirty.delete(key);
      // Most statuses are up to date. Only those that need a write count towards the batch.
      const update = this.#neededUpdate(key);
      if (update !== undefined && due.push([key, update]) === CONCURRENT_WRITES) break;
    }
    return due;
  }

  #untilNextMs(): number {
    const now = performance.now();
    let next = now + LONG_RETRY_MS;
    for (const key of this.#dirty) next = Math.min(next, this.#waits.get(key)?.until ?? now);
    return Math.max(0, this.#pausedUntil - now, next - now);
  }

  /** The update to apply, or undefined if the status is up to date. */
  #neededUpdate(key: string): StatusUpdate | undefined {
    const live = this.#live.get(key);
    if (live === undefined) {
      this.#written.delete(key);
      this.#waits.delete(key);
      return undefined;
    }
    const wanted = this.#cache.wanted(key);
    if (wanted === 'leave') return undefined;
    const lists = this.#targets.get(live.ref.alias)?.statusLists;
    const update = new StatusUpdate(live, wanted === 'release' ? undefined : wanted, lists);
    return update.isNeeded(this.#written.get(key)) ? update : undefined;
  }

  async #write(key: string, update: StatusUpdate, term: AbortSignal): Promise<void> {
    const { until = 0, contestedVersion } = this.#waits.get(key) ?? {};
    const isPaused = contestedVersion !== undefined && until > performance.now();
    let { version } = update.live;
    try {
      version = await this.#prune(update, term);
      const { answer, isContested } = await this.#apply(update, version, isPaused, term);
      const restores = this.#record(key, update.written(answer));
      this.#logged.clear('failure');
      if (isContested) this.#pause(key, performance.now() + CONFLICT_PAUSE_MS, version);
      else if (isPaused) this.#pause(key, until, restores < IMMEDIATE_RESTORES ? version : undefined);
      else if (restores >= IMMEDIATE_RESTORES) this.#backOff(key);
      else this.#waits.delete(key);
      this.options.onResult?.(isContested ? 'forced' : 'written');
    } catch (error) {
      if (isPaused && isApplyConflict(error)) {
        // The other controller may add the pruned entries again at once.
        this.#pause(key, until, version === update.live.version ? version : undefined);
        this.#dirty.add(key);
        return;
      }
      // After a stale write the watch brings the newer object, or its deletion.
      if (!term.aborted && !isStaleWrite(error)) this.#failed(key, update.live.ref, error);
    }
  }

  /** Returns the number of restores in a row. */
  #record(key: string, written: Written): number {
    const last = this.#written.get(key);
    const at = performance.now();
    const restores = last?.wanted === written.wanted && at - last.at < CONFLICT_PAUSE_MS ? last.restores + 1 : 0;
    this.#written.set(key, { ...written, at, restores });
    return restores;
  }

  #pause(key: string, until: number, contestedVersion: string | undefined): void {
    this.#waits.set(key, { until, tries: 0, backoff: new Backoff(), contestedVersion });
  }

  #backOff(key: string): void {
    const backoff = this.#waits.get(key)?.backoff ?? new Backoff();
    this.#wait(key, backoff.next(), 0, backoff);
  }

  /** `isContested`: another client had set fields that should be ours alone. */
  async #apply(
    update: StatusUpdate,
    version: string,
    isPaused: boolean,
    term: AbortSignal,
  ): Promise<{ answer: unknown; isContested: boolean }> {
    try {
      return { answer: await this.#patch(update, version, update.hasOnlySharedLists, term), isContested: false };
    } catch (error) {
      if (isPaused || !isApplyConflict(error)) throw error;
      const answer = await this.#patch(update, version, true, term);
      const isContested = !update.expects(error);
      if (isContested) this.options.onConflict?.(update.live.ref, update.live.uid, error.message);
      return { answer, isContested };
    }
  }

  /** Returns the resourceVersion for the apply. */
  async #prune({ live, pruned }: StatusUpdate, signal: AbortSignal): Promise<string> {
    if (pruned === undefined) return live.version;
    const answer = await this.options.client.json({
      method: 'PATCH',
      path: this.#pathOf(live),
      contentType: 'application/merge-patch+json',
      body: { metadata: { resourceVersion: live.version }, status: pruned },
      signal,
    });
    return (answer as { metadata: { resourceVersion: string } }).metadata.resourceVersion;
  }

  #targetOf({ ref, apiVersion }: LiveStatus): StatusWriterOptions['targets'][number] {
    const target = this.#targets.get(ref.alias);
    if (target === undefined) throw new Error(`the status of ${ref.alias} is not written`);
    return { ...target, apiVersion: apiVersion ?? target.apiVersion };
  }

  #pathOf(live: LiveStatus): string {
    return `${objectPath(this.#targetOf(live), live.ref.namespace, live.ref.name)}/status`;
  }

  /**
   * Applying no status releases our fields. The resourceVersion protects an object that has replaced this one, since
   * the status subresource of a custom resource ignores the uid. It also protects concurrent changes to a shared list.
   */
  async #patch(
    { live, status }: StatusUpdate,
    version: string,
    isForced: boolean,
    signal: AbortSignal,
  ): Promise<unknown> {
    const { ref, uid } = live;
    const { namespace, name } = ref;
    const { apiVersion, kind } = this.#targetOf(live);
    const metadata = {
      name,
      ...(namespace === '' ? {} : { namespace }),
      ...(uid === '' ? {} : { uid }),
      ...(version === '' ? {} : { resourceVersion: version }),
    };
    const answer = await this.options.client.json({
      method: 'PATCH',
      path: this.#pathOf(live),
      query: { fieldManager: this.options.manager, ...(isForced ? { force: 'true' } : {}) },
      contentType: 'application/apply-patch+yaml',
      body: { apiVersion, kind, metadata, status },
      signal,
    });
    this.#live.answered(ref, answer);
    this.options.log.debug({ object: refLabel(ref) }, 'status written');
    return answer;
  }

  #failed(key: string, ref: ObjectRef, error: unknown): void {
    const status = error instanceof ApiError ? error.status : undefined;
    // The object was deleted. The watch will report that.
    if (status === 404) return this.options.onResult?.('gone');
    const { tries = 0, backoff = new Backoff() } = this.#waits.get(key) ?? {};
    const retryAfterMs = error instanceof ApiError ? (error.retryAfterMs ?? 0) : 0;
    const isLast = tries + 1 >= MAX_TRIES || (status !== undefined && PERMANENT_FAILURES.has(status));
    if (status === 429) this.#pausedUntil = performance.now() + retryAfterMs;
    this.#wait(key, isLast ? LONG_RETRY_MS : Math.max(retryAfterMs, backoff.next()), isLast ? 0 : tries + 1, backoff);
    this.#dirty.add(key);
    this.options.onResult?.('failed');
    this.#report(ref, error, isLast);
  }

  #wait(key: string, ms: number, tries: number, backoff = new Backoff()): void {
    this.#waits.set(key, { until: performance.now() + ms, tries, backoff });
  }

  #report(ref: ObjectRef, error: unknown, isLast: boolean): void {
    const problem = messageOf(error);
    const resource = this.#targets.get(ref.alias)?.resource ?? ref.alias;
    const isForbidden = hasStatus(error, 403);
    if (!isLast && !isForbidden)
      return this.options.log.debug({ object: refLabel(ref), problem }, 'status not written');
    if (!this.#logged.isNew('failure', isForbidden ? 'forbidden' : problem)) return;
    const fix = isForbidden ? { fix: `give the service account patch on ${resource}/status` } : {};
    const effect = `its status is unchanged; retrying in ${LONG_RETRY_MS / 60_000} minutes, or when it changes`;
    this.options.log.error({ object: refLabel(ref), problem, effect, ...fix }, 'status not written');
  }
}
