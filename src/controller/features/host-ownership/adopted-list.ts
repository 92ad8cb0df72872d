// The hosts that namespaces shared before ownership applied to them (docs/guides/host-ownership.md#adopted-hosts).
// The list is a rendered ConfigMap that is read back. It grows only while objects are awaited, which no review has seen.
import { sortBy, unique } from 'rendergate';
import type { ControllerResources, Instance } from '../../common/instance.js';
import type { ConfigMap, Ingress } from '../../common/kubernetes.js';
import { CLASS_ANNOTATION } from '../../values/prefixes.js';
import { adoptsHosts } from './settings.js';

/** src/config/shipped-contract.ts has these names too. */
export const ADOPTED_HOSTS = 'adopted-hosts';
/** The install has this ConfigMap. A rollback to a release without adoption deletes it, so it comes back with another UID. */
const INSTALL_MARKER = 'rendergate-hosts';

export const COVERED_CLASSES = 'hosts.rendergate.dev/classes';
export const COVERED_INSTALL = 'hosts.rendergate.dev/install';

const ALL = 'all';
/** Stands for the class of the Ingresses that name none. */
export const DEFAULT_CLASS = '*';

type Controller = Partial<ControllerResources>;
export type Reader = Pick<Instance, 'item' | 'renderSubject' | 'shared' | 'extraContext'>;

export function storedList({ hostDelegates }: Controller): ConfigMap | undefined {
  return hostDelegates?.get(ADOPTED_HOSTS)[0];
}

export function installId({ hostDelegates }: Controller): string {
  return hostDelegates?.get(INSTALL_MARKER)[0]?.metadata.uid ?? '';
}

/** The key of a ConfigMap cannot have "*". */
function keyOf(host: string): string {
  return host.replace('*', '_');
}

export function entryOf(list: ConfigMap | undefined, host: string): string[] {
  const value = list?.data?.[keyOf(host)];
  return typeof value === 'string' ? (value.match(/\S+/g) ?? []) : [];
}

/** The data of the next list. */
export function mergedEntries(list: ConfigMap | undefined, added: [string, string][]): [key: string, value: string][] {
  const entries = new Map(Object.entries(list?.data ?? {}).map(([key, value]) => [key, String(value)]));
  for (const [host, pairs] of Map.groupBy(added, ([name]) => name)) {
    const namespaces = unique([...entryOf(list, host), ...pairs.map(([, namespace]) => namespace)]);
    entries.set(keyOf(host), sortBy(namespaces).join(' '));
  }
  return sortBy([...entries], ([key]) => key);
}

/** For each class. An Ingress of a class that rendergate has taken over arrives without a review, as at the first start. */
export function publishAwaited({ shared, extraContext }: Reader, controller: Controller, classes: string[]): void {
  if (!adoptsHosts(extraContext)) return;
  const covered = storedList(controller)?.metadata.annotations;
  if (covered?.[COVERED_INSTALL] !== installId(controller)) shared.publish('awaited', ALL, true);
  for (const name of classes) {
    shared.publish('class', `class ${name}`, name);
    if (!String(covered?.[COVERED_CLASSES]).split(' ').includes(name)) shared.publish('awaited', `class ${name}`, true);
  }
}

/** Whether the list is yet to be extended by the hosts of this object. Until then, the object is served. */
export function isAwaited(instance: Reader): boolean {
  return adoptsHosts(instance.extraContext) && (awaitsAll(instance) || hasAwaitedClass(instance));
}

/** Whether its class has come after the others. Their objects keep their hosts, whatever their age. */
export function isLate(instance: Reader): boolean {
  return adoptsHosts(instance.extraContext) && !awaitsAll(instance) && hasAwaitedClass(instance);
}

function awaitsAll({ shared }: Reader): boolean {
  return shared.select('host-adoption', 'awaited', ALL) === true;
}

function hasAwaitedClass({ item, renderSubject, shared }: Reader): boolean {
  if (renderSubject.alias !== 'ingresses') return false;
  const name = (item as Ingress).spec?.ingressClassName ?? item.metadata.annotations?.[CLASS_ANNOTATION];
  return shared.select('host-adoption', 'awaited', `class ${name ?? DEFAULT_CLASS}`) === true;
}
