// An extra Ingress class has an address of its own (src/controller/README.md#extra-classes). Its objects run the
// same code as those of the main address, with the settings, the cells and the files of their class.
import { type SafeText, text } from 'rendergate';
import type { Shared } from './cells.js';
import type { Instance } from './instance.js';
import type { ExtraContext } from './settings.js';

type Reader = Pick<Instance, 'shared' | 'extraContext'>;

/** The cells in which objects compete for a host, a path or a certificate, or agree on balancing. Each class has its own. */
const CLASS_CELLS = [
  ...['host', 'route', 'alias', 'regex-host', 'marker', 'server-snippet-host', 'passthrough-host'],
  ...['certificate', 'certificate-offer', 'default-certificate', 'default', 'served', 'line-writer', 'client-auth'],
  ...[
    'affinity',
    'hash-key',
    'kept-from-routes',
    'routed',
    'on-https',
    'offer',
    'https-listener',
    'prefix',
    'needs-table',
  ],
];
const CLASS_CELL_FAMILY = /^(?:ingresses of|size of|canaries of|client-auth-hosts|hosts of|rsa-hosts|names of) /;

export function extraClassNames({ extraIngressClasses = {} }: ExtraContext): string[] {
  return Object.keys(extraIngressClasses).sort();
}

export function controllerOfClass({ controller, extraIngressClasses }: ExtraContext, name: string): string {
  return extraIngressClasses?.[name]?.controller ?? `${controller}/${name}`;
}

/**
 * The settings as the objects of a class see them.
 * @param extraContext The operator's, and not that of another class.
 */
export function classContext(extraContext: ExtraContext, extraClass: string | undefined): ExtraContext {
  if (extraClass === undefined) return extraContext;
  const own = extraContext.extraIngressClasses?.[extraClass] ?? {};
  const { http = [], https = [], offloaded = [] } = own.bind ?? {};
  const defaults = Object.entries({ ...extraContext.defaultAnnotations, ...own.defaultAnnotations });
  return {
    ...extraContext,
    extraClass,
    bind: { ...extraContext.bind, http, https, offloaded },
    publishService: own.publishService ?? '',
    publishedAddresses: own.publishedAddresses ?? [],
    publishNodeAddresses: false,
    // The certificate of the main address may be an internal one.
    defaultCertificate: own.defaultCertificate ?? '',
    defaultAnnotations: Object.fromEntries(defaults.filter(([key]) => own.defaultAnnotations?.[key] !== '')),
    sharedGateway: own.sharedGateway ?? '',
  };
}

/** Those of all addresses, the main one first. */
export function classContexts(extraContext: ExtraContext): ExtraContext[] {
  return [extraContext, ...extraClassNames(extraContext).map((name) => classContext(extraContext, name))];
}

export function isInternal({ extraClass, extraIngressClasses }: ExtraContext): boolean {
  return extraClass !== undefined && extraIngressClasses?.[extraClass]?.internal !== false;
}

export function inClass<T extends Reader>(instance: T, extraClass: string | undefined): T {
  if (extraClass === undefined) return instance;
  const extraContext = classContext(instance.extraContext, extraClass);
  return { ...instance, extraContext, shared: cellsOfClass(instance.shared, extraClass) };
}

export function inEachClass<T extends Reader>(instance: T): T[] {
  return [instance, ...extraClassNames(instance.extraContext).map((name) => inClass(instance, name))];
}

/** @param given It can be that of another class. */
export function cellsOfClass(given: Shared, extraClass: string | undefined): Shared {
  const shared = given.ofMainClass ?? given;
  if (extraClass === undefined) return shared;
  const own = <C extends string>(cell: C): C =>
    CLASS_CELLS.includes(cell) || CLASS_CELL_FAMILY.test(cell) ? (`${extraClass}: ${cell}` as C) : cell;
  return {
    ...shared,
    ofMainClass: shared,
    publish: (cell, key, value, options) => shared.publish(own(cell), key, value, options),
    select: (group, cell, key) => shared.select(group, own(cell), key),
    selectValues: (group, cell) => shared.selectValues(group, own(cell)),
    count: (group, cell) => shared.count(group, own(cell)),
    exceeds: (group, cell, limit) => shared.exceeds(group, own(cell), limit),
    selects: (group, cell, key, value) => shared.selects(group, own(cell), key, value),
  };
}

/** The path of an output that has `repeatFor`. */
export function classFile({ extraClass }: ExtraContext, name: string): string {
  return extraClass === undefined ? name : `extraIngressClasses/${extraClass}/${name}`;
}

/** The name of a section or a socket that each class has. */
export function className({ extraClass }: ExtraContext, name: string): string {
  return extraClass === undefined ? name : `${name}.${extraClass}`;
}

/** The three maps with which a frontend finds the backend of an Ingress. */
export function classMaps(extraContext: ExtraContext): Record<'hosts' | 'paths' | 'regex', SafeText> {
  const of = (name: string): SafeText => text`${classFile(extraContext, name)}`;
  return { hosts: of('hosts.map'), paths: of('paths.map'), regex: of('regex.map') };
}
