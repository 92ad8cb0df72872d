import { TLS_FAILS } from '../protocol/route-report.js';
import {
  type AccessRule,
  type Action,
  type Answer,
  certificateFailure,
  type Failure,
  failureText,
  type NearMiss,
  type RequestTrace,
  type TrafficRequest,
} from '../protocol/traffic.js';
import { answerOf, type Kinds, matchOf, objectOf } from './answer.js';
import { certificateFaultOf } from './certificate-faults.js';
import type { Condition } from './declaration.js';
import { isRefusedPath, normalPath, otherReadings } from './path-readings.js';
import { preflightAnswer } from './preflight.js';
import { sharingOf } from './handoffs.js';
import { patternsOf } from './hosts.js';
import { passesTlsThrough } from './list-routes.js';
import { byPrecedence, type Listener, type Requests, type Route } from './router.js';
import { Router } from './router.js';
import { entryPointsOf, every, first, scan, type TrafficIndex } from './traffic-index.js';

/**
 * One trace for each entry point that listens for the request's scheme and port. Those with an answer come first.
 * @param findsNearest That search visits all routes of an entry point.
 */
export function traceRequest(
  kinds: Kinds,
  index: TrafficIndex,
  request: TrafficRequest,
  findsNearest = true,
): readonly RequestTrace[] {
  const router = new Router(index);
  const listens = (entryPoint: string): boolean => {
    const sharing = sharingOf(index, entryPoint)?.record;
    if (sharing) {
      const { handoff } = router.resolve(requestsOf(sharing.to[request.scheme], request));
      // If nobody names the host, the nearest rule can be on either side.
      if (entryPoint === sharing.entryPoint) return handoff === undefined || handoff.record.host === '*';
      return handoff !== undefined && entryPoint === sharing.to[request.scheme];
    }
    const listener = router.listener(entryPoint, request.host) ?? first(index, 'listener', [entryPoint]);
    const { scheme = request.scheme, port = request.port } = listener?.record ?? {};
    return scheme === request.scheme && port === request.port;
  };
  const traces = [...entryPointsOf(index)]
    .filter(listens)
    .map((name) => traceAt(kinds, router, name, request, findsNearest));
  return [...traces.filter(({ answer }) => answer), ...traces.filter(({ answer }) => !answer)];
}

/** The answer of the first of these entry points that has one. Only their scheme must be the request's, not their port. */
export function answerAt(
  kinds: Kinds,
  router: Router,
  entryPoints: readonly string[],
  request: TrafficRequest,
): Answer | undefined {
  const hasScheme = (name: string): boolean => {
    const { http, https } = sharingOf(router.index, name)?.record.to ?? {};
    if (name === http || name === https) return name === (request.scheme === 'http' ? http : https);
    return (router.listener(name, request.host)?.record.scheme ?? request.scheme) === request.scheme;
  };
  return entryPoints
    .filter(hasScheme)
    .map((name) => traceAt(kinds, router, name, request, false).answer)
    .find((answer) => answer !== undefined);
}

function partsOf(target: string): { path: string; query: string } {
  const [, path = '', query = ''] = /^([^?]*)\??(.*)$/s.exec(target) ?? [];
  return { path, query };
}

function requestsOf(entryPoint: string, { host, method, target, headers }: TrafficRequest): Requests {
  const { path, query } = partsOf(target);
  return {
    entryPoint,
    host,
    path: normalPath(path),
    pathType: 'exact',
    method,
    headers: headers.map(([name, value]) => ({ name, value })),
    query: parameters(query),
  };
}

