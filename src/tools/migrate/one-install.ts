// Joins the chart values of several installations of ingress-nginx. The public one gets the main address, and each other
// one becomes an extra Ingress class.
import { BlockList, isIPv6 } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { entriesOf, valueAt } from '../../config/schema/schema-issues.js';
import { withoutEmpty } from '../../install/manifest.js';
import { overlay } from '../../install/values.js';
import { listAt, stringsAt } from './ingress.js';
import type { Installation } from './installations.js';

export interface OneInstall {
  /** Null if there are `conflicts`. */
  readonly values: object | null;
  /** The class that the Ingresses of each installation move to. */
  readonly classes: readonly {
    readonly controller: string;
    readonly from: readonly (string | null)[];
    readonly to: string;
  }[];
  /** The values in which the installations differ, and that an install has only once. These decide who gets in. */
  readonly conflicts: readonly string[];
  readonly notes: readonly string[];
}

const MAIN_CLASS = 'rendergate';
/** An extra class has its own, or the values of all installations add up. */
const JOINED =
  /^extraContext\.(default(Annotations|Certificate)|publishedAddresses|hostOwnership|sharedClientCas|deferClientCertificateErrors)$/;
const DECIDES_ACCESS =
  /^(config\.|ingressClass\.default$|tcp\.|extraContext\.(bind|externalAuth|proxyProtocol|trustedProxies|realIpProxies)$)/;
/** The old load balancer keeps its name and its addresses while both run, and its tools keep their records. */
const NOT_COPIED =
  /^(kubectl\.kubernetes\.io|meta\.helm\.sh|argocd\.|external-dns\.|cloud\.google\.com\/neg)|(-name|-id|-allocations|-addresses|-ipv[46]|\/ips|IPs|-from-pool)$/;

const PRIVATE_NETWORKS = new BlockList();
PRIVATE_NETWORKS.addSubnet('10.0.0.0', 8);
PRIVATE_NETWORKS.addSubnet('100.64.0.0', 10);
PRIVATE_NETWORKS.addSubnet('172.16.0.0', 12);
PRIVATE_NETWORKS.addSubnet('192.168.0.0', 16);
PRIVATE_NETWORKS.addSubnet('fc00::', 7, 'ipv6');

/**
 * Undefined for fewer than two installations.
 * @param takenNames Those of the IngressClasses that exist.
 */
export function oneInstallOf(
  all: readonly Installation[],
  takenNames: readonly string[],
  grants: object,
): OneInstall | undefined {
  // Of several public ones, the one with the usual class or the default keeps the main address.
  const score = (one: Installation): number =>
    (isInternal(one) ? 2 : 0) + (classesOf(one).some((name) => (name ?? 'nginx') === 'nginx') ? 0 : 1);
  const [main, ...others] = all.filter(({ controller }) => controller).toSorted((a, b) => score(a) - score(b));
  if (main === undefined || others.length === 0) return undefined;
  const taken = new Set([MAIN_CLASS, ...takenNames, ...all.flatMap(classesOf)]);
  const extras = others.map((one) => ({ one, name: newName(one, taken) }));
  const differences = [...new Set(others.flatMap((one) => differencesOf(main.report.values, one.report.values)))];
  const conflicts = differences.filter((path) => DECIDES_ACCESS.test(path));
  const settingsOf = (name: string): unknown[] =>
    all.flatMap(({ report }) => valueAt(report.values, ['extraContext', name]) ?? []);
  const added = withoutEmpty({
    service: serviceOf(main),
    extraIngressClasses: Object.fromEntries(extras.map(({ one, name }) => [name, classValues(one, main)])),
    extraContext: withoutEmpty({
      sharedClientCas: [...new Set(settingsOf('sharedClientCas'))],
      deferClientCertificateErrors: settingsOf('deferClientCertificateErrors')[0],
      hostOwnership: withoutEmpty({ grants }),
    }),
  });
  return {
    values: conflicts.length > 0 ? null : (overlay(main.report.values, added, 'keep') as object),
    classes: [{ one: main, name: MAIN_CLASS }, ...extras].map(({ one, name }) => ({
      controller: titleOf(one),
      from: classesOf(one),
      to: name,
    })),
    conflicts,
    notes: [
      ...differences
        .filter((path) => !conflicts.includes(path))
        .map((path) => `${path} differs, and all classes get that of ${titleOf(main)}`),
      ...[main, ...others].flatMap(serviceNotes),
    ],
  };
}

function titleOf({ report }: Installation): string {
  return report.name ?? '';
}

function classesOf({ report, controller }: Installation): readonly (string | null)[] {
  return report.classes.length > 0 ? report.classes : [controller?.flags?.get('ingress-class') ?? 'nginx'];
}

