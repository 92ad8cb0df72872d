// The hostnames on listeners at which a route is served, each with the copy of the backends that it leads to.
import { toJson } from 'rendergate';
import { accessAnnotationKeys } from '../annotations/access.js';
import { type DefaultRules, defaultRulesOfRoute } from '../annotations/default-rules.js';
import { isAcmeSolver } from '../common/acme-solver.js';
import type { RouteProblem } from '../common/problems.js';
import { requiresProtection } from '../features/required-protection/entries.js';
import { restrictingParents } from '../gateway/access/exemptions.js';
import { UNUSABLE_IDENTITY } from '../gateway/tls/client-certificate.js';
import { copiesOf, type Copy, copyKey } from './copies.js';
import type { Attachment, RouteInstance, RouteParent, RoutePlan, RouteSite } from './types.js';

// With one server each, this many backends fit in the size limit for servers.
const MAX_BACKENDS = 512;

/** No parent has this title, so a copy with it refuses every request. */
const FURTHER_PARENTS = 'a further parent';

/** Whether only a parent's or a default access rule would keep a certificate authority from this route. */
export function isExemptFromParents(instance: RouteInstance, parents: RouteParent[], hasDefaults: boolean): boolean {
  return (
    (hasDefaults || parents.some(({ access }) => access)) &&
    isAcmeSolver(instance) &&
    accessAnnotationKeys(instance.item.metadata.annotations).length === 0
  );
}

/** The default access rules that a route gets on shared Gateways. */
interface SharedDefaults {
  rules: DefaultRules;
  /** The class that they come from. */
  extraClass: string | undefined;
  /** The classes that have these rules, and those that have other ones. */
  same: (string | undefined)[];
  differing: (string | undefined)[];
}

/** A route has one set of them, that of its first such parent. Where another set is due, it refuses all requests. */
export function sharedDefaultsOf(
  instance: RouteInstance,
  attachments: Attachment[],
  unresolved: RouteProblem[],
): SharedDefaults | undefined {
  const shared = attachments.flatMap(({ listeners }) => listeners).flatMap(({ sharedWith }) => sharedWith ?? []);
  const all = [...new Set(shared.map(({ extraClass }) => extraClass))].flatMap((extraClass) => {
    const rules = defaultRulesOfRoute(instance, extraClass);
    return rules ? { rules, extraClass } : [];
  });
  const [first] = all;
  if (!first) return undefined;
  const classesWith = (isSame: boolean): SharedDefaults['same'] =>
    all.filter(({ rules }) => (toJson(rules) === toJson(first.rules)) === isSame).map(({ extraClass }) => extraClass);
  const differing = classesWith(false);
  if (differing.length > 0) {
    const cause = 'its shared Gateways have different default access rules, so all but the first answer 403';
    unresolved.push({
      field: 'spec.parentRefs',
      reason: 'UnsupportedValue',
      message: `${cause}; use one route for each`,
    });
  }
  return { ...first, same: classesWith(true), differing };
}

/** @param isExempt The result of `isExemptFromParents`. */
export function sitesOf(
  instance: RouteInstance,
  listeners: Attachment['listeners'],
  { isExempt = false, defaults }: { isExempt?: boolean | undefined; defaults?: SharedDefaults | undefined } = {},
): RouteSite[] {
  const { namespace } = instance.renderSubject;
  return listeners
    .filter(({ programmed }) => programmed)
    .flatMap(({ id, hostnames, identity, access = [], sharedWith }) =>
      hostnames.map((hostname) => {
        const isIn = (classes: SharedDefaults['same'] = []): boolean =>
          sharedWith !== undefined && classes.includes(sharedWith.extraClass);
        const ofParents = isExempt ? [] : restrictingParents(access, namespace, [hostname]);
        const restrictedBy = isIn(defaults?.differing) ? [FURTHER_PARENTS] : ofParents;
        return {
          listener: id,
          hostname,
          ...(identity && { identity }),
          ...(restrictedBy.length > 0 && { restrictedBy }),
          ...(isIn(defaults?.same) && { hasDefaults: true as const }),
        };
      }),
    );
}

/**
 * Keeps as many copies of the backends as fit. The other sites share a copy that refuses their requests, or only those for
 * Services with a BackendTLSPolicy. Without these sites, a broader route would take their requests.
 */
export function sitesWithinCopies(
  sites: RouteSite[],
  { backends }: RoutePlan,
  unresolved: RouteProblem[],
): RouteSite[] {
  const copies = copiesOf(sites);
  if (copies.length < 2) return sites;
  const room = Math.max(Math.floor(MAX_BACKENDS / backends.length), 1);
  if (copies.length <= room) return sites;

  const kept = copies.slice(0, room - 1).map(copyKey);
  const lost = copies.length - kept.length;
  const field = 'spec.parentRefs';
  if (copies.some(isRestricted)) {
    const cause = `the route is too large for the ${copies.length} different access rules and certificates of its parents`;
    const message = `${cause}, so requests fail for ${lost} of those combinations; split the route`;
    unresolved.push({ field, reason: 'UnsupportedValue', message });
  } else {
    const cause = `the route is too large for the ${copies.length} client certificates of its Gateways`;
    const message = `${cause}, so ${lost} of the certificates cannot be used (HTTP 503); split the route`;
    unresolved.push({ field, reason: 'InvalidClientCertificateRef', message });
  }
  return sites.map((site) => {
    if (kept.includes(copyKey(site))) return site;
    const { listener, hostname, routeHostname } = site;
    const closed = { listener, hostname, ...(routeHostname && { routeHostname }), identity: UNUSABLE_IDENTITY };
    return isRestricted(site) ? { ...closed, restrictedBy: [FURTHER_PARENTS] } : closed;
  });
}

function isRestricted({ restrictedBy, hasDefaults }: Copy): boolean {
  return (restrictedBy ?? hasDefaults) !== undefined;
}

export function withVerification(instance: RouteInstance, parents: RouteParent[], sites: RouteSite[]): RouteSite[] {
  if (!requiresProtection(instance.extraContext)) return sites;
  const verifying = parents
    .flatMap(({ listeners }) => listeners)
    .filter(({ socket }) => instance.shared.select('gateways', 'socket', socket)?.validation?.isOptional === false);
  const ids = new Set(verifying.map(({ id }) => id));
  return sites.map((site) => (ids.has(site.listener) ? { ...site, verifiesClients: true } : site));
}
