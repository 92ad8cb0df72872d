import type { ObjectRef } from '../../render/protocol/objects.js';
import type { RenderedResource } from '../../render/protocol/outputs.js';
import type { ApiCall } from '../client/api-client.js';
import { hasStatus, ignoreMissing, isApplyConflict, isStaleWrite } from '../client/api-error.js';
import { adoptionPatch, isCopyOfOurs } from './adoption.js';
import {
  FIELD_MANAGER,
  identityOf,
  isOnlyOurs,
  isOurs,
  keyOf,
  keyText,
  LINEAGE_LABEL,
  type LiveObject,
  managersOf,
  type ObjectKey,
  pathOf,
  titleOf,
} from './applied-object.js';
import { type ApplyFailure, explain, explainDeletion } from './apply-failure.js';
import { type OwnedObjects, OwnedSet } from './owned-set.js';
import type { ApplyResult, ResourceApplierOptions } from './types.js';
import { ResourceSources } from './resource-sources.js';
import { isTransient, type RetriedAnswer, retriedCall } from '../client/retried-call.js';
import { inPool } from '../../util/pool.js';

/** API Priority and Fairness would not give one client much more. */
const CONCURRENT_CALLS = 8;
const MAX_CONSECUTIVE_FAILURES = 5;

/** An object to apply or, without `resource`, to prune. */
interface Target {
  readonly key: ObjectKey;
  readonly resource?: RenderedResource;
}

interface Wanted extends Target {
  readonly resource: RenderedResource;
}

type Names = ReadonlyMap<string, string>;

/** Applies and prunes once, for the resources of one render. */
export class ApplyPass {
  readonly #owned: OwnedSet;
  /** The objects that are or may be ours. One is removed only when it is known to be deleted or foreign. */
  #ours = new Map<string, string>();
  /** The owned set as it was before this pass. */
  #recorded: OwnedObjects = new Map();
  readonly #failures: ApplyFailure[] = [];
  /** Owned objects that another client has deleted. They are recreated. */
  readonly #deleted: Wanted[] = [];
  readonly #applied = new Set<RenderedResource>();
  readonly #problems = new Map<RenderedResource | ObjectKey, string>();
  #pruned = 0;
  /** Transient failures since the last successful call. */
  #consecutiveFailures = 0;

  constructor(
    private readonly options: ResourceApplierOptions,
    private readonly resources: readonly RenderedResource[],
    private readonly signal: AbortSignal,
  ) {
    this.#owned = new OwnedSet(options);
  }

  /** The number of objects that are or may be ours. */
  get owned(): number {
    return this.#ours.size;
  }