/** Both classes exist during the move, so `nginx-internal` becomes `internal`, and `internal` becomes `internal-2`. */
function newName(installation: Installation, taken: Set<string | null>): string {
  const old = classesOf(installation).find(Boolean) ?? '';
  const words = old.split(/[^a-z0-9]+/).filter((word) => !['', 'ingress', 'nginx'].includes(word));
  const base = /^[a-z].{0,39}(?<!-)/.exec(words.join('-'))?.[0] ?? 'extra';
  let name = base;
  for (let number = 2; taken.has(name); number++) name = `${base}-${number}`;
  taken.add(name);
  return name;
}

/** By the address of its Service, by what clouds read in that Service, or by its name. */
function isInternal(installation: Installation): boolean {
  const { service } = installation.controller ?? {};
  const annotations = Object.entries(copiedAnnotations(service)).filter(([, value]) => value !== 'false');
  const words = [...annotations.flat(), valueAt(service, ['spec', 'loadBalancerClass']), ...classesOf(installation)];
  const assigned = listAt(service, 'status', 'loadBalancer', 'ingress').map((one) => valueAt(one, ['ip']));
  const addresses = [valueAt(service, ['spec', 'loadBalancerIP']), ...assigned].map(String);
  return (
    addresses.some((address) => PRIVATE_NETWORKS.check(address, isIPv6(address) ? 'ipv6' : 'ipv4')) ||
    valueAt(service, ['spec', 'type']) === 'ClusterIP' ||
    words.some((word) => /internal|private|intranet/i.test(String(word)))
  );
}

function copiedAnnotations(service: unknown): Record<string, string> {
  return Object.fromEntries(
    [...stringsAt(service, 'metadata', 'annotations')].filter(([key]) => !NOT_COPIED.test(key)),
  );
}

/** An internal installation gets no load balancer unless its Service shows how to keep that private. */
function lacksLoadBalancer(installation: Installation): boolean {
  const { service } = installation.controller ?? {};
  const { type = 'LoadBalancer', loadBalancerClass } = Object.fromEntries(stringsAt(service, 'spec'));
  const isUnset = Object.keys(copiedAnnotations(service)).length === 0 && loadBalancerClass === undefined;
  return service === undefined || (isInternal(installation) && type === 'LoadBalancer' && isUnset);
}

function serviceOf(installation: Installation): object {
  if (lacksLoadBalancer(installation)) return { type: 'ClusterIP' };
  const { service } = installation.controller ?? {};
  const { type, loadBalancerClass } = Object.fromEntries(stringsAt(service, 'spec'));
  const loadBalancerSourceRanges = listAt(service, 'spec', 'loadBalancerSourceRanges');
  return withoutEmpty({ type, annotations: copiedAnnotations(service), loadBalancerClass, loadBalancerSourceRanges });
}

function serviceNotes(installation: Installation): string[] {
  if (!lacksLoadBalancer(installation)) return [];
  const cause =
    installation.controller?.service === undefined ? 'was not found' : 'does not show how to keep it internal';
  return [
    `the Service of ${titleOf(installation)} ${cause}, so the new one has the type ClusterIP; set its type and annotations`,
  ];
}

function classValues(installation: Installation, main: Installation): object {
  const defaultsOf = ({ report }: Installation): ReadonlyMap<string, string> =>
    stringsAt(report.values, 'extraContext', 'defaultAnnotations');
  const own = defaultsOf(installation);
  const general = defaultsOf(main);
  const differing = [...new Set([...own.keys(), ...general.keys()])].filter((key) => own.get(key) !== general.get(key));
  return {
    compatibility: 'ingress-nginx',
    ...(!isInternal(installation) && { internal: false }),
    ...withoutEmpty({
      defaultCertificate: valueAt(installation.report.values, ['extraContext', 'defaultCertificate']),
      defaultAnnotations: Object.fromEntries(differing.map((key) => [key, own.get(key) ?? ''])),
      service: serviceOf(installation),
    }),
  };
}

/** As SECTION.NAME. What only the main address has does not count, because the other classes do not get it. */
function differencesOf(main: object, other: object): string[] {
  const entries = (values: object): Map<string, unknown> =>
    new Map(
      entriesOf(values).flatMap(([section, fields]) =>
        entriesOf(fields).map(([name, value]) => [`${section}.${name}`, value]),
      ),
    );
  const ofMain = entries(main);
  const ofOther = entries(other);
  const isMainOnly = (path: string): boolean => /^(tcp|ingressClass)\./.test(path);
  return [...new Set([...ofMain.keys().filter((path) => !isMainOnly(path)), ...ofOther.keys()])].filter(
    (path) =>
      !JOINED.test(path) && (path.startsWith('tcp.') || !isDeepStrictEqual(ofMain.get(path), ofOther.get(path))),
  );
}
