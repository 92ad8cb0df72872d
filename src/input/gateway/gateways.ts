import type { RenderConfig } from '../../config/render-config.js';
import { GATEWAY_GROUP, gatewayKindOf } from '../../manifests/gateway-kinds.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { valuesAt } from '../../store/json-path.js';
import { UsageError } from '../../util/usage-error.js';
import type { OfflineCluster } from '../offline-cluster.js';
import type { GatewayOptions } from '../options.js';
import { singleLine } from '../summary.js';
import { assumedListeners } from './assumed-listeners.js';
import { asString, needsNamespaceLabels, type ParentRef, parentsOf, specOf } from './references.js';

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

/**
 * The controllerName of a configuration that serves Gateway API as the shipped one does. Undefined for others, whose
 * templates may choose their routes in any way.
 */
export function gatewayController({ watchedResources, extraContext }: RenderConfig): string | undefined {
  const [classes, gateways] = ['GatewayClass', 'Gateway'].map((kind) =>
    watchedResources.find((one) => gatewayKindOf(one) === kind),
  );
  const applies = gateways !== undefined && classes?.requires?.includes(gateways.alias) === true;
  return applies ? asString(valuesAt(extraContext, ['controller'])[0]) : undefined;
}

/** Decides which Gateways and HTTPRoutes belong to this controller. Without a `gatewayController`, all do. */
export class Gateways {
  readonly #aliases: ReadonlyMap<string, string>;
  readonly #controller: string | undefined;
  readonly #watchedNamespaces: readonly string[] | undefined;
  readonly #assumedClasses: readonly string[];
  readonly #assumedGateways: readonly string[];

  constructor(
    config: RenderConfig,
    private readonly cluster: OfflineCluster,
    { gateway = [], gatewayClass = gateway.length > 0 ? [ASSUMED_CLASS] : [] }: GatewayOptions = {},
  ) {
    const watched = config.watchedResources.filter(
      (one) => gatewayKindOf(one) !== undefined || one.kind === 'Namespace',
    );
    this.#aliases = new Map(watched.reverse().map(({ kind, alias }) => [kind, alias]));
    this.#controller = gatewayController(config);
    this.#watchedNamespaces = watched.find(({ kind }) => kind === 'Gateway')?.namespaces;
    this.#assumedClasses = gatewayClass;
    this.#assumedGateways = gateway;
    if (this.#controller === undefined && gatewayClass.length > 0)
      throw new UsageError(
        '--gateway and --gateway-class need a configuration with the shipped Gateway API support turned on',
      );
  }

  /** The objects that `--gateway-class` and `--gateway` name, with listeners for the routes among `objects`. */
  assumed(objects: readonly ManifestObject[]): readonly ObjectChange[] {
    const routes = objects.filter((object) => gatewayKindOf(object) === 'HTTPRoute');
    const create = (kind: string, namespace: string, name: string, spec: object): ObjectChange => {
      const metadata = { name, ...(namespace !== '' && { namespace }) };
      const text = JSON.stringify({ apiVersion: `${GATEWAY_GROUP}/v1`, kind, metadata, spec });
      return { alias: this.#alias(kind), namespace, name, text };
    };
    const [gatewayClassName] = this.#assumedClasses;
    return [
      ...this.#assumedClasses.map((name) => create('GatewayClass', '', name, { controllerName: this.#controller })),
      ...this.#assumedGateways.map((gateway) => {
        const [namespace = '', name = ''] = gateway.split('/');
        return create('Gateway', namespace, name, { gatewayClassName, listeners: assumedListeners(gateway, routes) });
      }),
    ];
  }

  /** Undefined if the object is served or is of another kind. */
  whyNotServed(object: ManifestObject): NotServed | undefined {
    if (this.#controller === undefined) return undefined;
    switch (gatewayKindOf(object)) {
      case 'GatewayClass':
        return this.#isOurs(object) ? undefined : foreignClass(object.name);
      case 'Gateway':
        return this.#gatewayProblem(object);
      case 'HTTPRoute':
        return this.#routeProblem(object);
      default:
        return undefined;
    }
  }

  #gatewayProblem(gateway: Pick<ObjectChange, 'text'>): NotServed | undefined {
    const name = asString(specOf(gateway)['gatewayClassName']) ?? '';
    const stored = this.#get('GatewayClass', '', name);
    if (stored !== undefined) return this.#isOurs(stored) ? undefined : foreignClass(name);
    if (this.#all('GatewayClass').some((one) => this.#isOurs(one))) return foreignClass(name);
    return missing(`GatewayClass ${name}`, `or pass --gateway-class ${name} if it belongs to rendergate`, true);
  }

  #routeProblem(route: ManifestObject): NotServed | undefined {
    const problems = parentsOf(route).map((parent) => this.#parentProblem(parent, route.namespace || 'default'));
    if (problems.includes(undefined)) return undefined;
    const worst = problems.find((one) => one?.isError) ?? problems.find((one) => one?.message) ?? problems[0];
    return worst ?? { reason: 'spec.parentRefs names no Gateway' };
  }

  #parentProblem(parent: ParentRef, routeNamespace: string): NotServed | undefined {
    const key = `${parent.namespace}/${parent.name}`;
    if (this.#watchedNamespaces?.includes(parent.namespace) === false) {
      const reason = `Gateway ${key} is in a namespace that is not watched`;
      const fix = `add ${parent.namespace} to watchedResources.${this.#alias('Gateway')}.namespaces`;
      return { reason, message: singleLine(`${reason}; ${fix}`), isError: false };
    }
    const gateway = this.#get('Gateway', parent.namespace, parent.name);
    if (gateway === undefined) {
      const hasOwn = this.#all('Gateway').some((one) => this.#gatewayProblem(one) === undefined);
      return missing(`Gateway ${key}`, `or pass --gateway ${key} if it belongs to rendergate`, !hasOwn);
    }
    const problem = this.#gatewayProblem(gateway);
    if (problem !== undefined || !this.#aliases.has('Namespace')) return problem;
    return this.#get('Namespace', '', routeNamespace) === undefined && needsNamespaceLabels(gateway, parent)
      ? missing(`Namespace ${routeNamespace}`, `because Gateway ${key} selects namespaces by label`, true)
      : undefined;
  }

  #isOurs(gatewayClass: Pick<ObjectChange, 'text'>): boolean {
    return specOf(gatewayClass)['controllerName'] === this.#controller;
  }

  #get(kind: string, namespace: string, name: string): ObjectChange | undefined {
    return this.cluster.get({ alias: this.#alias(kind), namespace, name });
  }

  #all(kind: string): readonly ObjectChange[] {
    return this.cluster.objectsOf(this.#alias(kind));
  }

  #alias(kind: string): string {
    return this.#aliases.get(kind) ?? '';
  }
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

function foreignClass(name: string): NotServed {
  return { reason: `GatewayClass "${name}" does not belong to rendergate` };
}

function missing(object: string, advice: string, isError: boolean): NotServed {
  const reason = `${object} is missing`;
  return { reason, message: singleLine(`${reason}; add it to --resources, ${advice}`), isError };
}