  async run(quarantined: readonly ObjectRef[]): Promise<ApplyResult> {
    const recorded = await this.#owned.read(this.signal);
    this.#recorded = recorded.objects;
    this.#ours = new Map(this.#recorded);
    const { wanted, names } = this.#wanted(this.resources);
    const sources = new ResourceSources(recorded.sources, quarantined);
    for (const { key, resource } of wanted) sources.set(keyText(key), resource.source);
    const record = { objects: this.#ours, sources: sources.byKey };
    const isSeen = ({ key }: Wanted): boolean => (this.#ours.get(keyText(key)) ?? '') !== '';
    const unseen = wanted.filter((one) => !isSeen(one));
    // An object that cannot be read may be foreign, so it waits for the next pass.
    const claimed = wanted.filter(isSeen);
    await this.#each(unseen, async (one) => {
      if (await this.#claim(one)) claimed.push(one);
    });
    if (this.#isOutage) return this.result();
    // Record the objects before creating them, so that a crash leaves none untracked.
    await this.#owned.write(record, this.signal);
    await this.#each(claimed, (one) => this.#applyOne(one));
    if (this.#deleted.length > 0) {
      await this.#owned.write(record, this.signal);
      await this.#each(this.#deleted, (one) => this.#send(one));
    }
    // One failed object does not block pruning. An outage does, since a pruned object's replacement may be missing.
    if (!this.#isOutage) await this.#prune(names, sources);
    await this.#owned.write(record, this.signal);
    return this.result();
  }

  /** After several consecutive failures, the rest of the pass is skipped. A single one may concern only its object. */
  get #isOutage(): boolean {
    return this.#consecutiveFailures >= MAX_CONSECUTIVE_FAILURES;
  }

  result(...more: readonly ApplyFailure[]): ApplyResult {
    const failures = [...this.#failures, ...more];
    const result = { applied: this.#applied.size, pruned: this.#pruned, failures };
    if (failures.length === 0) return result;
    const missing = this.resources.filter((resource) => !this.#applied.has(resource));
    const { kinds = [] } = this.options;
    // Without the record, objects of any kind may be left unpruned.
    const affected = [...missing, ...this.#problems.keys(), ...(more.length > 0 || this.#isOutage ? kinds : [])];
    const isIsolated = ({ apiVersion, resource }: Pick<ObjectKey, 'apiVersion' | 'resource'>): boolean =>
      kinds.some(
        (kind) => kind.isolateFailures === true && kind.apiVersion === apiVersion && kind.resource === resource,
      );
    if (kinds.length === 0 || !affected.every(isIsolated)) return result;
    const failedSources = missing.flatMap((resource) => {
      const cause = this.#problems.get(resource) ?? 'see the rendergate log for the cause';
      const problem = `${resource.kind} ${resource.name} was not applied: ${cause}`;
      return resource.source === undefined ? [] : [{ ...resource.source, problem }];
    });
    return { ...result, failedSources };
  }

  /**
   * An object that is rendered twice is neither applied nor pruned. `names` maps the identity of every rendered object
   * to its key.
   */
  #wanted(resources: readonly RenderedResource[]): { readonly wanted: Wanted[]; readonly names: Names } {
    const byIdentity = new Map<string, [Wanted, ...Wanted[]]>();
    for (const resource of resources) {
      const key = { ...resource, namespace: resource.namespace ?? this.options.namespace };
      const same = byIdentity.get(identityOf(key));
      if (same === undefined) byIdentity.set(identityOf(key), [{ key, resource }]);
      else same.push({ key, resource });
    }
    const wanted: Wanted[] = [];
    for (const [first, second] of byIdentity.values()) {
      if (second === undefined) wanted.push(first);
      else this.#fail(first, 'duplicate', `it is rendered twice, also by ${second.resource.from}; use different names`);
    }
    return { wanted, names: new Map([...byIdentity].map(([identity, [{ key }]]) => [identity, keyText(key)])) };
  }

  async #each<T extends Target>(list: readonly T[], job: (one: T) => Promise<void>): Promise<void> {
    await inPool(list, CONCURRENT_CALLS, async (one) => {
      if (this.#isOutage) return;
      try {
        await job(one);
      } catch (error) {
        this.signal.throwIfAborted();
        this.#failWithError(one, error);
      }
    });
  }

  /** Adds the object to the owned set if it does not exist or is already ours. Returns false if it is foreign. */
  async #claim(one: Wanted): Promise<boolean> {
    const live = await this.#liveAdopted(one.key);
    const id = keyText(one.key);
    if (live === undefined || isOurs(live, this.options.namespace)) {
      this.#ours.set(id, live?.metadata.uid ?? '');
      return true;
    }
    this.#ours.delete(id);
    this.#failForeign(one, live);
    return false;
  }

  async #applyOne(one: Wanted): Promise<void> {
    const uid = this.#uidOf(one);
    if (this.options.cache?.isCurrent(one.key, one.resource.text, uid) === true)
      return void this.#applied.add(one.resource);
    this.options.cache?.forget(one.key);
    try {
      await this.#send(one);
    } catch (error) {
      // The server checks field conflicts before the uid, so a conflict may come from a replacement too.
      const mayBeReplaced = hasStatus(error, 404) || isStaleWrite(error) || isApplyConflict(error);
      if (uid === '' || !mayBeReplaced) throw error;
      // The object may have been deleted or replaced. The uid precondition has kept the apply from touching a
      // replacement.
      const live = await this.#live(one.key);
      if (live?.metadata.uid === uid) throw error;
      if (await this.#claim(one)) this.#deleted.push(one);
    }
  }

  async #send(one: Wanted): Promise<void> {
    const uid = this.#uidOf(one);
    const answer = await this.#call<LiveObject>({
      method: 'PATCH',
      path: pathOf(one.key),
      query: this.#applyQuery,
      contentType: 'application/apply-patch+yaml',
      body: this.#body(one, uid),
    });
    // Another client created it between our read and our apply, so remove our fields again.
    if (uid === '' && !this.#isCreatedByUs(one, answer)) return this.#releaseFields(one, answer.value);
    const { metadata } = answer.value;
    this.#ours.set(keyText(one.key), metadata.uid);
    if (metadata.deletionTimestamp !== undefined)
      return this.#fail(one, 'unavailable', explainDeletion(metadata.finalizers));
    this.#applied.add(one.resource);
    this.options.cache?.record(one.key, one.resource.text, answer.value);
  }

  /**
   * Whether we created it: by this call, by an attempt whose response was lost, or by a previous leader's late apply.
   * The field manager alone is no proof, because a rendergate in another namespace uses the same one.
   */
  #isCreatedByUs({ key }: Wanted, { status, value, isRepeat }: RetriedAnswer<LiveObject>): boolean {
    return status === 201 || ((isRepeat || this.#recorded.has(keyText(key))) && isOnlyOurs(value));
  }

  /** Empty if the object has yet to be created. */
  #uidOf({ key }: Wanted): string {
    return this.#ours.get(keyText(key)) ?? '';
  }

  async #releaseFields(one: Wanted, { metadata: { uid } }: LiveObject): Promise<void> {
    const { apiVersion, kind } = one.resource;
    const body = { apiVersion, kind, metadata: { name: one.key.name, namespace: one.key.namespace, uid } };
    const call = { method: 'PATCH', path: pathOf(one.key), contentType: 'application/apply-patch+yaml' } as const;
    const { value } = await this.#call<LiveObject>({ ...call, query: this.#applyQuery, body });
    this.#ours.delete(keyText(one.key));
    this.#failForeign(one, value);
  }

  get #applyQuery(): Readonly<Record<string, string>> {
    return { fieldManager: FIELD_MANAGER, ...(this.options.conflicts === 'force' ? { force: 'true' } : {}) };
  }

