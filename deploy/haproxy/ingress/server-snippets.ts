// In NGINX, a server-snippet applies to a whole host. Here it applies to the host's compatible Ingresses in its own
// namespace, so that it cannot change another tenant's responses.
import { identifier, sha256, toJson } from 'rendergate';
import type { Settings } from '../annotations/read.js';
import type { Snippet } from '../annotations/snippets/directives.js';
import { winnerOf } from '../common/cells.js';
import { isOtherNamespace, ownerOf, type Rank } from '../common/claims.js';
import { objectKey, type PlanReader } from '../common/instance.js';
import { defaultHosts, regexOwner } from './route-patterns.js';
import type { IngressInstance, IngressPlan, IngressRules } from './types.js';

type Reader = Pick<PlanReader, 'renderSubject' | 'shared'>;

export interface ServerSnippetClaim {
  rank: Rank;
  /** Equal snippets have the same digest. */
  digest: string;
}

export function publishServerSnippet(
  instance: IngressInstance,
  { serverSnippet }: Settings,
  rules: IngressRules,
  rank: Rank,
): void {
  if (!serverSnippet) return;
  const { shared, renderSubject } = instance;
  const claim = { rank, digest: digestOf(serverSnippet) };
  shared.publish('server-snippet', objectKey(instance), serverSnippet);
  for (const host of hostsOf(rules))
    shared.publish('server-snippet-host', `${renderSubject.namespace} ${host}`, claim, { rank });
}

export function hostsOf(rules: IngressRules): string[] {
  return rules.hosts.length > 0 ? rules.hosts.map(({ host }) => host) : defaultHosts(rules);
}

export function digestOf(snippet: Snippet): string {
  return sha256(toJson(snippet)).slice(0, 24);
}

/** As in ingress-nginx, the oldest snippet of a host wins. */
export function claimOf({ shared, renderSubject }: Reader, host: string): ServerSnippetClaim | undefined {
  return shared.select('routing', 'server-snippet-host', `${renderSubject.namespace} ${host}`);
}

export function snippetOf({ shared }: Reader, { rank }: ServerSnippetClaim): Snippet {
  return winnerOf(shared, 'routing', 'server-snippet', ownerOf(rank));
}

/** Another namespace's expressions do not count, or it could change which location applies. */
export function usesRegex(instance: Reader, host: string): boolean {
  const owner = regexOwner(instance, host);
  return owner !== undefined && !isOtherNamespace(instance, owner);
}

/**
 * The hosts on which the server-snippet of this Ingress also answers the requests that match no path. Like a default
 * backend, that needs the host's oldest Ingress to be in the namespace.
 */
export function unroutedHosts(instance: Reader, plan: IngressPlan | undefined): string[] {
  if (!plan?.nginx) return [];
  const { shared } = instance;
  return plan.hosts.flatMap(({ host, routes }) => {
    const claim = host === '*' ? undefined : claimOf(instance, host);
    if (claim?.rank !== plan.rank || routes.some(({ exact, path }) => !exact && path === '/')) return [];
    const { reply, locations } = snippetOf(instance, claim);
    const oldest = winnerOf(shared, 'routing', 'host', host);
    if ((!reply && locations.length === 0) || isOtherNamespace(instance, oldest)) return [];
    const hasDefault = winnerOf(shared, 'routing', 'plan', ownerOf(oldest)).fallback !== null;
    // The backend for these requests does not verify clients.
    return hasDefault || shared.select('routing', 'client-auth', host) ? [] : [host];
  });
}

/** Identifiers never contain ":", so no Service port has this name. */
export function unroutedBackend({ renderSubject }: Pick<Reader, 'renderSubject'>): string {
  return `snippet:${identifier(renderSubject.namespace, renderSubject.name)}`;
}

/** Entries of paths.map. */
export function unroutedEntries(instance: Reader, plan: IngressPlan | undefined): { key: string; backend: string }[] {
  return unroutedHosts(instance, plan).map((host) => ({ key: `=${host}`, backend: unroutedBackend(instance) }));
}
