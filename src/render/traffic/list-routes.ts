import type { Answer, DeclaredRoute } from '../protocol/traffic.js';
import { answerOf, answersAll, type Kinds, objectOf } from './answer.js';
import { routeFaultOf } from './certificate-faults.js';
import { type Handoff, sharingOf } from './handoffs.js';
import type { Listener, Requests, Resolution, Route, Router } from './router.js';
import { reversed, scan, type TrafficIndex } from './traffic-index.js';

/** One for its host, and one for each alias. */
export function describeRoute(kinds: Kinds, router: Router, route: Route): readonly DeclaredRoute[] {
  return hostsOf(router.index, route).map((host) => describe(kinds, router, route, host));
}

/** The host of a route, and its aliases. */
function hostsOf(index: TrafficIndex, { record: { entryPoint, host } }: Route): readonly string[] {
  return [...new Set([host, ...scan(index, 'alias', [entryPoint, host]).map(({ record }) => record.host)])];
}

/** Another listener's wildcard certificate may cover the host, so only its own counts. */
export function passesTlsThrough(index: TrafficIndex, { owner, record }: Listener): boolean {
  if (record.isStream !== true || record.scheme !== 'https') return false;
  return !scan(index, 'certificate', [record.entryPoint, reversed(record.host)]).some((one) => one.owner === owner);
}

/** Handoffs can bring a wildcard the hosts below it, even if the entry point that has the ports keeps the wildcard itself. */
function resolutionFor(router: Router, route: Route, requests: Requests): Resolution {
  const { entryPoint, host } = requests;
  const main = sharingOf(router.index, entryPoint)?.record.entryPoint ?? entryPoint;
  if (main === entryPoint || !host.startsWith('*')) return router.resolve(requests);
  const own = router.resolveAt(requests);
  if (host !== '*' || own.route !== route) return own;
  const shared = router.resolve(requests);
  if (shared.route === undefined || !router.takesAll(shared.route.record, requests)) return own;
  const bringsRequests = ({ record: { host: name, path } }: Handoff): boolean => {
    const all: Requests = path === undefined ? requests : { ...requests, path, pathType: 'exact', regex: undefined };
    // The entry point with the ports can keep the first label below a wildcard.
    const names = name.startsWith('*.') ? [name, `*.${name}`] : [name];
    return names.some((one) => router.resolve({ ...all, host: one }).route === route);
  };
  return scan(router.index, 'handoff', [main]).some(bringsRequests) ? own : shared;
}

function describe(kinds: Kinds, router: Router, route: Route, host: string): DeclaredRoute {
  const { entryPoint, table } = route.record;
  const requests = { ...route.record, host };
  const { listener, route: winner, handoff } = resolutionFor(router, route, requests);
  // Without a route, there would be no answer.
  const own = answerOf(kinds, router, requests, { listener, route }) as Answer;
  const failure = (table === listener?.record.table ? listener?.record.failure : undefined) ?? own.failure;
  const answer = {
    ...own,
    match: { ...own.match, host },
    certificate: listener?.record.scheme === 'http' ? undefined : own.certificate,
    failure,
  };
  const isPassthrough = listener !== undefined && passesTlsThrough(router.index, listener);
  const certificateFault = isPassthrough ? undefined : routeFaultOf(router, route, listener, host);
  const described = { entryPoint, answer, forwards: !own.actions.some(answersAll), isPassthrough, certificateFault };
  if (winner === route || (winner === undefined && failure !== undefined)) return described;
  const taker = winner ?? listener ?? handoff;
  const field = (winner ?? listener)?.record.field;
  return { ...described, shadowed: { by: taker && objectOf(kinds, taker), field } };
}
