import type { Logger } from 'pino';
import { inNamespace } from '../../config/controller-resources.js';
import type { WatchedResource } from '../../config/render-config.js';
import type { ListedPart, ObjectChange } from '../../render/protocol/objects.js';
import { refKey } from '../../render/protocol/keys.js';
import { limitOf, unlessAborted } from '../../util/limited-signal.js';
import type { ApiClient } from '../client/api-client.js';
import { KubeCluster } from '../watch/kube-cluster.js';
import type { ClassOwnership } from './webhook-classes.js';

/** A controller, and the watches of its Gateways and GatewayClasses. */
export interface GatewayScope {
  readonly controller: string;
  readonly resources: readonly WatchedResource[];
  /** See KubeClusterOptions. */
  readonly applied: readonly WatchedResource[];
}

export interface GatewayOwnership {
  /** The CRDs or the permission to read them are missing, so no Gateway is served. */
  readonly isAbsent: boolean;
  readonly classes: ClassOwnership;
  /** As `namespace/name`. A Gateway whose class does not exist is in neither list. */
  readonly gateways: Pick<ClassOwnership, 'own' | 'foreign'>;
}

interface Entry extends Omit<ObjectChange, 'text'> {
  /** The controller of a GatewayClass, or the class of a Gateway. */
  readonly owner: string;
}

const FIRST_LIST_MS = 5_000;

/** Tracks which controller each Gateway and GatewayClass belongs to, for the webhook's matchConditions. */
export class GatewayOwners {
  readonly #entries = new Map<string, Entry>();
  #scope: GatewayScope | undefined;
  #cluster: KubeCluster | undefined;
  #isSynced = false;

  constructor(
    private readonly client: ApiClient,
    private readonly namespace: string,
    private readonly log: Logger,
    private readonly onChange: () => void,
  ) {}

  /** Undefined without a scope, and until the objects are listed. Then none may bypass the webhook. */
  async ownership(scope: GatewayScope | undefined, signal: AbortSignal): Promise<GatewayOwnership | undefined> {
    if (scope !== this.#scope) await this.#watch(scope, signal);
    if (scope === undefined || !this.#isSynced) return undefined;
    const { controller } = scope;
    const names = (isClass: boolean, test: (owner: string) => boolean): string[] =>
      [...this.#entries.values()]
        .filter(({ namespace, owner }) => (namespace === '') === isClass && test(owner))
        .map(({ namespace, name }) => (isClass ? name : `${namespace}/${name}`))
        .sort();
    const own = names(true, (owner) => owner === controller);
    const foreign = names(true, (owner) => owner !== controller);
    const gatewaysOf = (classes: readonly string[]): string[] => names(false, (owner) => classes.includes(owner));
    return {
      isAbsent: this.#cluster?.absent.length !== 0,
      classes: { controller, own, foreign },
      gateways: { own: gatewaysOf(own), foreign: gatewaysOf(foreign) },
    };
  }

  async close(): Promise<void> {
    await this.#cluster?.close();
    this.#entries.clear();
    this.#isSynced = false;
  }

  async #watch(scope: GatewayScope | undefined, signal: AbortSignal): Promise<void> {
    await this.close();
    this.#scope = scope;
    if (scope === undefined) return;
    this.#cluster = new KubeCluster(this.client, scope.resources, {
      applied: inNamespace(this.namespace, scope.applied),
    });
    // The watches of the stores report the same problems.
    const { synced } = await this.#cluster.watch(this.log.child({}, { level: 'silent' }), {
      listed: (part, changes) => this.#listed(part, changes),
      changed: (changes) => changes.forEach((change) => this.#take(change)),
    });
    const listed = synced.then(() => {
      this.#isSynced = true;
      this.onChange();
    });
    const limit = limitOf(signal, FIRST_LIST_MS);
    await unlessAborted(listed, limit.signal);
    limit.lift();
  }

  #listed(part: ListedPart, changes: readonly ObjectChange[]): void {
    for (const entry of this.#entries.values()) {
      if (entry.alias === part.alias && (part.namespace ?? entry.namespace) === entry.namespace)
        this.#take({ ...entry, text: undefined });
    }
    for (const change of changes) this.#take(change);
    this.onChange();
  }

  #take({ text, ...ref }: ObjectChange): void {
    const { spec } = JSON.parse(text ?? '{}') as { spec?: { controllerName?: string; gatewayClassName?: string } };
    const owner = spec?.controllerName ?? spec?.gatewayClassName;
    const key = refKey(ref);
    if (owner === this.#entries.get(key)?.owner) return;
    if (owner === undefined) this.#entries.delete(key);
    else this.#entries.set(key, { ...ref, owner });
    this.onChange();
  }
}
