import type { Logger } from 'pino';
import type { AppliedKind } from '../../config/render-config.js';
import type { ObjectRef } from '../../render/protocol/objects.js';
import type { RenderedResource } from '../../render/protocol/outputs.js';
import type { ApiCall, ApiClient } from '../client/api-client.js';
import { hasStatus, ignoreMissing, isApplyConflict, isStaleWrite } from '../client/api-error.js';
import {
  adoptionPatch,
  FIELD_MANAGER,
  identityOf,
  isOnlyOurs,
  isOurs,
  isReplacedCopy,
  keyOf,
  keyText,
  LINEAGE_LABEL,
  type LiveObject,
  managersOf,
  type ObjectKey,
  pathOf,
  titleOf,
} from './applied-object.js';
import { type ApplyFailure, explain, explainDeletion, explainLineage } from './apply-failure.js';
import { type OwnedObjects, OwnedSet } from './owned-set.js';
import { ResourceSources } from './resource-sources.js';
import { isPassing, type RetriedAnswer, retriedCall, type RetryTimes } from '../client/retried-call.js';
import { inPool } from '../../util/pool.js';

/** An object for which a resource was rendered but not applied. */
export interface FailedSource extends ObjectRef {
  readonly problem: string;
}

export interface ApplyResult {
  readonly applied: number;
  readonly pruned: number;
  readonly failures: readonly ApplyFailure[];
  /** Set if there are failures and all of them are isolated: the only objects whose status they affect. */
  readonly failedSources?: readonly FailedSource[];
}

export interface ResourceApplierOptions {
  readonly client: Pick<ApiClient, 'answer'>;
  /** Our own: documents without a namespace go there, and the record of what is ours stands there. */
  readonly namespace: string;
  readonly conflicts: 'report' | 'force';
  readonly log: Pick<Logger, 'info' | 'warn'>;
  readonly retry?: RetryTimes;
  readonly kinds?: readonly AppliedKind[];
  /** The aliases of the watched resources that are absent now. */
  readonly absent?: () => readonly string[];
}

/** Calls under way at once: the API server's fair queuing gives one client not much more. */
const AT_ONCE = 8;
const BROKEN_AFTER = 5;

interface Wanted {
  readonly key: ObjectKey;
  readonly resource: RenderedResource;
}

type Names = ReadonlyMap<string, string>;

/**
 * Brings rendered resources into the cluster by server-side apply, all of them each time (decision 0024: what is unchanged
 * here may have drifted there), and prunes what it has made before and is wanted no more. What another has made is never
 * changed or deleted: objects are ours when we have created them, which the owned set and a label of our field manager say.
 */
export class ResourceApplier {
  /** The term in which the last pass found nothing to apply and left nothing to prune. */
  #idleTerm: AbortSignal | undefined;

  constructor(private readonly options: ResourceApplierOptions) {}

  /** Every kind requires a resource that is absent. */
  get isUnused(): boolean {
    const absent = this.options.absent?.() ?? [];
    return this.options.kinds?.every(({ requires = [] }) => requires.some((alias) => absent.includes(alias))) === true;
  }

  isIdle(resources: readonly RenderedResource[], term: AbortSignal): boolean {
    const isConditional = this.options.kinds?.every(({ requires }) => requires !== undefined) === true;
    return isConditional && resources.length === 0 && this.#idleTerm === term;
  }

  /**
   * Rejects only when the signal aborts; what was begun then stays as it is, and the owned set covers it. The resources of
   * `quarantined` objects are not pruned.
   */
  async apply(
    resources: readonly RenderedResource[],
    signal: AbortSignal,
    quarantined: readonly ObjectRef[] = [],
  ): Promise<ApplyResult> {
    const pass = new ApplyPass(this.options, resources, signal);
    this.#idleTerm = undefined;
    try {
      const result = await pass.run(quarantined);
      if (resources.length === 0 && pass.ownsNothing) this.#idleTerm = signal;
      return result;
    } catch (error) {
      signal.throwIfAborted();
      // An install that has no use for the record needs no permission to read it.
      if (resources.length === 0 && this.isUnused && hasStatus(error, 403)) {
        this.#idleTerm = signal;
        return pass.result();
      }
      const message = explainLineage(error);
      return pass.result({ object: 'all', from: 'rendergate', reason: 'lineage', message });
    }
  }
}

