// Entry points that share their ports get the same requests, so a comparison has to look at each request once.
import { sharingOf } from './handoffs.js';
import type { Requests, Route, Router } from './router.js';

/**
 * The same requests at the entry points where two renders are compared. Those are the ones that a handoff leads to, if one
 * of their routes is involved, because each scheme has its own routes there.
 */
export function comparedAs(requests: Requests, before: Router, after: Router): readonly Requests[] {
  const [was, is] = [before, after].map(({ index }) => sharingOf(index, requests.entryPoint)?.record);
  if (was === undefined || is === undefined || was.to.http !== is.to.http) return [requests];
  const at = (entryPoint: string): Requests => ({ ...requests, entryPoint });
  const ownRoutes = (router: Router, entryPoint: string): Route[] => {
    const { route } = router.resolve(at(entryPoint));
    return route?.record.entryPoint === entryPoint ? [route] : [];
  };
  // A new host always leaves the routes for any host, which is an ordinary change.
  const hadThem = (route: Route): boolean => route.record.host !== '*' || requests.host === '*' || !after.has(route);
  const [http, https] = [is.to.http, is.to.https].map(
    (entryPoint) => ownRoutes(before, entryPoint).some(hadThem) || ownRoutes(after, entryPoint).length > 0,
  );
  if (!http && !https) return [at(is.entryPoint)];
  const hasTls = [before, after].some((router) => router.certificate(is.entryPoint, requests.host) !== undefined);
  return https || hasTls ? [at(is.to.http), at(is.to.https)] : [at(is.to.http)];
}
