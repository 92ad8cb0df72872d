// Whether an object may serve a host. Every front end asks here, and leaves out the hosts that are refused.
import { type Instance, objectKey } from '../../common/instance.js';
import { reportNewDefault } from '../../common/new-defaults.js';
import { blocking, denialOptions } from '../../common/prerequisites.js';
import type { RouteProblem } from '../../common/problems.js';
import { literalPrefix } from '../../common/regex.js';
import { isAdoptable } from './adoption.js';
import { delegatedHosts, isAdopted } from './claims.js';
import { delegatedPaths, isOpenedBy } from './delegations.js';
import { sharingFix, solverFix } from './fixes.js';
import { holdsServedKey } from './key-holders.js';
import { sharesListener } from './listener-claims.js';
import { describeOwners, grantOf, isOwner, type Owners, ownersOf } from './owners.js';
import { adoptsHosts, enforcesOwnership } from './settings.js';

export const HOST_NOT_OWNED = 'HostNotOwned';

const ORPHAN_FIX = 'this object was a delegate, so wait for the owner to return, or create it again to claim the host';

export interface HostRequest {
  /** `*` is any host. */
  host: string;
  field: string;
  /** The paths that the object takes, each as the text with which they all start. Or else what affects the whole host. */
  uses: string[] | string;
  /** All paths are ACME challenges. */
  isSolver?: boolean;
  /** For Gateway API, the namespace of the parent. It decides who serves `*` on its listeners. */
  parentNamespace?: string;
}

/** `paths` are those outside the `delegated` ones. */
type Refusal = { owners: Owners | undefined; delegated: string[]; paths: string[] };

/** An object that awaits adoption is served. Only a change that newly asks for such a host is denied. */
export function hostProblem(instance: Instance, request: HostRequest): RouteProblem | undefined {
  const refusal = refusalOf(instance, request);
  if (!refusal) return undefined;
  const { host, field, isSolver } = request;
  const { owners, paths } = refusal;
  const reason = describeRefusal(instance, request, refusal);
  const isOrphan = !owners && delegatedHosts(instance).includes(host);
  const usual = (): string => (isSolver ? solverFix(instance, host) : sharingFix(instance, host, paths, owners));
  const fix = isOrphan ? ORPHAN_FIX : usual();
  // A stored claim would inherit the host when its owner leaves, so it cannot wait for a delegation.
  const prerequisite = blocking('have the host delegated, granted or released', 'apply this object');
  const isOwnStep = owners?.isOverlap && adoptsHosts(instance.extraContext);
  const deny = { field, reason, value: host, fix, ownChangesOnly: true, ...(!isOwnStep && { prerequisite }) };
  if (owners && !isSolver && isAdoptable(instance, host, owners)) {
    const message = `${objectKey(instance)}: ${host} is shared with other namespaces, and stays so`;
    instance.event('Normal', 'HostAdopted', message, denialOptions(deny));
    return undefined;
  }
  if (adoptsHosts(instance.extraContext))
    reportNewDefault(instance, { effect: `is no longer served, because ${reason}`, step: fix, closes: true });
  return { field, reason: HOST_NOT_OWNED, message: `${reason}, so it is not served here; ${fix}`, deny };
}

/** Whether the object may set what applies to all paths of the host. */
export function hasWholeHost(instance: Instance, host: string): boolean {
  const refusal = refusalOf(instance, { host, field: '', uses: [] });
  return !refusal || Boolean(refusal.owners && isAdoptable(instance, host, refusal.owners));
}

/** In the mode `adopt`, any namespace can list a wildcard in spec.tls, or open one for itself. Neither gives it the hosts below. */
export function isGuestOnWildcard(instance: Instance, wildcard: string): boolean {
  if (!adoptsHosts(instance.extraContext)) return false;
  if (!hasWholeHost(instance, wildcard)) return true;
  const { claim, namespaces = [], host = wildcard } = ownersOf(instance, wildcard) ?? {};
  return claim !== undefined && !isAdopted(claim) && isOpenedBy(instance, namespaces, host);
}

function refusalOf(instance: Instance, { host, uses, isSolver, parentNamespace }: HostRequest): Refusal | undefined {
  const { extraContext, renderSubject } = instance;
  if (!enforcesOwnership(extraContext)) return undefined;
  if (host === '*' && adoptsHosts(extraContext) && !grantOf(instance, host)) return undefined;
  const owners = host === '*' && parentNamespace ? withParent(instance, parentNamespace) : ownersOf(instance, host);
  if (owners && (isOwner(instance, owners) || sharesListener(instance, host, owners))) return undefined;
  if (isSolver && maySolve(instance, host, owners)) return undefined;

  const { namespace } = renderSubject;
  const delegated = owners && !owners.isOverlap ? delegatedPaths(instance, owners.namespaces, namespace, host) : [];
  const wanted = typeof uses === 'string' || uses.length === 0 ? ['/'] : uses;
  const paths = wanted.filter((path) => !delegated.some((prefix) => path.toLowerCase().startsWith(prefix)));
  return paths.length > 0 ? { owners, delegated, paths } : undefined;
}

/** A solver proves control of its host to a certificate authority, so only a host without an owner is free to all. */
function maySolve(instance: Instance, host: string, owners: Owners | undefined): boolean {
  const { extraContext, renderSubject } = instance;
  if (extraContext.hostOwnership?.solverNamespaces?.includes(renderSubject.namespace)) return true;
  // A wildcard or "*" can include hosts that have an owner.
  if (host.startsWith('*')) return false;
  return !owners || (adoptsHosts(extraContext) && holdsServedKey(instance, host, owners));
}

function describeRefusal(
  { renderSubject: { namespace } }: Instance,
  { host, uses, parentNamespace }: HostRequest,
  { owners, delegated, paths }: Refusal,
): string {
  const what = typeof uses === 'string' ? `${uses} affects the whole host` : `the path ${paths[0]} is outside it`;
  const partly = delegated[0] ? `; ${delegated[0]} is delegated to ${namespace}, but ${what}` : '';
  if (host === '*' && parentNamespace)
    return `takes every host of a listener in the namespace ${parentNamespace}${partly}`;
  return `${host === '*' ? 'a rule without a host' : host} ${owners ? describeOwners(host, owners) : 'has no owner'}${partly}`;
}

function withParent(instance: Instance, parentNamespace: string): Owners {
  return { namespaces: [parentNamespace, ...(grantOf(instance, '*')?.namespaces ?? [])], host: '*' };
}

/** The text with which all paths of an expression start. /blog(/|$) counts as /blog/, as the prefix /blog does. */
export function expressionPrefix(source: string): string {
  const prefix = literalPrefix(source);
  return (/^\(\/\|\$\)(?![*?{])/.test(source.slice(prefix.length)) ? `${prefix}/` : prefix) || '/';
}
