import { type OwnedResource, ownerName, ownersOf, watchOf } from '../../cluster/webhook/owner-references.js';
import type { RenderConfig } from '../../config/render-config.js';
import { GATEWAY_GROUP, gatewayFamily, gatewayKindOf } from '../../manifests/gateway-kinds.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import type { OfflineCluster } from '../../manifests/offline-cluster.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { UsageError } from '../../util/usage-error.js';
import { isIngress, isIngressClass } from '../ingress-classes.js';
import type { GatewayOptions } from '../options.js';
import { singleLine } from '../summary.js';
import { ALL_NAMESPACES, assumedListeners } from './assumed-listeners.js';
import { asString, type NamespacedObject, needsNamespaceLabels, type ParentRef, parentsOf } from './references.js';

export type NotServed = Foreign | MissingParent;

interface Foreign {
  readonly reason: string;
  readonly message?: never;
  readonly isError?: never;
}

interface MissingParent {
  readonly reason: string;
  /** The reason and the fix. */
  readonly message: string;
  /** The object is likely to be ours, so a result without it would be misleading. */
  readonly isError: boolean;
}

/** The class of the Gateways that `--gateway` names, unless `--gateway-class` is set. */
const ASSUMED_CLASS = 'rendergate';

/** The options that assume an object of a kind. */
const FLAGS: Readonly<Record<string, string>> = {
  Gateway: '--gateway',
  GatewayClass: '--gateway-class',
  IngressClass: '--ingress-class',
};

/** The controllerName of a configuration whose Gateways have `ownership`. Other templates may serve any route. */
export function gatewayController({ watchedResources, extraContext }: RenderConfig): string | undefined {
  const hasGateways = gatewayFamily(watchedResources).some((one) => gatewayKindOf(one) === 'Gateway');
  return hasGateways ? asString(extraContext['controller']) : undefined;
}

/** The controller or the class that an object names. */
export function namedOwner(object: NamespacedObject, { watchedResources }: RenderConfig): string | undefined {
  const watched = watchOf(object, watchedResources);
  return watched && ownerName(watched, JSON.parse(object.text));
}

/** Applies `ownership` to Gateways, routes and custom kinds. Ingresses have their own rules, in IngressClasses. */
export class Gateways {
  readonly #controller: string | undefined;
  readonly #assumedClasses: readonly string[];
  readonly #assumedGateways: readonly string[];

  constructor(
    private readonly config: RenderConfig,
    private readonly cluster: OfflineCluster,
    { gateway = [], gatewayClass = gateway.length > 0 ? [ASSUMED_CLASS] : [] }: GatewayOptions = {},
  ) {
    this.#controller = asString(config.extraContext['controller']);
    this.#assumedClasses = gatewayClass;
    this.#assumedGateways = gateway;
    if (gatewayController(config) === undefined && gatewayClass.length > 0)
      throw new UsageError(
        '--gateway and --gateway-class need a configuration with the shipped Gateway API support turned on',
      );
  }

