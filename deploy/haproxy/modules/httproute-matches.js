// The matches of an HTTPRoute on each of its sites, and their precedence. Of identical matches, only one is served.
/** @import { Instance, PlanReader } from './types.js' */
/** @import { RouteMatch, RoutePlan, RouteRule, RouteSite } from './httproute-types.js' */
import { sha256 } from 'rendergate';
import { lossReason, ownerOf } from './claims.js';
import { warn } from './instance.js';

/**
 * `id` is the same for identical matches, and is shown when a route loses one.
 * `position` counts the candidates of one route, in rule order.
 * @typedef {{ id: string, position: number, site: RouteSite, rule: RouteRule, match: RouteMatch }} Candidate
 */

const EXACT_HOST = 999;
const EXACT_PATH = 9999;

/**
 * @param {Pick<Instance, 'shared'>} instance
 * @param {RoutePlan} plan
 */
export function claimMatches({ shared }, plan) {
  const byAge = { rank: routeOrder(plan) };
  for (const { id } of candidatesOf(plan)) shared.publish('match', id, plan.rank, byAge);
}

/**
 * Within a route, the first of identical matches wins.
 * @param {RoutePlan} plan
 */
export function candidatesOf({ rules, sites }) {
  /** @type {Map<string, Candidate>} */
  const candidates = new Map();
  for (const rule of rules) {
    for (const match of rule.matches) {
      const { path, exact, method, headers = [], query = [] } = match;
      const conditions = hasConditions(match)
        ? ` with conditions ${sha256(JSON.stringify([method, headers, query])).slice(0, 24)}`
        : '';
      for (const site of sites) {
        const id = `${exact ? '=' : ''}${site.hostname}${path} on listener ${site.listener}${conditions}`;
        if (!candidates.has(id)) candidates.set(id, { id, position: candidates.size, site, rule, match });
      }
    }
  }
  return [...candidates.values()];
}

/**
 * The candidates whose claims this route has won. Warns about the others.
 * @param {PlanReader} instance
 * @param {RoutePlan} plan
 * @param {Candidate[]} candidates
 */
export function wonCandidates(instance, plan, candidates) {
  // A match that is lost on several listeners gets one warning.
  const warnings = new Set();
  const won = candidates.filter((candidate) => {
    const winner = instance.shared.select('routes', 'match', candidate.id);
    if (winner === plan.rank) return true;
    const cause = `${titleOf(candidate)} is already served by ${ownerOf(winner)} (${lossReason(winner, plan.rank)})`;
    warnings.add(`${candidate.rule.field}: ${cause}; change one of the matches`);
    return false;
  });
  for (const message of warnings) warn(instance, 'RouteTaken', message);
  return won;
}

/** @param {RouteMatch} match */
export function hasConditions({ method, headers, query }) {
  return Boolean(method || headers?.length || query?.length);
}

/**
 * The precedence of hostname and path as one number. The highest wins.
 * @param {Candidate} candidate
 */
export function specificityOf({ site: { hostname }, match: { exact, path } }) {
  const host = hostname.startsWith('*') ? hostname.length : EXACT_HOST;
  return host * (EXACT_PATH + 1) + (exact ? EXACT_PATH : path.length);
}

/**
 * A key that sorts the candidates of all routes in the standard's order of precedence.
 * @param {RoutePlan} plan
 * @param {Candidate} candidate
 */
export function precedenceOf(plan, candidate) {
  const { method, headers = [], query = [] } = candidate.match;
  const scores = [specificityOf(candidate), method ? 1 : 0, headers.length, query.length];
  const highestFirst = scores.map((score) => 99_999_999 - score);
  return [...highestFirst, routeOrder(plan), String(candidate.position).padStart(7, '0')].join(' ');
}

/**
 * Names a match in a message. Header and query values are left out, because they can be credentials.
 * @param {Candidate} candidate
 */
export function titleOf({ site, match: { path, exact, method, headers = [], query = [] } }) {
  const names = [...headers, ...query].map(({ name }) => name).join(', ');
  const url = site.hostname + (exact || path === '/' ? path : path.slice(0, -1));
  return [method, url, names && `with ${names}`].filter(Boolean).join(' ');
}

/**
 * The standard compares "namespace/name", which puts shop-eu/a before shop/a. A rank would not.
 * @param {RoutePlan} plan
 */
function routeOrder({ rank }) {
  return `${rank.split(' ')[0]} ${ownerOf(rank)}`;
}
