import { apiClient, type KubeOptions, readsCluster } from '../app/startup/kube-options.js';
import type { ApiClient } from '../cluster/client/api-client.js';
import { hasStatus } from '../cluster/client/api-error.js';
import { isAbsence, type ListTarget, targetsOf } from '../cluster/client/list-objects.js';
import { objectPath } from '../cluster/client/object-path.js';
import { servedVersion } from '../cluster/watch/absence.js';
import { inNamespace } from '../config/resources/controller-resources.js';
import type { RenderConfig, WatchedResource } from '../config/render-config.js';
import { Gateways } from '../input/gateway/gateways.js';
import { IngressClasses } from '../input/ingress-classes.js';
import type { InputOptions } from '../input/options.js';
import { loadServedResources, type Resources } from '../input/resources.js';
import { warn } from '../input/summary.js';
import { OfflineCluster } from '../manifests/offline-cluster.js';
import { objectLabel, refKey } from '../render/protocol/keys.js';
import type { ObjectChange, ObjectRef } from '../render/protocol/objects.js';
import { ownNamespace } from '../util/own-namespace.js';
import { inPool } from '../util/pool.js';
import { messageOf } from '../util/system-error.js';
import { UsageError } from '../util/usage-error.js';
import { standIn } from './diff/assumed-objects.js';
import { directReader, type ObjectReader } from './live/object-reader.js';
import { type PartlyReadable, standInsFor } from './unreadable-objects.js';

const CONCURRENT_READS = 16;
const UNREAD_MANIFESTS = 'some manifests could not be loaded; the warnings name them';

export interface WorkResult<T> {
  readonly result: T;
  /** False if some objects could not be read. */
  readonly isComplete: boolean;
  /** Undefined if the objects came from a cluster. */
  readonly resources?: Resources;
}

/**
 * Runs `work` on a copy of the cluster if an option names one, and otherwise on the manifests that `load` reads. Then
 * reports what could not be read.
 */
export async function withObjects<T>(
  options: InputOptions & KubeOptions,
  config: RenderConfig,
  work: (cluster: OfflineCluster, client?: ApiClient, gaps?: ReadonlySet<string>) => Promise<T>,
  load: () => Resources = () => loadServedResources(options, config),
): Promise<WorkResult<T>> {
  if (!readsCluster(options)) {
    const resources = load();
    const isComplete = (): boolean => !resources.summary.has('unreadable', 'omitted', 'link');
    const result = await work(resources.cluster, undefined, isComplete() ? undefined : new Set([UNREAD_MANIFESTS]));
    resources.summary.print();
    return { result, resources, isComplete: isComplete() };
  }
  const client = await apiClient(options);
  try {
    const errors = new Set<string>();
    const cluster = await copyCluster(client, config, options, { namespace: ownNamespace(undefined), gaps: errors });
    const result = await work(cluster, client, errors);
    for (const error of errors) warn(error);
    return { result, isComplete: errors.size === 0 };
  } finally {
    await client.close();
  }
}

interface CopyScope {
  /** The namespace of the install. */
  readonly namespace: string;
  /** If set, a forbidden list is a gap instead of an error, and is repeated for this namespace. */
  readonly userNamespace?: string;
  /** Receives what could not be read. With `userNamespace`, templates see stand-ins for those objects. */
  readonly gaps: Set<string>;
  /** Default: each read is a request. */
  readonly reader?: ObjectReader;
}

/** Throws UsageError. */
export async function copyCluster(
  client: ApiClient,
  config: RenderConfig,
  options: Pick<InputOptions, 'ingressClass' | 'gateway' | 'gatewayClass'>,
  scope: CopyScope,
): Promise<PartlyReadable & { readonly lacksRecords: boolean }> {
  const cluster = new ClusterCopy(client, inNamespace(scope.namespace, config.watchedResources), scope);
  await cluster.load();
  if (cluster.hasUnreadable) cluster.assume(await standInsFor(cluster, config, options.ingressClass !== undefined));
  const classes = new IngressClasses(config, options.ingressClass);
  cluster.apply([...classes.assumed(), ...new Gateways(config, cluster, options).assumed([])]);
  return cluster;
}

/** A local copy of a cluster's objects. It sends only GET requests, and `apply` changes only the copy. */
class ClusterCopy extends OfflineCluster implements PartlyReadable {
  override readonly absent: string[] = [];
  lacksRecords = false;
  /** The resources that the user may not list everywhere. */
  readonly #forbidden = new Set<string>();
  /** The kinds of those, and whether the user may list them in `userNamespace`. */
  readonly #unreadable = new Map<string, boolean>();
  /** The texts of the stand-ins, by `refKey`. */
  readonly #assumed = new Map<string, string | undefined>();
  readonly #reader: ObjectReader;

