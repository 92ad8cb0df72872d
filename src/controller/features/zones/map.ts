// The entries of zones.map. No key can be taken for a host, although tenants can choose the names of zones.
//   NODE:                            the zone of a node that runs a proxy
//   :NAMESPACE:SERVICE:PORT:ZONE     how many servers are hinted for the zone
//   N::NAMESPACE:SERVICE:PORT:ZONE   the name of each, counted from 0
import { type IfFits, lines, type SafeText, text, unique } from 'rendergate';
import { forEachEndpoint, serverAt } from '../../backend/servers.js';
import { type PortChoice, portChoice } from '../../backend/slice-ports.js';
import { slicesOf } from '../../backend/slices.js';
import { isName, listOf } from '../../common/fields.js';
import { type Instance, objectKey, type Subject } from '../../common/instance.js';
import type { EndpointSlice, Service } from '../../common/kubernetes.js';
import { mapText } from '../../common/metering.js';

/** The value of a label. */
const ZONE = /^[\w.-]{1,63}$/;
/** Of pairs of a port and an endpoint. EndpointSlices are not reviewed, and this bounds the time of their render. */
const MAX_EXAMINED = 40000;

export function portKey({ namespace, name }: Omit<Subject, 'alias'>, port: number): string {
  return `:${namespace}:${name}:${port}:`;
}

export function nodeEntries(slices: readonly EndpointSlice[]): SafeText {
  const zones = new Map<string, string>();
  for (const endpoint of slices.flatMap(({ endpoints }) => listOf(endpoints))) {
    const { nodeName, zone } = endpoint ?? {};
    if (isName(nodeName) && isZone(zone)) zones.set(nodeName, zone);
  }
  return mapText([...zones].sort().map(([node, zone]) => ({ key: `${node}:`, value: zone })));
}

/** The ports that do not fit have no entries, and are balanced over all zones. */
export function serviceEntries(instance: Instance<Service>, ifFits: IfFits): SafeText {
  const { item, renderSubject, shared } = instance;
  const groups = ['routing', 'routes'] as const;
  if (!groups.some((group) => shared.select(group, 'routed-service', objectKey(instance)))) return text``;
  const slices = slicesOf(instance, item);
  const ports = listOf(item.spec?.ports).filter((port) => (port?.protocol ?? 'TCP') === 'TCP');
  const texts: SafeText[] = [];
  const endpoints = slices.reduce((sum, slice) => sum + listOf(slice.endpoints).length, 0);
  const numbers = unique(ports.map((port) => Number(port?.port))).slice(0, Math.floor(MAX_EXAMINED / endpoints));
  for (const number of numbers) {
    const port = portChoice(
      item,
      ports.find((one) => one?.port === number),
    );
    const written = ifFits(() => portEntries(portKey(renderSubject, number), serversByZone(slices, port)));
    if (!written) break;
    if (String(written) !== '') texts.push(written);
  }
  return lines(texts);
}

function portEntries(key: string, zones: Map<string, Set<string>>): SafeText {
  const entries = [...zones.keys()].sort().flatMap((zone) => {
    const names = [...(zones.get(zone) ?? [])].sort();
    const slots = names.map((value, index) => ({ key: `${index}:${key}${zone}`, value }));
    return [{ key: key + zone, value: String(names.length) }, ...slots];
  });
  return mapText(entries);
}

/** As in kube-proxy, only ready endpoints count, and one without a hint turns all hints off. */
export function serversByZone(slices: readonly EndpointSlice[], port: PortChoice): Map<string, Set<string>> {
  const zones = new Map<string, Set<string>>();
  let areAllHinted = true;
  forEachEndpoint(slices, port, (address, { conditions, hints }) => {
    if (conditions?.ready === false) return;
    const names = listOf(hints?.forZones).map((zone) => zone?.name);
    areAllHinted &&= names.length > 0;
    for (const zone of names.filter(isZone)) zones.getOrInsert(zone, new Set()).add(serverAt(address).name);
  });
  return areAllHinted ? zones : new Map<string, Set<string>>();
}

export function isZone(value: unknown): value is string {
  return typeof value === 'string' && ZONE.test(value);
}
