// The entries of httproutes.map. httproutes.map.eta describes their format.
import { fail, sha256, sortBy, text } from 'rendergate';
import { sectionSuffix } from '../backend/sharing.js';
import { winnerOf } from '../common/cells.js';
import type { Instance, PlanReader } from '../common/instance.js';
import { MAX_KEY_LENGTH } from '../common/url-paths.js';
import { routePlanOf } from './cells.js';
import { backendNameFor } from './copies.js';
import { hostnameOrder, servedSites, withRouteHostname } from './hostname-precedence.js';
import { isListable, matchList } from './match-list.js';
import {
  candidatesOf,
  expressionsOf,
  hasConditions,
  precedenceOf,
  routeOrder,
  type SiteMatch,
  specificityOf,
  titleOf,
  wonCandidates,
} from './matches.js';
import { requestPattern } from './pattern.js';
import type { RoutePlan } from './types.js';

type PatternEntry = { precedence: string; key: string; value: string };
/** `suffixOf` names the shared section of a backend. That is unknown while a route is planned. */
type MapPlan = RoutePlan & { suffixOf?: (backend: string) => string };
type Placed = Pick<SiteMatch, 'site' | 'match'>;

/** The frontend has a lookup for each number of labels after "*.". A longer wildcard gets a pattern. */
export const INDEXED_WILDCARD_LABELS = 5;
/** The CRD's limit. The frontend has a rule for each. */
export const MAX_TARGETS = 16;
// A line has to fit in HAProxy's buffer, both in the file and in a Runtime API command.
export const MAX_LINE_LENGTH = 15000;
// The prefix tree stores the length of a key modulo this.
const KEY_LENGTH_MODULUS = 8192;
// Leaves room in the size limit of an instance for more listeners.
const MAX_TOTAL_LENGTH = 400000;
// The list shares a buffer with the request's headers.
const MAX_LIST_LENGTH = 4000;

/** Fails if the map cannot hold the matches of the route. */
export function checkMapEntries(plan: RoutePlan): void {
  let total = 0;
  for (const candidate of candidatesOf(plan)) {
    const length = entryLength(plan, candidate);
    if (length > MAX_LINE_LENGTH) {
      fail('spec.rules', `the match for ${titleOf(candidate)} is too long for HAProxy`, {
        expected: `a map entry of at most ${MAX_LINE_LENGTH} characters, not ${length}`,
        fix: 'match fewer or shorter header and query values',
      });
    }
    total += length;
    if (total > MAX_TOTAL_LENGTH) {
      fail('spec.rules', 'the matches are too large', {
        expected: `at most ${MAX_TOTAL_LENGTH} characters of map entries, for all listeners and hostnames together`,
        fix: 'split the route',
      });
    }
  }
}

/** Whether the entries stay within both limits if each name of a backend grows by so many characters. */
export function hasRoomFor(plan: RoutePlan | undefined, characters: number): boolean {
  if (!plan) return false;
  const lengths = mapEntryLengths({ ...plan, suffixOf: () => '@'.repeat(characters) });
  const total = lengths.reduce((sum, length) => sum + length, 0);
  return total <= MAX_TOTAL_LENGTH && lengths.every((length) => length <= MAX_LINE_LENGTH);
}

export function mapEntryLengths(plan: MapPlan): number[] {
  return candidatesOf(plan).map((candidate) => entryLength(plan, candidate));
}

/** Counts the longer of the entries for the two hostnames of a site, and the second marker of an expression. */
function entryLength(plan: RoutePlan, candidate: SiteMatch): number {
  const { site, match } = candidate;
  const lengths = [...new Set([site, withRouteHostname(site)])].map((one) => {
    const { key, value } = entryOf(plan, { ...candidate, site: one });
    return key.length + value.length;
  });
  const compiled = expressionsOf(match).reduce((sum, { size, pattern }) => sum + size - pattern.length, 0);
  return Math.max(...lengths) + compiled + (match.regex ? placeOf(candidate).length : 0);
}

function servedPlan(instance: PlanReader): MapPlan | undefined {
  const plan = routePlanOf(instance);
  if (!plan) return undefined;
  const sites = servedSites(instance, plan.sites);
  return { ...plan, sites, suffixOf: (backend) => sectionSuffix(instance, backend) };
}

/** The entries for map_beg: matches without conditions, and markers for the paths that have others. */
export function indexEntries(instance: PlanReader, plan = servedPlan(instance)): { key: string; value: string }[] {
  if (!plan) return [];
  const candidates = candidatesOf(plan);
  const indexed = wonCandidates(instance, plan, candidates.filter(isIndexed));
  return [
    ...indexed.map((candidate) => entryOf(plan, candidate)),
    ...[...patternsByPlace(candidates)].flatMap(([place, patterns]) => {
      const search = { key: `!${place}`, value: 'patterns' };
      if (!isOfHost(place) || winnerOf(instance.shared, 'routes', 'marker', place) !== plan.rank) return [search];
      const marker = { key: `~${place}`, value: listValue(plan, place, patterns) ?? 'patterns' };
      // An expression can take precedence over the list of a longer path, which hides this marker.
      return patterns.some(({ match }) => match.regex) ? [marker, search] : [marker];
    }),
  ];
}