  constructor(
    private readonly client: ApiClient,
    private readonly resources: readonly WatchedResource[],
    private readonly scope: CopyScope,
  ) {
    super();
    this.#reader = scope.reader ?? directReader(client);
  }

  get hasUnreadable(): boolean {
    return this.#unreadable.size > 0;
  }

  isUnreadable(kind: string, namespace: string): boolean {
    const mayListOwn = this.#unreadable.get(kind);
    return mayListOwn !== undefined && !(mayListOwn && namespace === this.scope.userNamespace);
  }

  assume(objects: readonly ObjectChange[]): void {
    for (const object of objects) this.#assumed.set(refKey(object), object.text);
    this.apply(objects);
  }

  async load(): Promise<void> {
    const independent = this.resources.filter(({ requires = [] }) => requires.length === 0);
    for (const target of new Set([...independent, ...this.resources])) {
      const isNeeded = !target.requires?.some((alias) => this.absent.includes(alias));
      const lists = isNeeded
        ? await Promise.all(targetsOf(target).map((part) => this.#list({ ...target, ...part })))
        : [];
      if (!lists.includes(true)) this.absent.push(target.alias);
    }
    const assumed = 'those that other objects name are assumed to exist and to belong to rendergate';
    if (this.#forbidden.size > 0)
      this.scope.gaps.add(`no permission to list all ${[...this.#forbidden].join(', ')}; ${assumed}`);
  }

  /** Returns false if the resource is absent, or if it is forbidden and the configuration works without it. */
  async #list(target: WatchedResource & ListTarget): Promise<boolean> {
    try {
      this.apply((await this.#reader.list(target)).changes);
      return true;
    } catch (error) {
      const { userNamespace } = this.scope;
      const isDispensable = (target.absentIfForbidden ?? target.requires?.[0] ?? userNamespace) !== undefined;
      const isForbidden = isDispensable && hasStatus(error, 403);
      // The templates make these anew from the other objects.
      if (isForbidden && target.renderedIn !== undefined) return (this.lacksRecords = true);
      if (!isForbidden && !isAbsence(target, error))
        throw new UsageError(`cannot list ${target.resource} at ${this.client.server}: ${messageOf(error)}`);
      // Authorization comes first, so a cluster without the resource answers 403 too.
      const discovery = servedVersion(this.client, target, new AbortController().signal);
      const apiVersion = await discovery.catch(() => target.apiVersion);
      if (apiVersion === undefined) return false;
      if (apiVersion !== target.apiVersion) return this.#list({ ...target, apiVersion, otherVersions: [] });
      if (isForbidden && userNamespace !== undefined) return this.#listOwn(target, userNamespace);
      if (isForbidden) warn(`no permission to list ${target.resource}; continuing without them`);
      return false;
    }
  }

  async #listOwn(target: ListTarget, namespace: string): Promise<true> {
    this.#forbidden.add(target.resource);
    if (target.namespace !== undefined) return true;
    const listed = await this.#reader.list({ ...target, namespace }).catch(() => undefined);
    this.#unreadable.set(target.kind, listed !== undefined);
    this.apply(listed?.changes ?? []);
    return true;
  }

  override async read(refs: readonly ObjectRef[]): Promise<readonly ObjectChange[]> {
    const objects: ObjectChange[] = [];
    await inPool([...refs.entries()], CONCURRENT_READS, async ([at, ref]) => {
      objects[at] = { ...ref, text: this.#assumed.get(refKey(ref)) ?? (await this.#get(ref)) };
    });
    return objects;
  }

  async #get({ alias, namespace, name }: ObjectRef): Promise<string | undefined> {
    const target = this.resources.find((one) => one.alias === alias);
    try {
      return target && JSON.stringify(await this.#reader.get(objectPath(target, namespace, name)));
    } catch (error) {
      if (hasStatus(error, 404)) return undefined;
      this.scope.gaps.add(`cannot read ${objectLabel(alias, namespace, name)}: ${messageOf(error)}`);
      if (target === undefined || this.scope.userNamespace === undefined) return undefined;
      const { apiVersion, kind } = target;
      return JSON.stringify({ apiVersion, kind, metadata: { namespace, name }, ...(await standIn([{ kind }])) });
    }
  }
}