  /** The objects that `--gateway-class` and `--gateway` name, with listeners for the routes among `objects`. */
  assumed(objects: readonly ManifestObject[]): readonly ObjectChange[] {
    const create = (kind: string, namespace: string, name: string, spec: object): ObjectChange => {
      const type = { apiVersion: `${GATEWAY_GROUP}/v1`, kind };
      const text = JSON.stringify({ ...type, metadata: { name, ...(namespace !== '' && { namespace }) }, spec });
      return { alias: watchOf(type, this.config.watchedResources)?.alias ?? '', namespace, name, text };
    };
    const [gatewayClassName] = this.#assumedClasses;
    return [
      ...this.#assumedClasses.map((name) => create('GatewayClass', '', name, { controllerName: this.#controller })),
      ...this.#assumedGateways.map((gateway) => {
        const [namespace = '', name = ''] = gateway.split('/');
        const listeners = assumedListeners(gateway, objects, this.config);
        return create('Gateway', namespace, name, { gatewayClassName, listeners, allowedListeners: ALL_NAMESPACES });
      }),
    ];
  }

  /** Undefined if the object is served, or if its kind has no `ownership`. */
  whyNotServed(object: NamespacedObject): NotServed | undefined {
    const isExempt = this.#controller === undefined || isIngress(object) || isIngressClass(object);
    return isExempt ? undefined : this.#problem(object);
  }

  #problem(object: NamespacedObject): NotServed | undefined {
    const watched = watchOf(object, this.config.watchedResources);
    if (watched === undefined || watched.ownership.by === 'shared') return undefined;
    const { by, paths, hasDefaultClass } = watched.ownership;
    if (by === 'controller')
      return namedOwner(object, this.config) === this.#controller ? undefined : foreignClass(object.kind, object.name);
    const problems = parentsOf(object, this.config).map((parent) => {
      if (by === 'parent') return this.#parentProblem(parent, object);
      return hasDefaultClass && parent.name === '' ? undefined : this.#classProblem(parent);
    });
    if (problems.includes(undefined)) return undefined;
    const worst = problems.find((one) => one?.isError) ?? problems.find((one) => one?.message) ?? problems[0];
    const kinds = ownersOf(watched, this.config.watchedResources).map(({ kind }) => kind);
    return worst ?? { reason: `${paths.join().replace(/^\$\.|\[\*]$/g, '')} names no ${kinds.join(' or ')}` };
  }

  #classProblem(parent: ParentRef): NotServed | undefined {
    const stored = this.#get(parent);
    if (stored !== undefined) return this.#problem(stored);
    return this.#hasOwn(parent.owner) ? foreignClass(parent.owner.kind, parent.name) : missingOwner(parent, true);
  }

  #parentProblem(parent: ParentRef, child: NamespacedObject): NotServed | undefined {
    const { owner, key } = parent;
    const namespace = child.namespace || 'default';
    if (owner.namespaces?.includes(parent.namespace) === false) {
      const reason = `${owner.kind} ${key} is in a namespace that is not watched`;
      const fix = `add ${parent.namespace} to watchedResources.${owner.alias}.namespaces`;
      return { reason, message: singleLine(`${reason}; ${fix}`), isError: false };
    }
    const stored = this.#get(parent);
    if (stored === undefined) {
      // Input without a ListenerSet is common, so it takes the lack of a Gateway to suggest that parents were left out.
      const kinds = gatewayKindOf(owner) === 'ListenerSet' ? ownersOf(owner, this.config.watchedResources) : [owner];
      return missingOwner(parent, !kinds.some((kind) => this.#hasOwn(kind)));
    }
    const problem = this.#problem(stored);
    const alias = this.config.watchedResources.find(({ kind }) => kind === 'Namespace')?.alias;
    if (problem !== undefined || alias === undefined) return problem;
    const isStored = this.cluster.get({ alias, namespace: '', name: namespace }) !== undefined;
    return !isStored && needsNamespaceLabels(stored, child, parent)
      ? missing(`Namespace ${namespace}`, `, because ${owner.kind} ${key} selects namespaces by label`, true)
      : undefined;
  }

  #get({ owner, namespace, name }: ParentRef): NamespacedObject | undefined {
    const stored = this.cluster.get({ alias: owner.alias, namespace, name });
    return stored && typed(stored, owner);
  }

  #hasOwn(owner: OwnedResource): boolean {
    return this.cluster.objectsOf(owner.alias).some((stored) => this.#problem(typed(stored, owner)) === undefined);
  }
}

function typed({ namespace, name, text = '{}' }: ObjectChange, { apiVersion, kind }: OwnedResource): NamespacedObject {
  return { apiVersion, kind, namespace, name, text };
}

/** The reason to skip an object that an option replaces. */
export function whyReplaced(
  object: ManifestObject,
  { gateway = [], gatewayClass = [] }: GatewayOptions,
): string | undefined {
  const kind = gatewayKindOf(object);
  if (kind === 'GatewayClass' && gatewayClass.includes(object.name)) return 'replaced by --gateway-class';
  const isReplaced = kind === 'Gateway' && gateway.includes(`${object.namespace || 'default'}/${object.name}`);
  return isReplaced ? 'replaced by --gateway' : undefined;
}

function foreignClass(kind: string, name: string): NotServed {
  return { reason: `${kind} "${name}" does not belong to rendergate` };
}

function missingOwner({ owner: { kind }, key }: ParentRef, isError: boolean): NotServed {
  const flag = FLAGS[kind];
  return missing(`${kind} ${key}`, flag ? `, or pass ${flag} ${key} if it belongs to rendergate` : '', isError);
}

function missing(object: string, advice: string, isError: boolean): NotServed {
  const reason = `${object} is missing`;
  return { reason, message: singleLine(`${reason}; add it to --resources${advice}`), isError };
}
