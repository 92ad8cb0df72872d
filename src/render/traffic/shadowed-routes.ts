// A new access rule changes nothing for the requests that another object takes first, so no impact shows them.
// These warnings are for what bypasses.ts does not deny: the other object has another Service, or another namespace.
import type { Pausable } from '../../util/pausable.js';
import { refKey } from '../protocol/keys.js';
import type { Answer } from '../protocol/traffic.js';
import { lostRules } from './access.js';
import { answerOf, type Kinds, matchOf } from './answer.js';
import { reachesFromAbove } from './bypasses.js';
import { sharingOf } from './handoffs.js';
import { routeTitle, titleOf } from './impact.js';
import { byPrecedence, type Route, Router } from './router.js';
import { type SearchResult, type Spend, withinSteps } from './step-limit.js';
import { scan, type TrafficDiff } from './traffic-index.js';
import { capped } from './warnings.js';

/** Warns of the changed routes with access rules whose requests a less restricted route can take. */
export function* shadowWarnings(kinds: Kinds, diff: TrafficDiff): Pausable<SearchResult<string>> {
  const { found, isComplete } = yield* withinSteps((spend) => warningsByRoute(kinds, diff, spend));
  return { found: capped([...new Set(found)].sort(), 'paths can go to a less restricted route'), isComplete };
}

function* warningsByRoute(kinds: Kinds, { is, differences }: TrafficDiff, spend: Spend): Generator<readonly string[]> {
  const router = new Router(is, spend);
  for (const { kind, declaration, change } of differences) {
    if (change === 'removed') continue;
    const isRestricted = kind === 'backend' && declaration.record.access !== undefined;
    const routes = isRestricted ? scan(is, 'use', [declaration.record.name]) : kind === 'route' ? [declaration] : [];
    for (const route of routes) yield warningsOf(kinds, router, route);
  }
}

function warningsOf(kinds: Kinds, router: Router, route: Route): readonly string[] {
  router.spend(1);
  const own = answerOf(kinds, router, route.record, { listener: undefined, route });
  if (own === undefined || own.access.length === 0) return [];
  const ofExpressions = [...expressionWarnings(kinds, router, route, own)];
  return ofExpressions.length > 0 ? ofExpressions : [...winnerWarnings(kinds, router, route, own)];
}

/** Another object has all requests of the route: it has the same match, or its kind has the host. */
function* winnerWarnings(kinds: Kinds, router: Router, { record }: Route, own: Answer): Generator<string> {
  const sharing = sharingOf(router.index, record.entryPoint)?.record;
  const entryPoints = sharing?.entryPoint === record.entryPoint ? Object.values(sharing.to) : [record.entryPoint];
  for (const entryPoint of entryPoints) {
    const requests = { ...record, entryPoint };
    const answer = answerOf(kinds, router, requests, router.resolve(requests));
    const rules = missingRules(own, answer);
    if (answer === undefined || rules === '') continue;
    yield (
      `${titleOf(own.object)}: the ${rules} has no effect on ${routeTitle(matchOf(record))}, ` +
      `because ${titleOf(answer.object)} serves those requests; put the rule on that object`
    );
  }
}

/** The rules that another object's answer lacks, in words. */
function missingRules(own: Answer, answer: Answer | undefined): string {
  if (answer === undefined || refKey(answer.object) === refKey(own.object)) return '';
  return lostRules(own, answer, false)
    .map(({ type }) => type)
    .join(' and ');
}

function* expressionWarnings(kinds: Kinds, router: Router, route: Route, own: Answer): Generator<string> {
  const { record } = route;
  if (record.pathType === 'exact' || record.pathType === 'default') return;
  for (const other of router.onPath(record, record.table ?? '', record.host)) {
    const { regex } = other.record;
    if (regex === undefined || byPrecedence(other, route) >= 0) continue;
    if (!router.coversPath(other.record, record) && !reachesFromAbove(router, other.record, record)) continue;
    const answer = answerOf(kinds, router, record, { listener: undefined, route: other });
    const rules = missingRules(own, answer);
    if (answer === undefined || rules === '') continue;
    yield (
      `${titleOf(own.object)}: requests for ${routeTitle(matchOf(record))} can go to ${titleOf(answer.object)} ` +
      `without the ${rules}, because its expression ${regex.source} is tried first; ` +
      'use a longer expression, or narrow that one'
    );
  }
}
