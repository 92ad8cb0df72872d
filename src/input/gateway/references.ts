import { type OwnerReference, ownerReferences, ownersOf, watchOf } from '../../cluster/webhook/owner-references.js';
import type { RenderConfig } from '../../config/render-config.js';
import { ownValue } from '../../config/schema/schema-issues.js';
import { gatewayKindOf } from '../../manifests/gateway-kinds.js';
import type { ManifestObject, Mapping } from '../../manifests/manifest.js';
import { isRecord } from '../../util/is-record.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { valuesAt } from '../../store/json-path.js';

// Reads the references between Gateway API objects, which may not have passed validation.

export interface ParentRef extends OwnerReference {
  readonly sectionName: string | undefined;
  readonly port: number | undefined;
}

export type NamespacedObject = Pick<ManifestObject, 'apiVersion' | 'kind' | 'namespace' | 'name' | 'text'>;
type ObjectText = Pick<ObjectChange, 'text'>;

/** Every Namespace has this label, so a selector on it needs no Namespace object. */
const NAME_LABEL = 'kubernetes.io/metadata.name';

/** The kinds that select namespaces or name CA bundles. */
const READERS: readonly unknown[] = ['Gateway', 'ListenerSet', 'BackendTLSPolicy'];

export function specOf({ text = '{}' }: ObjectText): Mapping {
  return mappingsAt(JSON.parse(text), 'spec')[0] ?? {};
}

/** Follows the path through mappings and lists. */
export function mappingsAt(root: unknown, ...path: string[]): readonly Mapping[] {
  return path
    .reduce((values, key) => values.flatMap((value) => valuesAt(value, [key]).flat()), [root])
    .filter(isRecord);
}

export function asString(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

/** The class or the parents that an object names, according to the `ownership` of its kind. */
export function parentsOf(object: NamespacedObject, { watchedResources }: RenderConfig): readonly ParentRef[] {
  const watched = watchOf(object, watchedResources);
  if (watched === undefined) return [];
  const owners = ownersOf(watched, watchedResources);
  return ownerReferences(watched, owners, JSON.parse(object.text), object.namespace || 'default').map((parent) => {
    const port = ownValue(parent.fields, 'port');
    const sectionName = asString(ownValue(parent.fields, 'sectionName'));
    return { ...parent, sectionName, port: typeof port === 'number' ? port : undefined };
  });
}

/** Whether a Gateway or a ListenerSet reads the labels of a namespace to accept an object that refers to it. */
export function needsNamespaceLabels(owner: ObjectText, child: NamespacedObject, parent: ParentRef): boolean {
  const spec = specOf(owner);
  if (gatewayKindOf(child) === 'ListenerSet') return selectsByLabel(mappingsAt(spec, 'allowedListeners'));
  const listeners = mappingsAt(spec, 'listeners').filter(
    ({ name, port }) => (parent.sectionName ?? name) === name && (parent.port ?? port) === port,
  );
  return selectsByLabel(listeners.flatMap((listener) => mappingsAt(listener, 'allowedRoutes')));
}

/** @param rules Values of `allowedRoutes` or `allowedListeners`. */
function selectsByLabel(rules: readonly Mapping[]): boolean {
  return rules
    .flatMap((rule) => mappingsAt(rule, 'namespaces'))
    .filter(({ from }) => from === 'Selector')
    .flatMap(({ selector }) => [
      ...mappingsAt(selector, 'matchLabels').flatMap(Object.keys),
      ...mappingsAt(selector, 'matchExpressions').map(({ key }) => key),
    ])
    .some((key) => key !== NAME_LABEL);
}

/** Returns a test of whether the Gateway API objects among `objects` read a Namespace or a ConfigMap. */
export function referencedBy(objects: readonly ManifestObject[]): (object: ManifestObject) => boolean {
  const readers = objects.filter((object) => READERS.includes(gatewayKindOf(object)));
  const readsNamespaces = readers
    .map(specOf)
    .some((spec) =>
      selectsByLabel([...mappingsAt(spec, 'allowedListeners'), ...mappingsAt(spec, 'listeners', 'allowedRoutes')]),
    );
  const bundles = new Set(readers.flatMap(caBundlesOf));
  return ({ kind, namespace, name }) =>
    kind === 'Namespace' ? readsNamespaces : bundles.has(`${kind} ${namespace || 'default'}/${name}`);
}

function caBundlesOf(object: ManifestObject): readonly string[] {
  const spec = specOf(object);
  const [frontend] = mappingsAt(spec, 'tls', 'frontend');
  return [spec, ...mappingsAt(frontend, 'default'), ...mappingsAt(frontend, 'perPort', 'tls')]
    .flatMap((tls) => mappingsAt(tls, 'validation', 'caCertificateRefs'))
    .map(
      ({ kind, namespace, name }) =>
        `${asString(kind)} ${asString(namespace) ?? (object.namespace || 'default')}/${asString(name)}`,
    );
}
