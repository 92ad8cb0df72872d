// A canary gets a copy of the main Ingress's backend, with its own servers. So every rule of the main Ingress applies,
// and HAProxy balances within the Service that the frontend has chosen (features/canary/frontend-canary.eta).
import { identifier, sha256 } from 'rendergate';
import type { Backend, Policy, Upstream } from '../../backend/model.js';
import { lastResortOf, MAIN_LAST_RESORT_PREFIX, serverAt } from '../../backend/servers.js';
import { sectionSuffix } from '../../backend/sharing.js';
import { spellingsOf } from '../../backend/trusted-headers.js';
import type { Rank } from '../../common/cells.js';
import { namespaceOf, ownerOf, parseRank } from '../../common/claims.js';
import { type Instance, warn } from '../../common/instance.js';
import { canaryClaim } from './claims.js';
import type { ServedCanary } from './types.js';
import { backendNameAt } from '../claims.js';
import { routesTo } from '../paths/route-patterns.js';
import { sessionCookieName } from '../backends/shared-balancing.js';
import type { BackendRef, CanaryBackend, IngressInstance, IngressPlan } from '../types.js';

export type RouteReader = Pick<Instance, 'shared' | 'extraContext'>;

/** src/config/shipped-contract.ts has the form. A Service port's name has four fields, so none can be the same. */
export function canaryBackendName(main: string, { service, port, serviceUpstream }: CanaryBackend): string {
  return `${main}_canary-${sha256(`${service} ${port} ${serviceUpstream ?? false}`).slice(0, 8)}`;
}

/** Starts the keys of a canary Ingress in canary.map and canary-patterns.map. */
export function canaryKey(rank: Rank): string {
  return identifier(namespaceOf(rank), parseRank(rank).name);
}

/** What a route's entry in a map has after its backend: its shared section, and its canary. */
export function routeSuffix(reader: RouteReader, plan: IngressPlan, key: string, backend: number): string {
  return sectionSuffix(reader, backendNameAt(plan, backend)) + canaryFields(reader, plan, key, backend);
}

/** "|CANARY BACKEND|CANARY KEY|SESSION COOKIE", or nothing. */
export function canaryFields(reader: RouteReader, plan: IngressPlan, key: string, backend: number): string {
  const ref = plan.backends[backend];
  const claim = ref && canaryClaim(reader, plan.rank, key, ref);
  if (!claim || !ref) return '';
  const cookie = sessionCookieName(reader, plan, ref);
  return ['', canaryBackendName(ref.name, claim.backend), canaryKey(claim.rank), ...(cookie ? [cookie] : [])].join('|');
}

/** The value of a route's entry in a map. */
export function routeValue(reader: RouteReader, plan: IngressPlan, key: string, backend: number): string {
  return backendNameAt(plan, backend) + routeSuffix(reader, plan, key, backend);
}

/** The names that the canaries of one backend can have, each with its Service. */
export function canaryServices(
  reader: RouteReader,
  plan: IngressPlan,
  backend: number,
): Pick<BackendRef, 'name' | 'service' | 'port'>[] {
  const main = plan.backends[backend];
  if (!main) return [];
  const claims = routesTo(reader, plan, backend).flatMap(({ key }) => canaryClaim(reader, plan.rank, key, main) ?? []);
  const services = new Map(claims.map((claim) => [canaryBackendName(main.name, claim.backend), claim.backend]));
  return [...services].map(([name, { service, port }]) => ({ name, service, port }));
}

/** The frontend sends no request to a canary backend that does not exist or has no servers. */
export function canaryBackends(instance: IngressInstance, main: Backend, canaries: ServedCanary[]): Backend[] {
  const { policy } = main;
  if (policy.blocked) return [];
  const spoofable = canaries.filter(({ header }) => header !== null && isSetByAuthentication(policy, header));
  for (const { rank, header } of spoofable) {
    const cause = `the authentication service sets ${header} after the Service has been chosen`;
    warn(instance, 'CanarySettingIgnored', `the canary ${ownerOf(rank)} gets no requests: ${cause}`);
  }
  const upstreams = new Map(canaries.map(({ backend, upstream }) => [canaryBackendName(main.name, backend), upstream]));
  for (const { backend } of spoofable) upstreams.delete(canaryBackendName(main.name, backend));
  const clientLimits = policy.clientLimits && { ...policy.clientLimits, sharedWith: main.name };
  return [...upstreams].map(([name, upstream]) => ({
    name,
    policy: { ...policy, clientLimits },
    upstream: withMainAsLastResort(upstream, main.upstream),
  }));
}

function isSetByAuthentication({ verifiedHeaders = [] }: Policy, header: string): boolean {
  return verifiedHeaders.some((name) => spellingsOf(name).hint === spellingsOf(header).hint);
}

/** While all of the canary's endpoints are ejected, its requests go to the main Service. */
function withMainAsLastResort(canary: Upstream, main: Upstream | undefined): Upstream {
  const isAlike = main !== undefined && String(main.options) === String(canary.options);
  const address = isAlike ? lastResortOf(main)?.address : undefined;
  if (address === undefined) return canary;
  return { ...canary, lastResort: { name: MAIN_LAST_RESORT_PREFIX + serverAt(address).name, address } };
}
