// Further names of a host: those of server-alias, and the one that from-to-www-redirect redirects.
import type { Settings } from '../../annotations/table.js';
import { winnerOf } from '../../common/cells.js';
import { ownerOf } from '../../common/claims.js';
import { type PlanReader, warn } from '../../common/instance.js';
import type { Alias, IngressInstance, IngressPlan } from '../types.js';

/** @param hosts The hosts that the rules name. */
export function readAliases(
  instance: IngressInstance,
  { serverAlias = [], wwwRedirect }: Settings,
  hosts: string[],
): Alias[] {
  const [site] = hosts;
  const exact = wwwRedirect ? hosts.filter((host) => !host.startsWith('*')) : [];
  if (serverAlias.length > 0 && !site) warn(instance, 'AliasIgnored', 'server-alias needs a rule with a host');
  if (wwwRedirect && exact.length === 0) {
    warn(instance, 'AliasIgnored', 'from-to-www-redirect needs a rule with a host that is not a wildcard');
  }
  const redirects = exact.map((host) => ({
    name: host.startsWith('www.') ? host.slice(4) : `www.${host}`,
    host,
    redirect: true,
  }));
  return [
    ...(site ? serverAlias.map((name) => ({ name, host: site, redirect: false })) : []),
    ...redirects.filter(({ name }) => !serverAlias.includes(name)),
  ];
}

/** The Ingress that has the name instead, if any. A rule takes precedence over an alias of any age. */
export function aliasLostTo(
  { shared }: Pick<PlanReader, 'shared'>,
  { name, host, redirect }: Alias,
): string | undefined {
  const named = shared.select('routing', 'host', name);
  if (named) return ownerOf(named);
  const winner = winnerOf(shared, 'routing', 'alias', name);
  return winner.host === host && winner.redirect === redirect ? undefined : ownerOf(winner.rank);
}

/** The aliases that this Ingress writes. */
export function servedAliases(instance: Pick<PlanReader, 'shared'>, plan: IngressPlan | undefined): Alias[] {
  return (plan?.aliases ?? []).filter(
    (alias) =>
      !aliasLostTo(instance, alias) && instance.shared.select('routing', 'alias', alias.name)?.rank === plan?.rank,
  );
}

/** The redirects of from-to-www-redirect, each with the name of the backend that answers it. */
export function hostRedirects(
  instance: Pick<PlanReader, 'shared'>,
  plan: IngressPlan | undefined,
): { name: string; host: string; backend: string }[] {
  const redirects = servedAliases(instance, plan).filter(({ redirect }) => redirect);
  return redirects.map(({ name, host }) => ({ name, host, backend: redirectBackend(name, plan?.extraClass) }));
}

export function redirectBackend(host: string, extraClass: string | undefined): string {
  return extraClass === undefined ? `redirect:${host}` : `redirect:${host}:${extraClass}`;
}
