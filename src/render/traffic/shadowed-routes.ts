// A new access rule changes nothing for the requests that another object's expression takes first, so no impact shows them.
import type { Pausable } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import { lostRules } from './access.js';
import { answerOf, type Kinds, matchOf } from './answer.js';
import { routeTitle, titleOf } from './impact.js';
import { byPrecedence, type Route, Router } from './router.js';
import { type SearchResult, type Spend, withinSteps } from './step-limit.js';
import { scan, type TrafficDiff } from './traffic-index.js';
import { capped } from './warnings.js';

/** Warns of the changed routes with access rules whose requests a less restricted expression can take. */
export function* shadowWarnings(kinds: Kinds, diff: TrafficDiff): Pausable<SearchResult<string>> {
  const { found, isComplete } = yield* withinSteps((spend) => warningsByRoute(kinds, diff, spend));
  return { found: capped([...new Set(found)].sort(), 'paths can go to a less restricted expression'), isComplete };
}

function* warningsByRoute(kinds: Kinds, { is, differences }: TrafficDiff, spend: Spend): Generator<readonly string[]> {
  const router = new Router(is, spend);
  for (const { kind, declaration, change } of differences) {
    if (change === 'removed') continue;
    const isRestricted = kind === 'backend' && declaration.record.access !== undefined;
    const routes = isRestricted ? scan(is, 'use', [declaration.record.name]) : kind === 'route' ? [declaration] : [];
    for (const route of routes) yield [...warningsOf(kinds, router, route)];
  }
}

function* warningsOf(kinds: Kinds, router: Router, route: Route): Generator<string> {
  const { record } = route;
  router.spend(1);
  const own = answerOf(kinds, router, record, { listener: undefined, route });
  if (own === undefined || own.access.length === 0 || record.pathType === 'exact' || record.pathType === 'default')
    return;
  for (const other of router.onPath(record, record.table ?? '', record.host)) {
    const { regex } = other.record;
    if (regex === undefined || byPrecedence(other, route) >= 0) continue;
    // An expression that starts below the path is a more specific route, and is meant to take its requests.
    const start = record.regex?.prefix ?? record.path;
    const isBroader =
      start.length > regex.prefix.length + 1 && start.toLowerCase().startsWith(regex.prefix.toLowerCase());
    if (!router.coversPath(other.record, record) && !(isBroader && router.reaches(regex, start))) continue;
    const answer = answerOf(kinds, router, record, { listener: undefined, route: other });
    if (answer === undefined || refKey(answer.object) === refKey(own.object)) continue;
    const rules = lostRules(own, answer, false).map(({ type }) => type);
    if (rules.length === 0) continue;
    yield (
      `${titleOf(own.object)}: requests for ${routeTitle(matchOf(record))} can go to ${titleOf(answer.object)} ` +
      `without the ${rules.join(' and ')}, because its expression ${regex.source} is tried first; ` +
      'use a longer expression, or narrow that one'
    );
  }
}
