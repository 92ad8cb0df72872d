// A route's size also depends on other objects: the listeners that it attaches to, and the Services that exist.
// So the limits that deny a route are far below what can be served, and they assume that every reference resolves.
import { fail, toJson } from 'rendergate';
import { checkMapEntries, claimedMarkers, mapEntryLengths, MAX_LINE_LENGTH } from './map.js';
import type { RoutePlan, RouteSite } from './types.js';

// These deny a change of the route. They keep it within the render time of a review.
const MAX_COMBINATIONS = 1024;
const MAX_PLAN_LENGTH = 200000;

// These keep each instance of a stored route within render.maxInstanceBytes.
const MAX_SERVED_COMBINATIONS = 8192;
const MAX_SERVED_ENTRIES_LENGTH = 1000000;
const MAX_SERVED_CLAIMS_LENGTH = 740000;

/** No match of a shorter plan can exceed the length of a line. */
const SHORT_PLAN_LENGTH = 1000;

/**
 * Fails if the route is too large to be admitted.
 * @param plan With every reference resolved.
 */
export function checkAdmissionLimits(plan: RoutePlan): void {
  const combinations = plan.sites.length * matchCount(plan);
  if (combinations > MAX_COMBINATIONS) {
    fail('spec', `has ${combinations} combinations of listener, hostname and match`, {
      expected: `at most ${MAX_COMBINATIONS}`,
      fix: 'split the route, or set sectionName in parentRefs',
    });
  }
  const planLength = checkPlanLength(plan);
  checkMapEntries(plan);
  const longestSite = { listener: '.'.repeat(121), hostname: `*${'.a'.repeat(126)}` };
  if (planLength > SHORT_PLAN_LENGTH && fittingSites({ ...plan, sites: [longestSite] }).length === 0) {
    fail('spec.rules', 'a match would be too long for HAProxy on a listener with a long hostname', {
      expected: `map entries of at most ${MAX_LINE_LENGTH} characters, including a hostname and a listener of the greatest length`,
      fix: 'match fewer or shorter header and query values',
    });
  }
}

/** Fails if the rules cannot be served on any site. Returns their length. */
export function checkPlanLength({ rules, backends }: RoutePlan): number {
  // A BackendTLSPolicy must not take an admitted route past the limit.
  const own = backends.map((one) => (one.service ? { ...one, service: { ...one.service, tls: undefined } } : one));
  const { length } = toJson({ rules, backends: own });
  if (length > MAX_PLAN_LENGTH) {
    fail('spec.rules', 'the matches and filters are too large', {
      expected: `at most ${MAX_PLAN_LENGTH} characters, counting the filters of a rule once for each backend`,
      fix: 'split the route',
    });
  }
  return length;
}

/** The first sites of a route, as many as can be served. */
export function fittingSites(plan: RoutePlan): RouteSite[] {
  const matches = matchCount(plan);
  const sites = [];
  let entries = 0;
  let claims = 0;
  for (const site of plan.sites.slice(0, Math.floor(MAX_SERVED_COMBINATIONS / matches))) {
    const lengths = mapEntryLengths({ ...plan, sites: [site] });
    entries += lengths.reduce((sum, length) => sum + length + 2, 0);
    const markers = claimedMarkers({ ...plan, sites: [site] }).length;
    claims += (matches + markers) * (plan.rank.length + 2) + toJson(site).length + 13;
    if (site.routeHostname) claims += site.routeHostname.length + 2;
    if (entries > MAX_SERVED_ENTRIES_LENGTH || claims > MAX_SERVED_CLAIMS_LENGTH) break;
    if (lengths.every((length) => length <= MAX_LINE_LENGTH)) sites.push(site);
  }
  return sites;
}

function matchCount({ rules }: RoutePlan): number {
  return rules.reduce((sum, { matches }) => sum + matches.length, 0);
}
