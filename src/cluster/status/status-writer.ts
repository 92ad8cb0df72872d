import type { Logger } from 'pino';
import type { WatchedResource } from '../../config/render-config.js';
import { objectLabel, refKey } from '../../render/protocol/keys.js';
import type { EffectNews } from '../../render/protocol/messages.js';
import type { ListedPart, ObjectChange, ObjectRef } from '../../render/protocol/objects.js';
import type { ApiClient } from '../client/api-client.js';
import { ApiError, hasStatus, isApplyConflict, isStaleWrite } from '../client/api-error.js';
import { Backoff } from '../../util/backoff.js';
import { Notifier } from '../../util/notifier.js';
import { LiveStatuses } from './live-statuses.js';
import { objectPath } from '../client/object-path.js';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import { StatusCache } from './status-cache.js';
import { StatusUpdate, type Written } from './status-update.js';
import { messageOf } from '../../util/system-error.js';

export type StatusResult = 'written' | 'forced' | 'gone' | 'failed';

export interface StatusWriterOptions {
  readonly client: Pick<ApiClient, 'json'>;
  /** Resources whose objects components patch. */
  readonly targets: readonly Pick<WatchedResource, 'alias' | 'apiVersion' | 'kind' | 'resource' | 'statusLists'>[];
  /** Field manager: of this installation alone, since what it owns without wanting it is removed. */
  readonly manager: string;
  readonly log: Logger;
  readonly onResult?: (result: StatusResult) => void;
  /** Fields of this object had to be taken from another manager. */
  readonly onConflict?: (ref: ObjectRef, uid: string, problem: string) => void;
}

interface LastWrite extends Written {
  /** `performance.now()`. */
  readonly at: number;
  /** How often in a row the same status had to be written again soon. */
  readonly restores: number;
}

/** Written at once; API Priority and Fairness does the rest. */
const WIDTH = 4;
/** Tries of one status before it has to wait for `REST_MS`, or for a change. */
const MAX_TRIES = 5;
const REST_MS = 300_000;
/** Whoever writes the same fields again and again is not answered faster. */
const QUARREL_MS = 60_000;
/** A client that keeps removing our entries from a shared list is answered at once this often, then with a backoff. */
const IMMEDIATE_RESTORES = 3;
/** Not after these: the next try would end alike. */
const HOPELESS: ReadonlySet<number> = new Set([400, 405, 415, 422]);

/**
 * Writes what components want to stand in the status of their objects, by server-side apply to the status subresource, and
 * only what does not stand there yet. It follows the objects and the coordinator at all times, and writes while it leads.
 */
export class StatusWriter {
  readonly #cache = new StatusCache((key) => this.#live.get(key)?.generation);
  readonly #live: LiveStatuses;
  readonly #targets: ReadonlyMap<string, StatusWriterOptions['targets'][number]>;
  readonly #dirty = new Set<string>();
  /** Objects that have to wait. `performance.now()`. */
  readonly #waits = new Map<string, { readonly until: number; readonly tries: number; readonly backoff: Backoff }>();
  readonly #written = new Map<string, LastWrite>();
  readonly #notifier = new Notifier();
  readonly #said = new LogDeduplicator();
  #pausedUntil = 0;
  /** The last one. What still hangs of one before it changes nothing in it. */
  #term: AbortSignal | undefined;

  constructor(private readonly options: StatusWriterOptions) {
    this.#targets = new Map(options.targets.map((target) => [target.alias, target]));
    this.#live = new LiveStatuses(new Set(this.#targets.keys()), options.manager);
  }

  // --- What there is, and what is wanted

  listed(part: ListedPart, changes: readonly ObjectChange[]): void {
    this.#look(this.#live.listed(part, changes));
  }

  changed(changes: readonly ObjectChange[]): void {
    this.#look(this.#live.changed(changes));
  }

  /** Known only for the resources whose status is written. */
  uidOf(ref: ObjectRef): string | undefined {
    return this.#live.get(refKey(ref))?.uid;
  }

  /** `awaitsResources`: no success is told before `deployed`. */
  accepted(effects: EffectNews, quarantined: readonly ObjectRef[], awaitsResources = false): void {
    this.#look(this.#cache.accepted(effects, quarantined, awaitsResources));
  }

  refused(suspects: readonly ObjectRef[]): void {
    this.#look(this.#cache.refused(suspects));
  }

  deployed(pending = 0): void {
    const { isSettled } = this.#cache;
    const keys = this.#cache.deployed(pending);
    this.#look(isSettled ? keys : [...this.#live.keys()]);
  }

  notDeployed(): void {
    const { isSettled } = this.#cache;
    const keys = this.#cache.notDeployed();
    this.#look(isSettled ? keys : [...this.#live.keys()]);
  }

  /** Replaces the set of objects whose own rendered resources the API server refused. They get `deployFailed`. */
  notApplied(refs: readonly ObjectRef[]): void {
    this.#look(this.#cache.notApplied(refs));
  }

  /** A follower looks at everything once it leads. */
  #look(keys: readonly string[]): void {
    if (this.#term?.aborted !== false || keys.length === 0) return;
    for (const key of keys) this.#dirty.add(key);
    this.#notifier.notify();
  }

  // --- Writing

