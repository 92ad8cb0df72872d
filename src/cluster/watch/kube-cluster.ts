import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { WatchedResource } from '../../config/render-config.js';
import type { ObjectChange, ObjectRef } from '../../render/protocol/objects.js';
import type { ApiClient } from '../client/api-client.js';
import { hasStatus } from '../client/api-error.js';
import { Backoff } from '../../util/backoff.js';
import type { Cluster, ClusterSink } from '../cluster.js';
import { listObjects, targetsOf } from '../client/list-objects.js';
import { objectPath } from '../client/object-path.js';
import { inPool } from '../../util/pool.js';
import { groupDiscovery, hasApplied } from './absence.js';
import { ABSENCE_POLL_MS, Reflector, type ReflectorOptions } from './reflector.js';
import { messageOf } from '../../util/system-error.js';

/** Concurrent reads for on-demand stores. More would delay the API server's other clients. */
const CONCURRENT_READS = 16;

export interface KubeClusterOptions extends Pick<ReflectorOptions, 'silenceMs' | 'absentMs'> {
  /** The resources among which `absentIfForbidden` looks for applied objects. */
  readonly applied?: readonly WatchedResource[];
}

/** Watches the resources of a configuration on an API server. It keeps no objects, and does not close the client. */
export class KubeCluster implements Cluster {
  #reflectors: readonly Reflector[] = [];
  readonly #closing = new AbortController();
  /** By alias: why reads for an on-demand store are failing. */
  readonly #readErrors = new Map<string, string>();

  constructor(
    private readonly client: ApiClient,
    private readonly resources: readonly WatchedResource[],
    private readonly options: KubeClusterOptions = {},
  ) {}

  get problems(): readonly string[] {
    const slow = this.#reflectors.filter(({ problem, isListed }) => problem === undefined && !isListed);
    return [...this.failures, ...slow.map(({ label }) => `${label} not listed yet`)];
  }

  get failures(): readonly string[] {
    const unfollowed = this.#reflectors.flatMap(({ label, problem, isListed }) =>
      problem === undefined ? [] : [`${label} ${isListed ? 'watch failing' : 'not listed yet'}: ${problem}`],
    );
    return [...unfollowed, ...this.#readErrors.values()];
  }

  get refusesWatch(): boolean {
    return this.#reflectors.some(({ isRefused }) => isRefused);
  }

  get absent(): readonly string[] {
    return this.#reflectors.filter(({ isAbsent }) => isAbsent).map(({ target }) => target.alias);
  }

  get forbidden(): readonly string[] {
    return this.#reflectors.filter(({ isForbidden }) => isForbidden).map(({ label }) => label);
  }

  isLive(alias: string): boolean {
    const reflectors = this.#reflectorsOf([alias]);
    return reflectors.length > 0 && reflectors.every(({ isLive }) => isLive);
  }