  #body({ key, resource }: Wanted, uid: string): object {
    const object = JSON.parse(resource.text) as { readonly metadata: { readonly labels?: object } };
    const labels = { ...object.metadata.labels, [LINEAGE_LABEL]: this.options.namespace };
    const { namespace } = key;
    return { ...object, metadata: { ...object.metadata, namespace, labels, ...(uid === '' ? {} : { uid }) } };
  }

  async #prune(names: Names, sources: ResourceSources): Promise<void> {
    this.#forgetOldVersions(names);
    const gone = [...this.#ours.keys()].filter((id) => !names.has(identityOf(keyOf(id))) && !sources.isQuarantined(id));
    const targets = gone.map((id) => ({ id, key: keyOf(id) }));
    await this.#each(targets, async ({ id, key }) => {
      this.options.cache?.forget(key);
      if (await this.#pruneOne(key, id, sources)) this.#ours.delete(id);
    });
  }

  /** Drops the key of an object's old API version, once the object has been seen under the new one. */
  #forgetOldVersions(names: Names): void {
    for (const id of this.#ours.keys()) {
      const now = names.get(identityOf(keyOf(id))) ?? id;
      if (now !== id && (this.#ours.get(now) ?? '') !== '') this.#ours.delete(id);
    }
  }

  /** Returns whether the object is deleted or no longer ours. */
  async #pruneOne(key: ObjectKey, id: string, sources: ResourceSources): Promise<boolean> {
    const live = await this.#liveAdopted(key);
    if (live === undefined) return true;
    if (!isOurs(live, this.options.namespace)) {
      const owner = this.#ours.get(id) === live.metadata.uid ? 'taken over' : 'recreated';
      const effect = 'rendergate stops managing it and does not delete it';
      this.options.log.warn(
        { object: titleOf(key), by: managersOf(live), effect },
        `resource ${owner} by another client`,
      );
      return true;
    }
    return !sources.mayBeQuarantined(id, live) && this.#delete(key, live.metadata.uid);
  }

  async #delete(key: ObjectKey, uid: string): Promise<boolean> {
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid }, propagationPolicy: 'Background' };
    try {
      const { value } = await this.#call<Partial<LiveObject>>({ method: 'DELETE', path: pathOf(key), body });
      // It waits for finalizers, so the next pass checks it again.
      if ((value.metadata?.finalizers?.length ?? 0) > 0) return false;
    } catch (error) {
      if (!hasStatus(error, 404)) throw error;
    }
    this.#pruned++;
    return true;
  }

  async #live(key: ObjectKey): Promise<LiveObject | undefined> {
    return (await this.#call<LiveObject>({ path: pathOf(key) }).catch(ignoreMissing))?.value;
  }

  /** The live object, after taking it back if it is a copy. A restore need not include the owned set. */
  async #liveAdopted(key: ObjectKey): Promise<LiveObject | undefined> {
    const live = await this.#live(key);
    const { namespace, log } = this.options;
    if (live === undefined || !isCopyOfOurs(live, namespace)) return live;
    const { value } = await this.#call<LiveObject>({
      method: 'PATCH',
      path: pathOf(key),
      contentType: 'application/merge-patch+json',
      body: adoptionPatch(live, key),
    });
    log.info({ object: titleOf(key) }, 'replaced resource adopted');
    return value;
  }

  async #call<T>(call: ApiCall): Promise<RetriedAnswer<T>> {
    const answer = await retriedCall<T>(this.options.client, { ...call, signal: this.signal }, this.options.retry);
    this.#consecutiveFailures = 0;
    return answer;
  }

  #failForeign(one: Wanted, live: LiveObject): void {
    const message = `it was created by another client (${managersOf(live)}) and is left alone; rename the rendered object, or delete the existing one`;
    this.#fail(one, 'foreign', message);
  }

  #failWithError(one: Target, error: unknown): void {
    if (isTransient(error)) this.#consecutiveFailures++;
    const { reason, message } = explain(error, one.resource?.sensitive ?? one.key.resource === 'secrets');
    this.#fail(one, reason, message);
  }

  #fail({ key, resource }: Target, reason: ApplyFailure['reason'], message: string): void {
    const from = resource?.from ?? 'an earlier configuration';
    this.#problems.set(resource ?? key, message);
    this.#failures.push({ object: titleOf(key), from, reason, message });
  }
}
