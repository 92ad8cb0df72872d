// A Service that many objects lead to has its Pods written once. src/controller/README.md#shared-backends has the design.
import { identifier, type SafeText, sha256, toJson } from 'rendergate';
import { planningOf, type Rank, type Shared } from '../common/cells.js';
import { type Instance, silenced } from '../common/instance.js';
import type { Backend, Target } from './model.js';

declare module '../common/cells.js' {
  interface PlanningCells {
    /** The objects of a namespace that lead to a Service. */
    [usersOfService: `leading to ${string}`]: true;
  }
  interface Cells {
    'backend-claims': {
      /** By `objectId`: the names of the object's backends, by `serviceKey`. Only for a user of a crowded Service. */
      backends: Record<string, string[]>;
      /** By the name of a backend: that of the section which it can share. */
      section: string;
      /** By the name of such a section: the backend whose object writes it. */
      writer: string;
      /** Has the key `any` while an object can share a section. */
      'in-use': true;
      [backendsOfSection: `sharers of ${string}`]: true;
      [sectionsOfService: `copies of ${string}`]: true;
      [servicesOfNamespace: `crowded in ${string}`]: true;
    };
  }
}

type ServiceName = Pick<Target, 'namespace' | 'service'>;
/** Without a namespace, the Service is in that of the object. */
export type UsedService = { namespace?: string; name: string };
type Reader = Pick<Instance, 'shared'>;

/** A Service is crowded if more objects of one namespace lead to it. A power of two. */
const MAX_USERS = 16;
/** The servers that all copies of a namespace's crowded Services can have together. Each takes about 5 kB in HAProxy. */
const NAMESPACE_SERVERS = 20000;
const MIN_SERVERS = 8;
/** Such rules tell one backend from another, or keep its requests from the route metrics. */
const IS_OWN = /\bbe_(?!name,field\(1,_\))|%b\b|stick-table|maxconn|set-log-level/;

/** The most characters that `sectionSuffix` adds to the name of a backend. */
export const MAX_SUFFIX_LENGTH = 120;

/** Has the name of the backend whose request a shared section takes. */
export const OWN_BACKEND_VARIABLE = 'txn.own_backend';
/** A sample expression for the backend that has the name of the request's object. */
export const OWN_BACKEND = `be_name,concat(@,${OWN_BACKEND_VARIABLE}),word(-1,@)`;

/** What one backend would add to the configuration. */
export interface Claim {
  name: string;
  services: ServiceName[];
  /** Unset if the backend cannot be shared. */
  section?: string | undefined;
}

export function publishUses(instance: Instance, services: UsedService[]): void {
  for (const cell of cellsOf(instance, services)) instance.shared.publish(cell, objectId(instance), true);
}

/** The main Ingress of each route of a canary writes a backend for it, so each route counts as a user. */
export function publishCanaryUses(instance: Instance, routes: UsedService[]): void {
  const counts = new Map<string, number>();
  for (const cell of routes.flatMap((service) => cellsOf(instance, [service]))) {
    const count = counts.get(cell) ?? 0;
    if (count <= MAX_USERS) instance.shared.publish(cell, `${objectId(instance)} ${count}`, true);
    counts.set(cell, count + 1);
  }
}

export function usesCrowdedService(instance: Instance, services: UsedService[]): boolean {
  const { group } = planningOf(instance);
  return cellsOf(instance, services).some((cell) => instance.shared.exceeds(group, cell, MAX_USERS));
}

function cellsOf(instance: Instance, services: UsedService[]): `leading to ${string}`[] {
  const own = instance.renderSubject.namespace;
  const keys = services.map(({ namespace = own, name }) => serviceKey(instance, { namespace, service: name }));
  return [...new Set(keys)].map((key) => `leading to ${key}` as const);
}

/**
 * The name has a digest of all that the section consists of, so objects with different rules cannot get the same one.
 * Other backends of an Ingress have four fields or a ":".
 * @param rules As they are printed, without those of the parents.
 */
export function sectionFor(instance: Instance, backend: Backend, rules: SafeText): string | undefined {
  const { policy, upstream, parents = [] } = backend;
  // The instance looks up no endpoints, so any server belongs to an ExternalName Service or to service-upstream.
  if (!upstream || upstream.servers.length > 0 || upstream.problem !== undefined) return undefined;
  // HAProxy's check can refuse a raw line, and then has to name each object that has it.
  if (policy.blocked || policy.rawLines) return undefined;
  const texts = [String(rules), ...parents.map(({ lines }) => lines)];
  if (texts.some((one) => IS_OWN.test(one))) return undefined;
  const { target, options } = upstream;
  const { namespace } = instance.renderSubject;
  const digest = sha256(toJson([namespace, target, String(options), texts])).slice(0, 24);
  return `${identifier(namespace).slice(0, 63)}_${identifier(target.service).slice(0, 20)}_shared-${digest}`;
}

