// Describes traffic changes in words.
import { failureText } from '../protocol/traffic.js';
import { isDeepStrictEqual } from 'node:util';
import type { AccessRule, Answer, Failure, Impact, ImpactReport, ImpactType, Match } from '../protocol/traffic.js';
import type { NamedObject } from '../protocol/traffic.js';
import { isSameRule } from './access.js';
import { answersAll, matchOf } from './answer.js';
import type { TrafficChange } from './compare.js';

const LISTED_VALUES = 3;

export function reportOf(changes: readonly TrafficChange[], isDeclared: boolean, limit = Infinity): ImpactReport {
  const counts: Partial<Record<ImpactType, number>> = {};
  for (const { types } of changes) for (const type of types) counts[type] = (counts[type] ?? 0) + 1;
  const keyOf = ({ requests }: TrafficChange): string => `${requests.host}\0${requests.path}\0${requests.entryPoint}`;
  const sorted = changes.map((change) => ({ change, key: keyOf(change) }));
  sorted.sort((a, b) => (a.key === b.key ? 0 : a.key < b.key ? -1 : 1));
  const impacts = sorted.slice(0, limit).map(({ change }) => impactOf(change));
  return { impacts, total: changes.length, counts, isDeclared };
}

export function impactOf(change: TrafficChange): Impact {
  const { requests, types } = change;
  const before = change.before.answer;
  const after = change.after.answer;
  const match = matchOf(requests);
  const sign = types.includes('removed') ? '-' : types.includes('added') ? '+' : '~';
  const { object } = (sign === '-' || change.after.route === undefined ? before : after) as Answer;
  const exposure = change.exposedFrom === undefined ? [] : [`was only on ${change.exposedFrom}`];
  const summary = [...phrasesOf(change), ...exposure].join('; ');
  return {
    types,
    entryPoint: requests.entryPoint,
    match,
    before,
    after,
    sign,
    route: routeTitle(match),
    summary,
    object,
  };
}

function phrasesOf({
  requests,
  before: { answer: was, route, listener: former },
  after: { answer: is, listener },
  types,
  lostRules,
}: TrafficChange): string[] {
  const unrouted = (listener ?? former)?.record.isStream === true ? 'now closed' : 'now 404';
  if (is === undefined) return [types.includes('tls-removed') ? 'now only without TLS' : unrouted];
  if (was === undefined || route === undefined) {
    const protocols = [...(is.certificate === undefined ? [] : ['TLS']), ...(is.http3 ? ['HTTP/3'] : [])];
    const extras = [...protocols, ...is.access.map(ruleTitle)];
    return [[destinationOf(is), ...extras].join(', '), ...lostRules.map((rule) => `${ruleTitle(rule)} removed`)];
  }
  if (is.backends.length === 0) return [`now ${destinationOf(is)}`];
  const has = (...some: ImpactType[]): boolean => some.some((type) => types.includes(type));
  const phrases: string[] = [];
  const fallsThrough = has('removed') && routeTitle(is.match) !== routeTitle(matchOf(requests));
  if (fallsThrough) phrases.push(`falls through to ${routeTitle(is.match)}: ${destinationOf(is)}`);
  else if (has('removed', 'failing')) phrases.push(`now ${destinationOf(is)}`);
  else if (has('backend', 'repaired') && destinationOf(is) !== destinationOf(was))
    phrases.push(`${destinationOf(is)} instead of ${destinationOf(was)}`);
  else if (has('added')) phrases.push(destinationOf(is));
  if (has('owner'))
    phrases.push(has('removed') ? `served by ${titleOf(is.object)}` : `taken from ${titleOf(was.object)}`);
  if (has('tls-removed'))
    phrases.push(is.certificate === undefined ? 'TLS removed' : `certificate ${is.certificate} is for other hosts`);
  else if (has('tls')) phrases.push(was.certificate === undefined ? 'TLS added' : `certificate ${is.certificate}`);
  if (has('access', 'access-removed')) {
    const gone = was.access.filter((old) => !is.access.some((rule) => isSameRule(rule, old)));
    phrases.push(...[...new Set([...lostRules, ...gone])].map((rule) => `${ruleTitle(rule)} removed`));
    for (const rule of onlyIn(is.access, was.access)) {
      const isEdit = was.access.some((old) => isSameRule(old, rule) && !lostRules.includes(old));
      phrases.push(
        isEdit ? ruleTitle({ values: rule.values, type: `${ruleName(rule)} is now` }) : `${ruleTitle(rule)} added`,
      );
    }
  }
  if (has('action')) {
    phrases.push(...onlyIn(was.actions, is.actions).map(({ description }) => `${description} removed`));
    phrases.push(...onlyIn(is.actions, was.actions).map(({ description }) => `${description} added`));
  }
  return phrases.length > 0 ? phrases : [destinationOf(is)];
}

function onlyIn<T>(list: readonly T[], other: readonly T[]): readonly T[] {
  return list.filter((one) => !other.some((another) => isDeepStrictEqual(one, another)));
}

export function destinationOf({ backends, actions, canary, failure }: Answer): string {
  const redirect = actions.find(answersAll);
  if (backends.length === 0 || (redirect && !failure))
    return failure ? failureTitle(failure) : `${redirect?.description}`;
  const total = backends.reduce((sum, { weight }) => sum + weight, 0);
  const shares = backends.map(({ name, service = name, weight, failure }) => {
    const share = backends.length > 1 ? ` ${Number(((100 * weight) / total).toFixed(1))}%` : '';
    return (failure ? failureTitle(failure) : service) + share;
  });
  return [...shares, ...(canary ? [`canary ${canary.service} (${canary.when})`] : [])].join(', ');
}

function failureTitle(failure: Failure): string {
  return `${failure.status ?? 'closed'} (${failureText(failure)})`;
}

/** Such as "allow list of Gateway infra/internal". */
export function ruleName({ type, parent }: AccessRule): string {
  return parent === undefined ? type : `${type} of ${parent}`;
}

export function ruleTitle({ type, values = [], parent }: AccessRule): string {
  const more = values.length > LISTED_VALUES ? ` and ${values.length - LISTED_VALUES} more` : '';
  const title = `${type} ${values.slice(0, LISTED_VALUES).join(', ')}${more}`.trimEnd();
  return ruleName({ type: title, parent });
}

export function titleOf({ kind, namespace, name }: NamedObject): string {
  return `${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`;
}

export function routeTitle({ host, path, pathType, method, headers = [], query = [] }: Match): string {
  const names = [...headers, ...query].join(', ');
  const type = pathType === 'prefix' ? undefined : `(${pathType})`;
  return [method, host + path, type, names && `with ${names}`].filter(Boolean).join(' ');
}

/** The first route of some changes, and the number of the others. */
export function routesTitle(changes: readonly TrafficChange[], listed = 1): string {
  const titles = [...new Set(changes.map(requestsTitle))].sort();
  const more = titles.length - listed;
  const others = more > 0 ? ` and ${more} more ${more === 1 ? 'route' : 'routes'}` : '';
  return titles.slice(0, listed).join(', ') + others;
}

/** The connections of a TCP port have neither a host nor a path. */
function requestsTitle({ requests, before }: TrafficChange): string {
  const isPort = before.listener?.record.isStream === true && requests.host === '*';
  return isPort ? requests.entryPoint : routeTitle(matchOf(requests));
}