function traceAt(
  kinds: Kinds,
  router: Router,
  entryPoint: string,
  request: TrafficRequest,
  findsNearest: boolean,
): RequestTrace {
  const { scheme, host } = request;
  const { path } = partsOf(request.target);
  const requests = requestsOf(entryPoint, request);
  const resolution = router.resolve(requests);
  const { listener } = resolution;
  const certificate = scheme === 'https' ? router.certificate(entryPoint, host) : undefined;
  const isTerminated = certificate !== undefined && !(listener && passesTlsThrough(router.index, listener));
  const trace = {
    entryPoint,
    listener: listener && {
      object: objectOf(kinds, listener),
      host: listener.record.host,
      field: listener.record.field,
    },
    certificate,
    certificateFault: isTerminated ? certificateFaultOf(router, entryPoint, host) : undefined,
  };
  const nearest = (): NearMiss | undefined =>
    findsNearest ? nearestMiss(kinds, router, requests, listener) : undefined;
  const refuse = (refusal: Failure): RequestTrace => ({ ...trace, refusal });
  const answer = preflightAnswer(kinds, router, requests, resolution) ?? answerOf(kinds, router, requests, resolution);
  const closed = whyClosed(router, entryPoint);
  if (closed !== undefined) return answer === undefined ? { ...trace, refusal: closed } : { ...trace, answer };
  if (listener?.record.isStream === true)
    return answer === undefined
      ? refuse({ cause: `no route takes the connections for ${host}` })
      : { ...trace, answer };
  if (scheme === 'https' && certificate === undefined) {
    const failure = listener?.record.failure;
    const reason = failure === undefined ? certificateFailure({ type: 'missing' }, host).cause : failureText(failure);
    return refuse({ cause: TLS_FAILS + reason });
  }
  if (isRefusedPath(path)) {
    const cause = 'the path has an invalid percent-encoding, or an element "." or ".." other than a plain "/./"';
    return refuse({ status: 400, cause });
  }
  const allReadings = [...new Set([requests.path, ...otherReadings(path)])];
  const isOnPath = ({ pathRegex: source, hasOtherReadings }: Action | AccessRule): boolean => {
    const readings = hasOtherReadings === true ? allReadings : [requests.path];
    return source === undefined || readings.some((one) => router.matches({ source, prefix: '', isWhole: true }, one));
  };
  if (answer !== undefined) {
    const actions = answer.actions.filter((action) => applies(action, request) && isOnPath(action));
    const isUnrouted = resolution.route?.record.isUnrouted === true;
    return {
      ...trace,
      answer: { ...answer, access: answer.access.filter(isOnPath), actions },
      ...(isUnrouted && { nearest: nearest() }),
    };
  }
  const cause =
    listener === undefined || listener.record.host === '*'
      ? 'no rule matches this host and path'
      : `no rule of ${listener.record.host} matches`;
  return { ...refuse({ status: 404, cause }), nearest: nearest() };
}

/** An entry point takes no connections if all its listeners refuse them. */
function whyClosed({ index }: Router, entryPoint: string): Failure | undefined {
  const refuses = ({ record: { failure } }: Listener): boolean => failure !== undefined && failure.status === undefined;
  return every(index, 'listener', [entryPoint], refuses)
    ? first(index, 'listener', [entryPoint])?.record.failure
    : undefined;
}

function applies({ scheme, except }: Action, request: TrafficRequest): boolean {
  if (scheme !== undefined && scheme !== request.scheme) return false;
  return except === undefined || !new RegExp(except).test(`${request.method} ${request.target}`);
}

/** Of a repeated parameter, the first value counts. */
function parameters(query: string): readonly Condition[] {
  const given = new URLSearchParams(query);
  return [...new Set(given.keys())].map((name) => ({ name, value: given.get(name) ?? '' }));
}

/** The route that differs in the fewest parts. Among those, the one that shares most with the request. */
function nearestMiss(kinds: Kinds, router: Router, requests: Requests, listener?: Listener): NearMiss | undefined {
  const hosts = patternsOf(listener?.record.aliasOf ?? requests.host);
  const missOf = (route: Route): { route: Route; reason: string; distance: number } => {
    const { record } = route;
    const { host, path } = matchOf(record);
    const condition = router.missingCondition(record, requests);
    const misses: (false | readonly [number, string])[] = [
      !hosts.has(host) && [8 - 4 * similarity(host, requests.host), `its host is ${host}`],
      !router.coversPath(record, requests) && [
        3 - similarity(path, requests.path),
        `its path is ${record.pathType === 'exact' ? 'exactly ' : ''}${path}`,
      ],
      condition !== undefined && [1, `it needs ${condition}`],
      hosts.has(host) &&
        record.table !== listener?.record.table && [
          1.5,
          'it belongs to a listener or wildcard that does not get this host',
        ],
    ];
    const found = misses.filter((miss) => miss !== false);
    const distance = found.reduce((sum, [cost]) => sum + cost, 0);
    return { route, distance, reason: found.map(([, reason]) => reason).join(', and ') };
  };
  const misses = scan(router.index, 'route', [requests.entryPoint])
    .filter(({ record }) => record.isUnrouted !== true)
    .map(missOf);
  const [nearest] = misses.sort((a, b) => a.distance - b.distance || byPrecedence(a.route, b.route));
  if (nearest === undefined) return undefined;
  const { route, reason } = nearest;
  return { object: objectOf(kinds, route), rule: route.record.field, match: matchOf(route.record), reason };
}

/** The share of the longer text that is in a common start or end, from 0 to 1. */
function similarity(left: string, right: string): number {
  const shortest = Math.min(left.length, right.length);
  let start = 0;
  let end = 0;
  while (start < shortest && left[start] === right[start]) start++;
  while (start + end < shortest && left.at(-1 - end) === right.at(-1 - end)) end++;
  return (start + end) / Math.max(left.length, right.length, 1);
}
