// The first of three stages: each served object publishes the hosts that it asks for.
import { sortBy, unique } from 'rendergate';
import type { Rank } from '../../common/cells.js';
import { parseRank, rankOf } from '../../common/claims.js';
import type { Instance, Subject } from '../../common/instance.js';
import type { ConfigMap } from '../../common/kubernetes.js';
import { entryOf, isLate } from './adopted-list.js';
import { adoptsHosts, EVERYONE } from './settings.js';

/** By alias. `field` is where the kind names its hosts. */
const KINDS: Record<string, { kind: string; field: string }> = {
  ingresses: { kind: 'Ingress', field: 'spec.rules' },
  listenersets: { kind: 'ListenerSet', field: 'spec.listeners' },
  httproutes: { kind: 'HTTPRoute', field: 'spec.hostnames' },
  grpcroutes: { kind: 'GRPCRoute', field: 'spec.hostnames' },
  tlsroutes: { kind: 'TLSRoute', field: 'spec.hostnames' },
};

/** "CREATED NAMESPACE NAME ALIAS" */
export function claimRank(instance: Pick<Instance, 'item' | 'renderSubject'>): Rank {
  return rankOf(instance, instance.renderSubject.alias);
}

/** The object that has this rank. */
export function claimantOf(rank: Rank): Subject & { title: string; field: string } {
  const { namespace, name, kind: alias } = parseRank(rank);
  const { kind, field } = KINDS[alias] ?? { kind: alias, field: 'spec' };
  return { alias, namespace, name, title: `${kind} ${namespace}/${name}`, field };
}

/** The wildcards that include a host or a narrower wildcard, the most specific first. */
export function wildcardsAbove(host: string): string[] {
  const wildcards: string[] = [];
  for (let dot = host.indexOf('.', host[0] === '*' ? 2 : 0); dot !== -1; dot = host.indexOf('.', dot + 1))
    wildcards.push(`*${host.slice(dot)}`);
  return wildcards;
}

/** These go before the time in the rank of a claim, so that it precedes or follows all others. */
const ADOPTED = '!';
const LATE = '~~';
/** Without a creation time, an object that delegates a host comes before the others, which may be its delegates. */
const DELEGATING = '9997';
/** `rendergate diff` gives this year to such objects in its old tree. */
const UNDATED = /^(?:~ |9998-)/;

export function hasAge(claim: Rank): boolean {
  return !/^(?:9997)?~+ /.test(claim);
}

export function isAdopted(claim: Rank): boolean {
  return claim.startsWith(ADOPTED);
}

/** In the mode `adopt`, rules without a host belong to nobody. */
export function claimableHosts({ extraContext }: Pick<Instance, 'extraContext'>, given: string[]): string[] {
  const hosts = given.length > 1 ? sortBy(unique(given)) : given;
  return adoptsHosts(extraContext) ? hosts.filter((host) => host !== '*') : hosts;
}

interface ClaimContext {
  /** The hosts that the object came to as a delegate. It asks for them without a claim. */
  recorded: string[];
  /** The adopted hosts. */
  list: ConfigMap | undefined;
  delegations: { host: string }[];
}

export function claimHosts(instance: Instance, hosts: string[], { recorded, list, delegations }: ClaimContext): void {
  const { shared, renderSubject } = instance;
  const { namespace } = renderSubject;
  const key = claimRank(instance);
  const byAge = (isLate(instance) ? LATE + key : key) as Rank;
  const examples = new Map<string, string>();
  const wildcards: [string, Rank][] = [];
  if (recorded.length > 0) shared.publish('as delegate', key, recorded);
  const delegated = new Set(recorded);
  const delegating = new Set(UNDATED.test(key) ? delegations.map(({ host }) => host) : []);
  for (const host of hosts) {
    if (delegated.has(host)) continue;
    const entry = entryOf(list, host);
    const rank = (entry.includes(namespace) ? ADOPTED + key : delegating.has(host) ? DELEGATING + key : byAge) as Rank;
    if (isAdopted(rank)) publishEntry(instance, host, entry);
    if (host.startsWith('*.')) wildcards.push([host, rank]);
    else shared.publish('oldest', host, rank, { rank, title: null });
    for (const wildcard of wildcardsAbove(host)) if (!examples.has(wildcard)) examples.set(wildcard, host);
  }
  for (const [wildcard, host] of examples) {
    shared.publish(`below ${wildcard}`, namespace, { host, rank: byAge }, { rank: byAge, title: null });
  }
  if (wildcards.length > 0) shared.publish('wildcards', key, wildcards);
  if (renderSubject.alias !== 'ingresses') shared.publish('hosts', key, hosts);
}

function publishEntry({ shared, renderSubject }: Instance, host: string, entry: string[]): void {
  shared.publish('adopted', host, entry);
  if (entry.includes(EVERYONE)) shared.publish('open', `${renderSubject.namespace} ${host}`, true);
}

export function delegatedHosts(instance: Pick<Instance, 'item' | 'renderSubject' | 'shared'>): string[] {
  return instance.shared.select('host-claims', 'as delegate', claimRank(instance)) ?? [];
}
