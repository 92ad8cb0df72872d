// The objects of an install that decide which Ingresses and routes it serves: its classes and its Gateway. The plan renders
// them as the upgrade would leave them.
import { IS_DEFAULT } from '../../../cluster/webhook/default-class.js';
import type { RenderConfig } from '../../../config/render-config.js';
import { valueAt } from '../../../config/schema/schema-issues.js';
import { controllersOf } from '../../../config/shipped-contract.js';
import { type Manifest, NAME } from '../../../install/manifest.js';
import { ANNOTATIONS_OF_VALUES } from '../../../install/shared-gateway.js';
import type { Values } from '../../../install/values-schema.js';
import type { OfflineCluster } from '../../../manifests/offline-cluster.js';
import type { ObjectRef } from '../../../render/protocol/objects.js';
import { isRecord } from '../../../util/is-record.js';
import { parseStored, type Stored } from '../stored.js';
import { editsBetween, type ObjectEdit } from './install-edits.js';

/** A configuration, and the objects that it watches. */
interface Watched {
  readonly config: RenderConfig;
  readonly cluster: OfflineCluster;
}

type Fields = Readonly<Record<string, unknown>>;

const KINDS: ReadonlySet<string> = new Set(['IngressClass', 'GatewayClass', 'Gateway']);
/** What the chart sets. An upgrade leaves the other annotations, fields and listeners alone. */
const OWN_ANNOTATIONS = [IS_DEFAULT, 'rendergate.dev/compatibility'];
const OWN_FIELDS = ['controller', 'controllerName', 'gatewayClassName', 'allowedListeners', 'listeners'];
const OWN_LISTENERS = ['http', 'https'];
/** The API server adds these to a listener. */
const DEFAULTS: Fields = { group: '', kind: 'Secret', mode: 'Terminate' };

export function isRoutingObject({ kind }: Pick<Manifest, 'kind'>): boolean {
  return KINDS.has(kind);
}

/** What an upgrade to these objects changes in the cluster. */
export function routingEditsIn(old: Watched, namespace: string, wanted: readonly Manifest[]): readonly ObjectEdit[] {
  const isWanted = (one: Stored): boolean => wanted.some((manifest) => isSameObject(manifest, one));
  const stored = storedRoutingObjects(old).filter((one) => isWanted(one) || isPruned(one, old.config, namespace));
  return editsBetween(
    stored.map(({ value }) => ownPart(value as Manifest)),
    wanted.filter(isRoutingObject).map(ownPart),
  );
}

/** The same for the objects of two sets of values. */
export function routingEditsBetween(before: readonly Manifest[], after: readonly Manifest[]): readonly ObjectEdit[] {
  return editsBetween(before.filter(isRoutingObject).map(ownPart), after.filter(isRoutingObject).map(ownPart));
}

/** Replaces `auto` by what the chart would find in the cluster. Without one, the chart has only its defaults. */
export function withoutAuto(values: Values, fullname: string, old: Watched): Values {
  const { ingressClass, gatewayClass, sharedGateway } = values;
  const classes = storedRoutingObjects(old).filter(({ kind }) => kind === 'IngressClass');
  const own = classes.find(({ name }) => name === (ingressClass.name || fullname));
  const isDefault = own === undefined ? classes.length === 0 : annotationOf(own, IS_DEFAULT) === 'true';
  const hasCrd = (kind: string): boolean => aliasOf(old, kind) !== undefined;
  const or = (value: boolean | 'auto', found: boolean): boolean => (value === 'auto' ? found : value);
  return {
    ...values,
    ingressClass: { ...ingressClass, default: or(ingressClass.default, isDefault) },
    gatewayClass: { ...gatewayClass, create: or(gatewayClass.create, sharedGateway.create || hasCrd('GatewayClass')) },
    sharedGateway: { ...sharedGateway, listenerSets: or(sharedGateway.listenerSets, hasCrd('ListenerSet')) },
  };
}

/** Changes the copy of the cluster. Returns the object, or undefined if the configuration does not watch its kind. */
export function applyEdit(
  watched: Watched,
  before: Manifest | undefined,
  after: Manifest | undefined,
): ObjectRef | undefined {
  const { kind, metadata } = (after ?? before) as Manifest;
  const alias = aliasOf(watched, kind);
  if (alias === undefined) return undefined;
  const ref = { alias, namespace: metadata.namespace ?? '', name: metadata.name };
  const stored = JSON.parse(watched.cluster.get(ref)?.text ?? 'null') as Manifest | null;
  const edited = after && (stored === null ? after : withOwnPart(stored, before, after));
  watched.cluster.apply([{ ...ref, text: edited && JSON.stringify(edited) }]);
  return ref;
}