export function publishClaims(instance: Instance, rank: Rank, claims: Claim[]): void {
  const { shared, renderSubject } = instance;
  const byService = new Map<string, string[]>();
  for (const { name, services, section } of claims) {
    const crowded = services.filter(({ namespace, service }) =>
      usesCrowdedService(instance, [{ namespace, name: service }]),
    );
    for (const key of crowded.map((service) => serviceKey(instance, service))) {
      byService.getOrInsert(key, []).push(name);
      shared.publish(`copies of ${key}`, section ?? name, true);
    }
    if (section === undefined || crowded.length === 0) continue;
    shared.publish('in-use', 'any', true);
    shared.publish('section', name, section);
    shared.publish(`sharers of ${section}`, name, true);
    shared.publish('writer', section, name, { rank, title: null });
  }
  for (const key of byService.keys()) shared.publish(`crowded in ${renderSubject.namespace}`, key, true);
  shared.publish('backends', objectId(instance), Object.fromEntries(byService));
}

/** The section that takes the requests of a backend. Undefined if that is its own. */
export function sharedSectionOf({ shared }: Reader, backend: string): string | undefined {
  const section = shared.select('backend-claims', 'section', backend);
  return section !== undefined && shared.exceeds('backend-claims', `sharers of ${section}`, 1) ? section : undefined;
}

/** What a map has after the name of a backend: "@SECTION", or nothing. */
export function sectionSuffix(reader: Reader, backend: string): string {
  const section = sharedSectionOf(reader, backend);
  return section === undefined ? '' : `@${section}`;
}

/** Whether the section of the backend is written for another one. */
export function isWrittenElsewhere(reader: Reader, backend: string): boolean {
  const section = sharedSectionOf(reader, backend);
  return section !== undefined && !reader.shared.selects('backend-claims', 'writer', section, backend);
}

/** Whether the frontends need the rules for shared sections. */
export function sharesBackends(count: Shared['count']): boolean {
  return count('backend-claims', 'in-use') > 0;
}

/** The instance that prints rules for their claims. It depends on no endpoints, and cannot read the claims of others. */
export function beforeClaims<T extends Instance>(instance: T): T & Instance {
  const { shared } = instance;
  const select: Shared['select'] = (group, cell, key) =>
    group === 'backend-claims' ? undefined : shared.select(group, cell, key);
  return { ...silenced(instance), shared: { ...shared, select }, serverLimit: () => ({ max: 0 }) };
}

/** The instance with the `serverLimit` that follows from its claims. */
export function withServerLimits<T extends Instance>(instance: T): T & Instance {
  const { shared, renderSubject, extraContext } = instance;
  const claimed = shared.select('backend-claims', 'backends', objectId(instance));
  if (!claimed) return instance;
  const serverLimit: Instance['serverLimit'] = (target) => {
    const key = serviceKey(instance, target);
    const backends = Object.hasOwn(claimed, key) ? claimed[key] : undefined;
    if (!backends) return undefined;
    const written = backends.find((name) => !isWrittenElsewhere(instance, name));
    // A migration reports the unusable endpoints of each Ingress.
    if (written === undefined) return extraContext.migrationReport ? undefined : { max: 0 };
    const copies = roundedCount(instance, `copies of ${key}`);
    if (copies === 1) return undefined;
    const services = roundedCount(instance, `crowded in ${renderSubject.namespace}`);
    const max = Math.max(MIN_SERVERS, Math.floor(NAMESPACE_SERVERS / services / copies));
    return { max, seed: sharedSectionOf(instance, written) ?? written };
  };
  return { ...instance, serverLimit };
}

/** Up to a power of two, so that few changes run its readers. */
function roundedCount({ shared }: Reader, cell: `${'copies of' | 'crowded in'} ${string}`): number {
  let count = 1;
  while (shared.exceeds('backend-claims', cell, count)) count *= 2;
  return count;
}

function serviceKey({ renderSubject }: Instance, { namespace, service }: ServiceName): string {
  return `${renderSubject.namespace} ${identifier(namespace, service)}`;
}

function objectId({ renderSubject: { alias, namespace, name } }: Instance): string {
  return `${alias} ${namespace}/${name}`;
}