  reconnect(): void {
    for (const reflector of this.#reflectors) reflector.reconnect();
  }

  async read(refs: readonly ObjectRef[], signal: AbortSignal): Promise<readonly ObjectChange[] | undefined> {
    const found: ObjectChange[] = [];
    const ended = AbortSignal.any([signal, this.#closing.signal]);
    try {
      await inPool(refs, CONCURRENT_READS, async (ref) => void found.push(await this.#read(ref, ended)));
      return found;
    } catch (error) {
      if (ended.aborted) return undefined;
      throw error;
    }
  }

  async #read({ alias, namespace, name }: ObjectRef, signal: AbortSignal): Promise<ObjectChange> {
    const ref = { alias, namespace, name };
    const resource = this.#reflectorsOf([alias])[0]?.target ?? this.resources.find((one) => one.alias === alias);
    if (resource === undefined) return { ...ref, text: undefined };
    const object = await retryUntilAnswered(signal, {
      send: () => this.client.json<object>({ path: objectPath(resource, namespace, name), signal }),
      isAbsence: (error) => hasStatus(error, 404),
      onFailure: (problem) => this.#readErrors.set(alias, `${alias} not read: ${problem}`),
    });
    this.#readErrors.delete(alias);
    return { ...ref, text: object === undefined ? undefined : JSON.stringify(object) };
  }

  /** Relists for a replacement render thread. Resources that are not listed yet arrive with their first list. */
  async objects(): Promise<readonly ObjectChange[]> {
    const listed = this.#reflectors.filter(({ isListed }) => isListed);
    return (await Promise.all(listed.map((reflector) => this.#relist(reflector)))).flat();
  }

  watch(log: Logger, sink: ClusterSink): Promise<{ readonly synced: Promise<void> }> {
    const hasGroup = groupDiscovery(this.client, (this.options.absentMs ?? ABSENCE_POLL_MS) / 5, this.#closing.signal);
    this.#reflectors = this.resources.flatMap((resource) =>
      targetsOf(resource).map(
        (target) =>
          new Reflector({
            resource: target,
            client: this.client,
            sink,
            log,
            hasGroup,
            ...this.options,
            ...this.#presenceRules(resource),
          }),
      ),
    );
    for (const { alias, requires = [] } of this.resources) {
      const required = Promise.all(this.#reflectorsOf(requires).map(({ synced }) => synced));
      void required.then(() => this.#reflectorsOf([alias]).forEach((reflector) => reflector.start()));
    }
    const synced = Promise.all(this.#reflectors.map((reflector) => reflector.synced)).then(() => undefined);
    return Promise.resolve({ synced });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#reflectors.map((reflector) => reflector.close()));
  }

  #reflectorsOf(aliases: readonly string[]): readonly Reflector[] {
    return this.#reflectors.filter(({ target }) => aliases.includes(target.alias));
  }

  #presenceRules({
    alias,
    requires = [],
    absentIfForbidden,
  }: WatchedResource): Pick<ReflectorOptions, 'isRequirementMet' | 'onPresenceChange' | 'mayBeForbidden'> {
    const dependents = this.resources.filter((one) => one.requires?.includes(alias)).map((one) => one.alias);
    const applied = (this.options.applied ?? []).flatMap(targetsOf);
    return {
      isRequirementMet: () => !this.#reflectorsOf(requires).some(({ isAbsent }) => isAbsent),
      onPresenceChange: () => this.#reflectorsOf(dependents).forEach((reflector) => reflector.restart()),
      // Applied objects show that the resource was readable before, and that something depends on it.
      mayBeForbidden: async (signal) =>
        absentIfForbidden !== undefined &&
        (absentIfForbidden.unlessApplied === undefined ||
          !(await hasApplied(this.client, applied, absentIfForbidden.unlessApplied, signal))),
    };
  }

  async #relist(reflector: Reflector): Promise<readonly ObjectChange[]> {
    if (reflector.isAbsent) return [];
    const { signal } = this.#closing;
    const listed = await retryUntilAnswered(signal, {
      send: () => listObjects(this.client, reflector.target, signal),
      isAbsence: () => reflector.isAbsent,
    });
    return listed?.changes ?? [];
  }
}

interface RetriedRead<T> {
  send(): Promise<T>;
  /** Whether the error means that the object or resource does not exist. */
  isAbsence(error: unknown): boolean;
  onFailure?(problem: string): void;
}

/**
 * Retries without limit, because a thread that lacks some objects would render an incomplete configuration. Returns
 * undefined for an absence. Rejects only when the signal aborts.
 */
async function retryUntilAnswered<T>(signal: AbortSignal, read: RetriedRead<T>): Promise<T | undefined> {
  for (const backoff = new Backoff(); ;) {
    try {
      return await read.send();
    } catch (error) {
      if (signal.aborted) throw error;
      if (read.isAbsence(error)) return undefined;
      read.onFailure?.(messageOf(error));
      await delay(backoff.next(), undefined, { signal });
    }
  }
}
