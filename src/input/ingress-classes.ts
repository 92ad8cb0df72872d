import { IS_DEFAULT } from '../cluster/webhook/default-class.js';
import { type OwnedResource, ownerName, watchOf } from '../cluster/webhook/owner-references.js';
import type { OfflineCluster } from '../manifests/offline-cluster.js';
import { UsageError } from '../util/usage-error.js';
import type { ManifestObject } from '../manifests/manifest.js';
import type { RenderConfig } from '../config/render-config.js';
import { ownValue } from '../config/schema/schema-issues.js';
import { controllersOf } from '../config/shipped-contract.js';
import type { ObjectChange } from '../render/protocol/objects.js';
import { valuesAt } from '../store/json-path.js';
import { NAME } from '../install/manifest.js';
import { DNS_SUBDOMAIN } from './names.js';
import type { TypeMeta } from './schemas.js';
import { examples, singleLine } from './summary.js';

const NETWORKING = 'networking.k8s.io/v1';
const COMPATIBILITY = 'rendergate.dev/compatibility';

/** Decides which Ingresses belong to this controller. Without `ownership` by class, every Ingress counts as served. */
export class IngressClasses {
  readonly #own:
    | { readonly ingresses: OwnedResource | undefined; readonly classes: OwnedResource; readonly controller: string }
    | undefined;
  readonly #controllers: readonly (string | undefined)[];
  readonly #extraClasses: unknown;

  constructor(
    { watchedResources, extraContext }: RenderConfig,
    private readonly assumedNames: readonly string[] = [],
  ) {
    const { controller } = extraContext;
    this.#controllers = controllersOf('IngressClass', extraContext);
    this.#extraClasses = extraContext['extraIngressClasses'];
    const [ingresses, classes] = ['Ingress', 'IngressClass'].map((kind) =>
      watchOf({ apiVersion: NETWORKING, kind }, watchedResources),
    );
    this.#own =
      classes !== undefined && typeof controller === 'string' ? { ingresses, classes, controller } : undefined;
    if (this.#own === undefined && assumedNames.length > 0)
      throw new UsageError(
        '--ingress-class needs a configuration that watches IngressClasses and sets extraContext.controller',
      );
  }

  /** The classes that `--ingress-class` names. `objects` may contain the classes that they replace. */
  assumed(objects: readonly ManifestObject[] = []): readonly ObjectChange[] {
    if (this.#own === undefined) return [];
    const { classes, controller } = this.#own;
    return this.assumedNames.map((name) => {
      const replaced = objects.filter((one) => isIngressClass(one) && one.name === name);
      const isNginx = name.includes('nginx') || replaced.some(isForNginx);
      // An Ingress without a class must not seem to be internal.
      const isDefault = ownValue(this.#extraClasses, name) === undefined;
      const metadata = {
        name,
        annotations: { [IS_DEFAULT]: String(isDefault), ...(isNginx && { [COMPATIBILITY]: 'ingress-nginx' }) },
      };
      const text = JSON.stringify({ apiVersion: NETWORKING, kind: 'IngressClass', metadata, spec: { controller } });
      return { alias: classes.alias, namespace: '', name, text };
    });
  }

  /** An error message if the objects include Ingresses but no class of this controller. */
  problem(objects: readonly ManifestObject[]): string | undefined {
    if (this.#own?.ingresses === undefined || this.#hasClass(objects)) return undefined;
    const ingresses = objects.filter(isIngress);
    if (ingresses.length === 0) return undefined;
    const names = [...new Set(ingresses.flatMap((ingress) => this.#classOf(ingress) ?? []))];
    return singleLine(
      `the manifests contain Ingresses but no IngressClass with controller ${this.#own.controller}, so none would be served; ` +
        `pass --ingress-class NAME or add the IngressClass to --resources${names.length > 0 ? ` (classes in use: ${examples(names)})` : ''}`,
    );
  }

  /** The names for `--ingress-class` that would serve all the Ingresses. Empty unless there is a `problem`. */
  missing(objects: readonly ManifestObject[]): readonly string[] {
    if (this.problem(objects) === undefined) return [];
    const named = objects.filter(isIngress).flatMap((ingress) => this.#classOf(ingress) ?? []);
    const valid = named.filter((name) => DNS_SUBDOMAIN.pattern.test(name));
    return valid.length === 0 ? [NAME] : [...new Set(valid)];
  }

  /** Whether the options or the objects name a class of this controller. */
  #hasClass(objects: readonly ManifestObject[]): boolean {
    return this.assumedNames.length > 0 || objects.some((one) => isIngressClass(one) && this.#isOurs(one));
  }

  /** Whether the object is a class of this controller that the cluster does not have yet. */
  isNew(object: ManifestObject, cluster: OfflineCluster): boolean {
    return (
      isIngressClass(object) && this.#isOurs(object) && !this.#stored(cluster).some(({ name }) => name === object.name)
    );
  }

  /** Undefined if the object is served or is not an Ingress. */
  whyNotServed(object: TypeMeta & Pick<ObjectChange, 'text'>, cluster: OfflineCluster): string | undefined {
    if (this.#own?.ingresses === undefined || !isIngress(object)) return undefined;
    const ours = this.#stored(cluster);
    const name = this.#classOf(object);
    if (name !== undefined)
      return ours.some((one) => one.name === name) ? undefined : `class "${name}" does not belong to rendergate`;
    const hasDefault =
      this.#own.ingresses.ownership.hasDefaultClass &&
      ours.some((one) => stringAt(one, 'metadata', 'annotations', IS_DEFAULT) === 'true');
    return hasDefault ? undefined : 'no class is set and rendergate has no default class';
  }

  #classOf({ text = '{}' }: Pick<ObjectChange, 'text'>): string | undefined {
    return this.#own?.ingresses && ownerName(this.#own.ingresses, JSON.parse(text));
  }

  #stored(cluster: OfflineCluster): readonly ObjectChange[] {
    return cluster.objectsOf(this.#own?.classes.alias ?? '').filter((one) => this.#isOurs(one));
  }

  #isOurs({ text = '{}' }: Pick<ObjectChange, 'text'>): boolean {
    return this.#own !== undefined && this.#controllers.includes(ownerName(this.#own.classes, JSON.parse(text)));
  }
}

function isForNginx(ingressClass: ManifestObject): boolean {
  const names = [
    stringAt(ingressClass, 'spec', 'controller'),
    stringAt(ingressClass, 'metadata', 'annotations', COMPATIBILITY),
  ];
  return names.some((name) => name?.includes('ingress-nginx'));
}

export function isIngressClass({ apiVersion, kind }: TypeMeta): boolean {
  return apiVersion === NETWORKING && kind === 'IngressClass';
}

export function isIngress({ apiVersion, kind }: TypeMeta): boolean {
  return apiVersion === NETWORKING && kind === 'Ingress';
}

export function classNameOf(ingress: Pick<ObjectChange, 'text'>): string | undefined {
  return (
    stringAt(ingress, 'spec', 'ingressClassName') ??
    stringAt(ingress, 'metadata', 'annotations', 'kubernetes.io/ingress.class')
  );
}

function stringAt({ text = '{}' }: Pick<ObjectChange, 'text'>, ...path: string[]): string | undefined {
  const [value] = valuesAt(JSON.parse(text), path);
  return typeof value === 'string' ? value : undefined;
}