/** One occurrence on its way into the cluster. */
class ApplyPass {
  readonly #owned: OwnedSet;
  /** What is ours or may be: only what is known to be gone, or another's, leaves it. */
  #ours = new Map<string, string>();
  /** What an earlier pass, or another leader, has or may have made. */
  #recorded: OwnedObjects = new Map();
  readonly #failures: ApplyFailure[] = [];
  /** Deleted by others since the record was written; they are to be made anew. */
  readonly #vanished: Wanted[] = [];
  readonly #applied = new Set<RenderedResource>();
  readonly #problems = new Map<RenderedResource | ObjectKey, string>();
  #pruned = 0;
  /** Calls without an answer since the last that had one. */
  #trouble = 0;

  constructor(
    private readonly options: ResourceApplierOptions,
    private readonly resources: readonly RenderedResource[],
    private readonly signal: AbortSignal,
  ) {
    this.#owned = new OwnedSet(options);
  }

  get ownsNothing(): boolean {
    return this.#ours.size === 0;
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
    // Whose an object is that could not be looked at, nobody knows: it waits for the next pass.
    const free = wanted.filter(isSeen);
    await this.#each(unseen, async (one) => {
      if (await this.#claim(one)) free.push(one);
    });
    if (this.#isBroken) return this.result();
    // Before anything is made: from here on a crash loses nothing.
    await this.#owned.write(record, this.signal);
    await this.#each(free, (one) => this.#applyOne(one));
    if (this.#vanished.length > 0) {
      await this.#owned.write(record, this.signal);
      await this.#each(this.#vanished, (one) => this.#send(one));
    }
    // What blocks one object must not keep all others; what blocks the API server may have kept a successor from coming.
    if (!this.#isBroken) await this.#prune(names, sources);
    await this.#owned.write(record, this.signal);
    return this.result();
  }

  /** The API server is in trouble: the rest of the pass would only wait for it. One object alone may be in trouble too. */
  get #isBroken(): boolean {
    return this.#trouble >= BROKEN_AFTER;
  }