  /** Writes until the term ends. Never rejects. */
  async lead(term: AbortSignal): Promise<void> {
    this.#cache.begin();
    this.#term = term;
    this.#dirty.clear();
    this.#waits.clear();
    this.#written.clear();
    while (!term.aborted) {
      const due = this.#takeDue();
      if (due.length > 0) await Promise.all(due.map(([key, update]) => this.#settle(key, update, term)));
      else await this.#notifier.wait(this.#untilNextMs(), term);
    }
  }

  #takeDue(): readonly [string, StatusUpdate][] {
    const now = performance.now();
    const due: [string, StatusUpdate][] = [];
    if (now < this.#pausedUntil) return due;
    for (const key of this.#dirty) {
      if ((this.#waits.get(key)?.until ?? 0) > now) continue;
      this.#dirty.delete(key);
      // Most are as they should be: only those count that need a call.
      const update = this.#missing(key);
      if (update !== undefined && due.push([key, update]) === WIDTH) break;
    }
    return due;
  }

  #untilNextMs(): number {
    const now = performance.now();
    let next = now + REST_MS;
    for (const key of this.#dirty) next = Math.min(next, this.#waits.get(key)?.until ?? now);
    return Math.max(0, this.#pausedUntil - now, next - now);
  }

  /** What has to be applied: undefined where nothing has. */
  #missing(key: string): StatusUpdate | undefined {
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

  async #settle(key: string, update: StatusUpdate, term: AbortSignal): Promise<void> {
    try {
      const { answer, isContested } = await this.#apply(update, term);
      const restores = this.#record(key, update.written(answer));
      this.#said.over('failure');
      if (isContested) this.#wait(key, QUARREL_MS, 0);
      else if (restores >= IMMEDIATE_RESTORES) this.#backOff(key);
      else this.#waits.delete(key);
      this.options.onResult?.(isContested ? 'forced' : 'written');
    } catch (error) {
      // After a stale write the watch brings the newer object, or its deletion.
      if (!term.aborted && !isStaleWrite(error)) this.#failed(key, update.live.ref, error);
    }
  }

  /** Returns the number of restores in a row. */
  #record(key: string, written: Written): number {
    const [last, at] = [this.#written.get(key), performance.now()];
    const restores = last?.wanted === written.wanted && at - last.at < QUARREL_MS ? last.restores + 1 : 0;
    this.#written.set(key, { ...written, at, restores });
    return restores;
  }

  #backOff(key: string): void {
    const backoff = this.#waits.get(key)?.backoff ?? new Backoff();
    this.#wait(key, backoff.next(), 0, backoff);
  }

  /** `isContested`: another client had set fields that should be ours alone. */
  async #apply(update: StatusUpdate, term: AbortSignal): Promise<{ answer: unknown; isContested: boolean }> {
    try {
      return { answer: await this.#patch(update, update.hasOnlySharedLists, term), isContested: false };
    } catch (error) {
      if (!isApplyConflict(error)) throw error;
      const answer = await this.#patch(update, true, term);
      const isContested = !update.expects(error);
      if (isContested) this.options.onConflict?.(update.live.ref, update.live.uid, error.message);
      return { answer, isContested };
    }
  }

  /**
   * Without fields what we own is given up. The resourceVersion keeps the status from an object that has replaced this one:
   * the status subresource of a custom resource ignores the uid. It also keeps a concurrent change of a shared list.
   */
  async #patch({ live, status }: StatusUpdate, isForced: boolean, signal: AbortSignal): Promise<unknown> {
    const { ref, uid, version } = live;
    const target = this.#targets.get(ref.alias);
    if (target === undefined) return undefined;
    const { namespace, name } = ref;
    const metadata = {
      name,
      ...(namespace === '' ? {} : { namespace }),
      ...(uid === '' ? {} : { uid }),
      ...(version === '' ? {} : { resourceVersion: version }),
    };
    const answer = await this.options.client.json({
      method: 'PATCH',
      path: `${objectPath(target, namespace, name)}/status`,
      query: { fieldManager: this.options.manager, ...(isForced ? { force: 'true' } : {}) },
      contentType: 'application/apply-patch+yaml',
      body: { apiVersion: target.apiVersion, kind: target.kind, metadata, status },
      signal,
    });
    this.#live.answered(ref, answer);
    this.options.log.debug({ object: labelOf(ref) }, 'status written');
    return answer;
  }

  #failed(key: string, ref: ObjectRef, error: unknown): void {
    const status = error instanceof ApiError ? error.status : undefined;
    // Deleted meanwhile; the watch will say so.
    if (status === 404) return this.options.onResult?.('gone');
    const { tries = 0, backoff = new Backoff() } = this.#waits.get(key) ?? {};
    const asked = error instanceof ApiError ? (error.retryAfterMs ?? 0) : 0;
    const isLast = tries + 1 >= MAX_TRIES || (status !== undefined && HOPELESS.has(status));
    if (status === 429) this.#pausedUntil = performance.now() + asked;
    this.#wait(key, isLast ? REST_MS : Math.max(asked, backoff.next()), isLast ? 0 : tries + 1, backoff);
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
    if (!isLast && !isForbidden) return this.options.log.debug({ object: labelOf(ref), problem }, 'status not written');
    if (!this.#said.isNews('failure', isForbidden ? 'forbidden' : problem)) return;
    const fix = isForbidden ? { fix: `give the service account patch on ${resource}/status` } : {};
    const effect = `its status is unchanged; retrying in ${REST_MS / 60_000} minutes, or when it changes`;
    this.options.log.error({ object: labelOf(ref), problem, effect, ...fix }, 'status not written');
  }
}

function labelOf({ alias, namespace, name }: ObjectRef): string {
  return objectLabel(alias, namespace, name);
}
