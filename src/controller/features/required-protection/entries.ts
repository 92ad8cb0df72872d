// The setting requiredProtection (docs/guides/required-protection.md), as a list in which the first match decides.
import { parseOnce, type RefusedRequests, sortBy, unique } from 'rendergate';
import { includesHost } from '../../common/hostnames.js';
import type { ExtraContext } from '../../common/settings.js';

export function requiresProtection({ requiredProtection }: ExtraContext): boolean {
  return Boolean(requiredProtection?.hosts?.length);
}

/** Of two patterns that include one host, the more specific has the higher value. */
export function specificityOf(host: string): number {
  return host.startsWith('*') ? host.split('.').length : 1000;
}

/**
 * The most specific host comes first, and an exception wins a tie.
 * @param hosts Leaves out the entries that overlap none of these.
 */
export function entriesOf({ requiredProtection = {} }: ExtraContext, hosts = ['*']): RefusedRequests[] {
  const { entries, places } = parseOnce(listEntries, requiredProtection);
  if (hosts.some((host) => host.startsWith('*'))) {
    const overlaps = overlapTest(hosts);
    return entries.filter(({ host }) => overlaps(host));
  }
  const patterns = hosts.flatMap((host) => [
    host,
    '*',
    ...[...host.matchAll(/\./g)].map(({ index }) => `*${host.slice(index)}`),
  ]);
  const found = unique(patterns).flatMap((pattern) => (Object.hasOwn(places, pattern) && places[pattern]) || []);
  return sortBy(found).flatMap((place) => entries[place] ?? []);
}

/** `places` has the indexes in `entries` of each host or wildcard. */
function listEntries({ hosts = [], except = [] }: NonNullable<ExtraContext['requiredProtection']>): {
  entries: RefusedRequests[];
  places: Partial<Record<string, number[]>>;
} {
  const exceptions = except.map((entry): RefusedRequests => {
    const [host = '', ...elements] = entry.split('/').filter(Boolean);
    return { host, path: elements.length > 0 ? `/${elements.join('/')}/` : undefined, isExempt: true };
  });
  const entries = sortBy([...exceptions, ...hosts.map((host) => ({ host }))], ({ host }) => -specificityOf(host));
  return { entries, places: Object.groupBy(entries.keys(), (place) => entries[place]?.host ?? '') };
}

/** The entries that decide about these hosts. Empty if none of them refuses anything. */
export function overlapping(entries: RefusedRequests[], hosts: string[]): RefusedRequests[] {
  const overlaps = overlapTest(hosts);
  const found = entries.filter(({ host }) => overlaps(host));
  return found.some(({ isExempt }) => !isExempt) ? found : [];
}

/** Whether a host or a wildcard has a name in common with one of these. */
function overlapTest(hosts: string[]): (host: string) => boolean {
  const own = new Set(hosts);
  const wildcards = [...own].filter((one) => one.startsWith('*'));
  return (host) =>
    own.has(host) ||
    wildcards.some((one) => includesHost(one, host)) ||
    (host.startsWith('*') && hosts.some((one) => includesHost(host, one)));
}

/** A wildcard stands for the names below it that no entry has. @param path Every path of the route starts with it. */
export function isListed(entries: RefusedRequests[], host: string, path: string): boolean {
  const entry = entries.find((one) => includesHost(one.host, host) && path.startsWith(one.path ?? ''));
  return entry !== undefined && !entry.isExempt;
}