/** The order is that of the claims to matches, so the route that wins a marker also wins all its matches there. */
export function claimMarkers({ shared }: Pick<Instance, 'shared'>, plan: RoutePlan): void {
  for (const [place, [first]] of placesOf(plan)) {
    if (!first || !isOfHost(place)) continue;
    shared.publish('marker', place, plan.rank, {
      rank: `${hostnameOrder(first.site)} ${routeOrder(plan)}`,
      title: null,
    });
  }
}

function placesOf(plan: RoutePlan): Map<string, Placed[]> {
  const matches = plan.rules.flatMap((rule) => rule.matches);
  const placed = plan.sites.flatMap((site) => matches.map((match) => ({ site, match })));
  return patternsByPlace(placed);
}

/** The candidates that are not in the index, by the key of their marker without its first character. */
function patternsByPlace<T extends Placed>(candidates: readonly T[]): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const candidate of candidates.filter((each) => !isIndexed(each))) {
    const place = placeOf(candidate);
    groups.getOrInsert(place, []).push(candidate);
  }
  return groups;
}

function placeOf(candidate: Placed): string {
  const { hostname } = candidate.site;
  return `${hostname.startsWith('*') ? '' : hostname}${locationOf(candidate)}`.slice(0, MAX_KEY_LENGTH - 1);
}

function isOfHost(place: string): boolean {
  return !place.startsWith('@');
}

/** SPECIFICITY|PARENT|LIST, if the matches fit in a list. A lookup of the path PARENT finds the next shorter marker. */
function listValue(plan: RoutePlan, place: string, candidates: SiteMatch[]): string | undefined {
  const [first] = candidates;
  const mayBeCut = place.length === MAX_KEY_LENGTH - 1;
  if (!first || mayBeCut || !candidates.every(({ match }) => isListable(match))) return undefined;
  const ordered = sortBy(candidates, (candidate) => precedenceOf(plan, candidate));
  const list = matchList(ordered.map((candidate) => ({ match: candidate.match, value: valueOf(plan, candidate) })));
  const value = [specificityOf(first), place.slice(place.indexOf('/'), -1), list].join('|');
  // The limits that deny a route count only its patterns, so the entry must not be longer than those.
  const room = candidates.reduce((sum, candidate) => sum + entryLength(plan, candidate), 0) - place.length;
  return value.length <= Math.min(room, MAX_LIST_LENGTH) ? value : undefined;
}

/** The entries for map_reg, which have to be written in the order of `precedence`. */
export function patternEntries(instance: PlanReader, plan = servedPlan(instance)): PatternEntry[] {
  if (!plan) return [];
  const candidates = candidatesOf(plan).filter((candidate) => !isIndexed(candidate));
  return wonCandidates(instance, plan, candidates).map((candidate) => ({
    ...entryOf(plan, candidate),
    precedence: precedenceOf(plan, candidate),
  }));
}

/** `unique` writes the lines of all routes in the order of their keys. */
export function writePatterns({ shared }: Pick<Instance, 'shared'>, entries: PatternEntry[]): void {
  for (const { precedence, key, value } of entries) shared.unique('pattern', precedence, text`${key} ${value}`);
}

function isIndexed(candidate: Placed): boolean {
  const { hostname } = candidate.site;
  const wildcardLabels = hostname.startsWith('*') ? hostname.split('.').length - 1 : 0;
  if (hasConditions(candidate.match) || wildcardLabels > INDEXED_WILDCARD_LABELS) return false;
  return indexKey(candidate).length <= MAX_KEY_LENGTH;
}

/** A prefix of the frontend's req.location. That ends in "/$", so an exact path is the longest possible prefix. */
function locationOf({ site, match }: Placed): string {
  return `@${site.listener}${match.path}${match.exact ? '/$' : ''}`;
}

function indexKey(candidate: Placed): string {
  const { hostname } = candidate.site;
  return (hostname.startsWith('*') ? hostname.slice(2) : `=${hostname}`) + locationOf(candidate);
}

/**
 * HAProxy puts the patterns into the prefix tree too. A long one starts with a comment that sets it apart from all
 * others and keeps its stored length away from 0, with which it would match the requests of every Gateway.
 */
function patternKey(candidate: SiteMatch): string {
  const pattern = requestPattern(candidate.site.hostname, locationOf(candidate), candidate.match);
  if (pattern.length < MAX_KEY_LENGTH) return `^${pattern}`;
  const comment = `(?#${sha256(pattern)})`;
  const key = `^${comment}${pattern}`;
  return key.length % KEY_LENGTH_MODULUS < comment.length ? key + comment : key;
}

function entryOf(plan: RoutePlan, candidate: SiteMatch): { key: string; value: string } {
  return { key: isIndexed(candidate) ? indexKey(candidate) : patternKey(candidate), value: valueOf(plan, candidate) };
}

function valueOf({ backends, suffixOf }: MapPlan, candidate: SiteMatch): string {
  const { rule, match } = candidate;
  let total = 0;
  const nameOf = (backend: number): string => {
    const name = backendNameFor(backends[backend]?.name ?? '', candidate.site);
    return name + (suffixOf?.(name) ?? '');
  };
  const targets = rule.targets.flatMap(({ backend, weight }) => [nameOf(backend), (total += weight)]);
  return [specificityOf(candidate), match.path, ...targets].join('|');
}