  result(...more: readonly ApplyFailure[]): ApplyResult {
    const failures = [...this.#failures, ...more];
    const result = { applied: this.#applied.size, pruned: this.#pruned, failures };
    if (failures.length === 0) return result;
    const missing = this.resources.filter((resource) => !this.#applied.has(resource));
    const { kinds = [] } = this.options;
    // Without the record, objects of any kind may be left unpruned.
    const affected = [...missing, ...this.#problems.keys(), ...(more.length > 0 || this.#isBroken ? kinds : [])];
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
   * Of two for one object neither is applied: which one it is to be is not ours to guess. It is not pruned either. `names`
   * has the key of each object that is rendered, by its identity.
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

  async #each<T extends Wanted>(list: readonly T[], job: (one: T) => Promise<void>): Promise<void> {
    await inPool(list, AT_ONCE, async (one) => {
      if (this.#isBroken) return;
      try {
        await job(one);
      } catch (error) {
        this.signal.throwIfAborted();
        this.#failBy(one, error);
      }
    });
  }

  // --- Apply

  /** Whether the object may be made by us, or is ours although we have not seen it yet; then it is in the owned set. */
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
    try {
      await this.#send(one);
    } catch (error) {
      // The server checks field conflicts before the uid, so a conflict may come from a replacement too.
      const isAway = hasStatus(error, 404) || isStaleWrite(error) || isApplyConflict(error);
      if (uid === '' || !isAway) throw error;
      // Deleted meanwhile, or deleted and made anew: the uid keeps the API server from taking another object for it.
      const live = await this.#live(one.key);
      if (live?.metadata.uid === uid) throw error;
      if (await this.#claim(one)) this.#vanished.push(one);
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
    // Somebody was faster between our look and our apply: it is theirs, and our fields go out of it again.
    if (uid === '' && !this.#isMadeByUs(one, answer)) return this.#giveBack(one, answer.value);
    const { metadata } = answer.value;
    this.#ours.set(keyText(one.key), metadata.uid);
    if (metadata.deletionTimestamp === undefined) this.#applied.add(one.resource);
    else this.#fail(one, 'unavailable', explainDeletion(metadata.finalizers));
  }

  /**
   * By this answer, by a try whose answer was lost, or by a leader before us whose apply came late. The field manager alone
   * does not tell: a rendergate of another namespace has the same one.
   */
  #isMadeByUs({ key }: Wanted, { status, value, isRepeat }: RetriedAnswer<LiveObject>): boolean {
    return status === 201 || ((isRepeat || this.#recorded.has(keyText(key))) && isOnlyOurs(value));
  }

  /** Empty: it is to be made. */
  #uidOf({ key }: Wanted): string {
    return this.#ours.get(keyText(key)) ?? '';
  }

  async #giveBack(one: Wanted, { metadata: { uid } }: LiveObject): Promise<void> {
    const { apiVersion, kind } = one.resource;
    const body = { apiVersion, kind, metadata: { name: one.key.name, namespace: one.key.namespace, uid } };
    const call = { method: 'PATCH', path: pathOf(one.key), contentType: 'application/apply-patch+yaml' } as const;
    const { value } = await this.#call<LiveObject>({ ...call, query: this.#applyQuery, body });
    this.#ours.delete(keyText(one.key));
    this.#failForeign(one, value);
    throw new GivenBack();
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

  // --- Prune

  async #prune(names: Names, sources: ResourceSources): Promise<void> {
    this.#forgetOldVersions(names);
    const gone = [...this.#ours.keys()].filter((id) => !names.has(identityOf(keyOf(id))) && !sources.isQuarantined(id));
    await inPool(gone, AT_ONCE, async (id) => {
      if (this.#isBroken) return;
      const key = keyOf(id);
      try {
        if (await this.#pruneOne(key, id, sources)) this.#ours.delete(id);
      } catch (error) {
        this.signal.throwIfAborted();
        this.#failBy({ key, resource: undefined }, error);
      }
    });
  }

  /** Rendered in another version now, it is the same object. Until it was seen there, the old version is the way to it. */
  #forgetOldVersions(names: Names): void {
    for (const id of this.#ours.keys()) {
      const now = names.get(identityOf(keyOf(id))) ?? id;
      if (now !== id && (this.#ours.get(now) ?? '') !== '') this.#ours.delete(id);
    }
  }

  /** Whether it is gone, or no longer ours. */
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
      // Its finalizers have to run: it is looked for again the next time.
      if ((value.metadata?.finalizers?.length ?? 0) > 0) return false;
    } catch (error) {
      if (!hasStatus(error, 404)) throw error;
    }
    this.#pruned++;
    return true;
  }

  // --- Calls and failures

  async #live(key: ObjectKey): Promise<LiveObject | undefined> {
    return (await this.#call<LiveObject>({ path: pathOf(key) }).catch(ignoreMissing))?.value;
  }

  /** The live object, after taking it back if it is a replaced copy of one in the owned set. */
  async #liveAdopted(key: ObjectKey): Promise<LiveObject | undefined> {
    const live = await this.#live(key);
    const { namespace, log } = this.options;
    if (live === undefined || isOurs(live, namespace)) return live;
    if (!this.#recorded.has(keyText(key)) || !isReplacedCopy(live, namespace)) return live;
    const { value } = await this.#call<LiveObject>({
      method: 'PATCH',
      path: pathOf(key),
      contentType: 'application/merge-patch+json',
      body: adoptionPatch(live, key.apiVersion),
    });
    log.info({ object: titleOf(key) }, 'replaced resource adopted');
    return value;
  }

  async #call<T>(call: ApiCall): Promise<RetriedAnswer<T>> {
    const answer = await retriedCall<T>(this.options.client, { ...call, signal: this.signal }, this.options.retry);
    this.#trouble = 0;
    return answer;
  }

  #failForeign(one: Wanted, live: LiveObject): void {
    const message = `it was created by another client (${managersOf(live)}) and is left alone; rename the rendered object, or delete the existing one`;
    this.#fail(one, 'foreign', message);
  }

  #failBy(one: { readonly key: ObjectKey; readonly resource: RenderedResource | undefined }, error: unknown): void {
    if (error instanceof GivenBack) return;
    if (isPassing(error)) this.#trouble++;
    const { reason, message } = explain(error, one.resource?.sensitive ?? one.key.resource === 'secrets');
    this.#fail(one, reason, message);
  }

  #fail(
    { key, resource }: { readonly key: ObjectKey; readonly resource: RenderedResource | undefined },
    reason: ApplyFailure['reason'],
    message: string,
  ): void {
    const from = resource?.from ?? 'an earlier configuration';
    this.#problems.set(resource ?? key, message);
    this.#failures.push({ object: titleOf(key), from, reason, message });
  }
}

/** Told already. */
class GivenBack extends Error {}