function aliasOf({ config, cluster }: Watched, kind: string): string | undefined {
  return config.watchedResources.find((one) => one.kind === kind && !cluster.absent.includes(one.alias))?.alias;
}

function storedRoutingObjects(watched: Watched): readonly Stored[] {
  return [...KINDS].flatMap((kind) => parseStored(watched.cluster.objectsOf(aliasOf(watched, kind) ?? '')));
}

function isSameObject({ kind, metadata }: Manifest, stored: Stored): boolean {
  return kind === stored.kind && metadata.name === stored.name && (metadata.namespace ?? '') === stored.namespace;
}

/** Whether the object is the chart's, so that Helm or Argo CD deletes it once the chart leaves it out. kubectl does not. */
function isPruned(stored: Stored, { extraContext }: RenderConfig, namespace: string): boolean {
  const label = (name: string): unknown => valueAt(stored.value, ['metadata', 'labels', `app.kubernetes.io/${name}`]);
  if (label('name') !== NAME || label('managed-by') !== 'Helm') return false;
  if (annotationOf(stored, 'helm.sh/resource-policy') === 'keep') return false;
  if (stored.kind === 'Gateway') return stored.namespace === namespace;
  const { controller, controllerName } = fieldsOf(stored.value['spec']);
  return controllersOf(stored.kind, extraContext).includes(String(controller ?? controllerName));
}

function annotationOf({ value }: Stored, name: string): unknown {
  return valueAt(value, ['metadata', 'annotations', name]);
}

/** The part of an object that the chart sets, in a form that is the same before and after the API server has stored it. */
function ownPart({ apiVersion, kind, metadata: { name, namespace, annotations }, spec }: Manifest): Manifest {
  const own = picked(fieldsOf(spec), (field) => OWN_FIELDS.includes(field));
  const listeners = listenersOf(spec).filter(isOwnListener).map(withoutDefaults);
  const listed = fieldsOf(annotations)[ANNOTATIONS_OF_VALUES];
  const ownKeys = [...OWN_ANNOTATIONS, ...(typeof listed === 'string' ? listed.split(',') : [])];
  return {
    apiVersion,
    kind,
    metadata: {
      name,
      ...(namespace !== undefined && { namespace }),
      annotations: picked(fieldsOf(annotations), (key) => ownKeys.includes(key)),
    },
    spec: kind === 'Gateway' ? { ...own, listeners } : own,
  };
}

function withOwnPart(stored: Manifest, before: Manifest | undefined, after: Manifest): Manifest {
  const replaced = (of: (object: Manifest) => unknown): Fields => ({
    ...picked(fieldsOf(of(stored)), (key) => before === undefined || !(key in fieldsOf(of(before)))),
    ...fieldsOf(of(after)),
  });
  const spec = replaced((object) => object['spec']);
  const listeners = [
    ...listenersOf(after['spec']),
    ...listenersOf(stored['spec']).filter((one) => !isOwnListener(one)),
  ];
  return {
    ...stored,
    metadata: { ...stored.metadata, annotations: replaced(({ metadata }) => metadata['annotations']) },
    spec: stored.kind === 'Gateway' ? { ...spec, listeners } : spec,
  };
}

function listenersOf(spec: unknown): readonly Fields[] {
  const { listeners } = fieldsOf(spec);
  return Array.isArray(listeners) ? listeners.filter(isRecord) : [];
}

function isOwnListener({ name }: Fields): boolean {
  return OWN_LISTENERS.includes(String(name));
}

function withoutDefaults(listener: Fields): Fields {
  const { tls } = listener;
  if (!isRecord(tls)) return listener;
  const plain = (fields: Fields): Fields => picked(fields, (key) => fields[key] !== DEFAULTS[key]);
  const refs = Array.isArray(tls['certificateRefs']) ? tls['certificateRefs'].filter(isRecord) : [];
  return { ...listener, tls: { ...plain(tls), certificateRefs: refs.map(plain) } };
}

function fieldsOf(value: unknown): Fields {
  return isRecord(value) ? value : {};
}

function picked(fields: Fields, keeps: (key: string) => boolean): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([key]) => keeps(key)));
}
