// An entry point can share its ports with two others, one for each scheme. Its handoffs say which requests those get.
import type { Declaration, HandoffRecord } from './declaration.js';
import { patternsOf } from './hosts.js';
import { first, reversed, type TrafficIndex } from './traffic-index.js';

export type Handoff = Declaration<'handoff'>;

/** The handoff of `*` that names this entry point, on either side. Undefined if it shares its ports with none. */
export function sharingOf(index: TrafficIndex, entryPoint: string): Handoff | undefined {
  return first(index, 'sharing', [entryPoint]);
}

/** The entry point itself, and those that have the same ports. */
export function entryPointsWith(index: TrafficIndex, entryPoint: string): readonly string[] {
  const record = sharingOf(index, entryPoint)?.record;
  return record ? [record.entryPoint, record.to.http, record.to.https] : [entryPoint];
}

/** Where the certificates of an entry point are declared. Undefined if it has the plain port of another. */
export function certificateOwnerOf(index: TrafficIndex, entryPoint: string): string | undefined {
  const record = sharingOf(index, entryPoint)?.record;
  if (record === undefined) return entryPoint;
  return entryPoint === record.to.http ? undefined : record.entryPoint;
}

export function handoffAt(
  index: TrafficIndex,
  { entryPoint, host, path = '', table = '' }: Omit<HandoffRecord, 'to'>,
): Handoff | undefined {
  return first(index, 'handoff', [entryPoint, reversed(host), path, table]);
}

/** The handoffs of a host and of the wildcards that include it, on the ports of an entry point. */
export function handoffsAbove(index: TrafficIndex, entryPoint: string, host: string): readonly Handoff[] {
  const main = sharingOf(index, entryPoint)?.record.entryPoint;
  if (main === undefined) return [];
  return [...patternsOf(host)].flatMap((pattern) => handoffAt(index, { entryPoint: main, host: pattern }) ?? []);
}

/**
 * The handoff that takes some requests from their entry point.
 * @param own What the entry point itself has for them.
 * @param table That of the listener which would get them, if their scheme is known.
 */
export function handoffOf(
  index: TrafficIndex,
  { entryPoint, host, path, pathType }: { entryPoint: string; host: string; path: string; pathType: string },
  own: { readonly listener: Declaration<'listener'> | undefined; readonly route: Declaration<'route'> | undefined },
  table: string | undefined,
): Handoff | undefined {
  if (own.route !== undefined && own.route.record.table === undefined) return undefined;
  const at = (one = ''): Handoff | undefined => handoffAt(index, { entryPoint, host, path, table: one });
  const ofPath = pathType === 'exact' ? (at(table) ?? at()) : undefined;
  const isTie = own.route?.record.pathType === 'exact' && own.route.record.host === host;
  if (ofPath && !isTie) return ofPath;
  for (const pattern of patternsOf(host)) {
    if (pattern === '*' ? own.route !== undefined : pattern === own.listener?.record.host) return undefined;
    const handoff = handoffAt(index, { entryPoint, host: pattern });
    if (handoff) return handoff;
  }
  return undefined;
}
