// The setting requiredProtection (docs/guides/required-protection.md), as a list in which the first match decides.
import { type RefusedRequests, sortBy } from 'rendergate';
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
  const { hosts: listed = [], except = [] } = requiredProtection;
  const overlaps = overlapTest(hosts);
  const exceptions = except
    .filter((entry) => overlaps(entry.includes('/') ? entry.slice(0, entry.indexOf('/')) : entry))
    .map((entry): RefusedRequests => {
      const [host = '', ...elements] = entry.split('/').filter(Boolean);
      return { host, path: elements.length > 0 ? `/${elements.join('/')}/` : undefined, isExempt: true };
    });
  const all = [...exceptions, ...listed.filter(overlaps).map((host) => ({ host }))];
  return sortBy(all, ({ host }) => -specificityOf(host));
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
