// The entries of httproutes.map. templates/httproutes.map.eta describes their format.
/** @import { PlanReader } from './types.js' */
/** @import { RoutePlan } from './httproute-types.js' */
/** @import { Candidate } from './httproute-matches.js' */
import { fail, sha256, unique } from 'rendergate';
import {
  candidatesOf,
  hasConditions,
  precedenceOf,
  specificityOf,
  titleOf,
  wonCandidates,
} from './httproute-matches.js';
import { requestPattern } from './httproute-pattern.js';
import { objectKey } from './instance.js';
import { MAX_KEY_LENGTH } from './url-paths.js';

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

/**
 * Fails if the map cannot hold the matches of the route.
 * @param {RoutePlan} plan
 */
export function checkMapEntries(plan) {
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

/** @param {RoutePlan} plan */
export function mapEntryLengths(plan) {
  return candidatesOf(plan).map((candidate) => entryLength(plan, candidate));
}

/**
 * @param {RoutePlan} plan
 * @param {Candidate} candidate
 */
function entryLength(plan, candidate) {
  const { key, value } = entryOf(plan, candidate);
  return key.length + value.length;
}

/**
 * The entries for map_beg: matches without conditions, and markers for the paths that have others.
 * @param {PlanReader} instance
 */
export function indexEntries(instance) {
  const plan = planOf(instance);
  if (!plan) return [];
  const candidates = candidatesOf(plan);
  const indexed = wonCandidates(instance, plan, candidates.filter(isIndexed));
  const markers = unique(candidates.filter((candidate) => !isIndexed(candidate)).map(markerKey));
  return [
    ...indexed.map((candidate) => entryOf(plan, candidate)),
    ...markers.map((key) => ({ key, value: 'patterns' })),
  ];
}

/**
 * The entries for map_reg, which have to be written in the order of `precedence`.
 * @param {PlanReader} instance
 */
export function patternEntries(instance) {
  const plan = planOf(instance);
  if (!plan) return [];
  const candidates = candidatesOf(plan).filter((candidate) => !isIndexed(candidate));
  return wonCandidates(instance, plan, candidates).map((candidate) => ({
    ...entryOf(plan, candidate),
    precedence: precedenceOf(plan, candidate),
  }));
}

/**
 * @param {PlanReader} instance
 * @returns {RoutePlan | undefined}
 */
function planOf(instance) {
  return instance.shared.select('routes', 'plan', objectKey(instance));
}

/** @param {Candidate} candidate */
function isIndexed(candidate) {
  const { hostname } = candidate.site;
  const wildcardLabels = hostname.startsWith('*') ? hostname.split('.').length - 1 : 0;
  if (hasConditions(candidate.match) || wildcardLabels > INDEXED_WILDCARD_LABELS) return false;
  return indexKey(candidate).length <= MAX_KEY_LENGTH;
}

/**
 * A prefix of the frontend's req.location. That ends in "/$", so an exact path is the longest possible prefix.
 * @param {Candidate} candidate
 */
function locationOf({ site, match }) {
  return `@${site.listener}${match.path}${match.exact ? '/$' : ''}`;
}

/** @param {Candidate} candidate */
function indexKey(candidate) {
  const { hostname } = candidate.site;
  return (hostname.startsWith('*') ? hostname.slice(2) : `=${hostname}`) + locationOf(candidate);
}

/** @param {Candidate} candidate */
function markerKey(candidate) {
  const { hostname } = candidate.site;
  return `~${hostname.startsWith('*') ? '' : hostname}${locationOf(candidate)}`.slice(0, MAX_KEY_LENGTH);
}

/**
 * HAProxy puts the patterns into the prefix tree too. A long one starts with a comment that sets it apart from all
 * others and keeps its stored length away from 0, with which it would match the requests of every Gateway.
 * @param {Candidate} candidate
 */
function patternKey(candidate) {
  const pattern = requestPattern(candidate.site.hostname, locationOf(candidate), candidate.match);
  if (pattern.length < MAX_KEY_LENGTH) return `^${pattern}`;
  const comment = `(?#${sha256(pattern)})`;
  const key = `^${comment}${pattern}`;
  return key.length % KEY_LENGTH_MODULUS < comment.length ? key + comment : key;
}

/**
 * @param {RoutePlan} plan
 * @param {Candidate} candidate
 */
function entryOf({ backends }, candidate) {
  const { rule, match } = candidate;
  const key = isIndexed(candidate) ? indexKey(candidate) : patternKey(candidate);
  let total = 0;
  const targets = rule.targets.flatMap(({ backend, weight }) => [backends[backend]?.name, (total += weight)]);
  return { key, value: [specificityOf(candidate), match.path, ...targets].join('|') };
}
