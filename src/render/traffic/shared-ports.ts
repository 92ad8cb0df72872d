// Entry points that share their ports get the same requests, so a comparison has to look at each request once.
import { sharingOf } from './handoffs.js';
import type { Requests, Route, Router } from './router.js';
import { first, reversed, scan, type TrafficDiff, TrafficDraft, type TrafficIndex } from './traffic-index.js';

/**
 * The same requests at the entry points where two renders are compared. Those are the ones that a handoff leads to, if one
 * of their routes is involved, because each scheme has its own routes there.
 * @param isNewHost Whether requests that leave a route for any host count as those of a new host.
 */
export function comparedAs(
  requests: Requests,
  before: Router,
  after: Router,
  isNewHost: (requests: Requests) => boolean,
): readonly Requests[] {
  const [was, is] = [before, after].map(({ index }) => sharingOf(index, requests.entryPoint)?.record);
  if (was === undefined || is === undefined || was.to.http !== is.to.http) return [requests];
  const at = (entryPoint: string): Requests => ({ ...requests, entryPoint });
  const ownRoute = (router: Router, entryPoint: string): Route | undefined => {
    const { route } = router.resolve(at(entryPoint));
    return route?.record.entryPoint === entryPoint ? route : undefined;
  };
  const isInvolved = (entryPoint: string): boolean => {
    if (ownRoute(after, entryPoint) !== undefined) return true;
    const former = ownRoute(before, entryPoint);
    if (former === undefined) return false;
    const leavesAnyHost = former.record.host === '*' && requests.host !== '*' && after.has(former);
    return !leavesAnyHost || !isNewHost(at(entryPoint));
  };
  const hasHttps = isInvolved(is.to.https);
  if (!hasHttps && !isInvolved(is.to.http)) return [at(is.entryPoint)];
  const hasCertificate = [before, after].some(
    (router) => router.certificate(is.entryPoint, requests.host) !== undefined,
  );
  return hasHttps || hasCertificate || was.isOffloaded === true ? [at(is.to.http), at(is.to.https)] : [at(is.to.http)];
}

/**
 * Such as `*.*.example.com`, if the entry point that has the shared ports keeps only the first label below that wildcard.
 * The deeper names then have routes of their own.
 */
export function deeperNamesOf(router: Router, entryPoint: string, host: string): readonly string[] {
  const main = sharingOf(router.index, entryPoint)?.record.entryPoint;
  if (main === undefined || !host.startsWith('*.')) return [];
  const listener = router.listener(main, host)?.record;
  return listener?.host === host && listener.isSingleLabel === true ? [`*.${host}`] : [];
}

/**
 * On a shared HTTPS port, a wildcard without a certificate still serves the names below it that have one. Returns the
 * requests for one such name that reach the same route.
 */
export function certifiedExample(requests: Requests, route: Route, router: Router): Requests | undefined {
  const { entryPoint, host } = requests;
  const sharing = sharingOf(router.index, entryPoint)?.record;
  if (sharing?.to.https !== entryPoint || !host.startsWith('*')) return undefined;
  if (router.certificate(entryPoint, host) !== undefined) return undefined;
  const below = scan(router.index, 'certificate', [sharing.entryPoint], reversed(host).slice(0, -1));
  return below
    .map(({ record }) => ({ ...requests, host: record.host }))
    .find((one) => router.resolve(one).route === route);
}

/** The ports stay if the entry points that share them come or go. So the render without those gets the handoff of `*` too. */
export function withSamePorts(diff: TrafficDiff): TrafficDiff {
  let { was, is } = diff;
  for (const { kind, declaration, change } of diff.differences) {
    if (kind !== 'handoff' || declaration.record.host !== '*') continue;
    const { entryPoint, to } = declaration.record;
    const withHandoff = (index: TrafficIndex): TrafficIndex => {
      const hasOwnPorts = [to.http, to.https].some((one) => first(index, 'listener', [one]) !== undefined);
      if (hasOwnPorts || sharingOf(index, entryPoint) !== undefined) return index;
      const draft = new TrafficDraft(index);
      draft.install([], [declaration]);
      return draft.toIndex();
    };
    if (change === 'added') was = withHandoff(was);
    if (change === 'removed') is = withHandoff(is);
  }
  return { ...diff, was, is };
}
