import {
  httpRoute,
  routeApplication,
  routeCluster,
  type RouteOptions,
  SHARED_HOSTNAME,
} from '../../src/tools/bench/generate/routes.js';
import type { LogLine } from '../../test/support/log-lines.js';
import { cluster, ingress, type Manifest, placeOf } from '../data.js';
import { reviewOf } from '../review-request.js';
import { median, medianRatio } from '../statistics.js';
import { allEqual, atMost, reported, type Row } from '../table.js';
import { interleaved, SPARE, timeReview } from '../tls/review-rows.js';
import { configWith, manifestDirectory, serve, type Server } from '../tls/server.js';

/** Ten consecutive routes have every shape that the generator makes. */
const SHAPES = 10;
/** Without the grant, a route of a new namespace would be denied the shared hostname. */
const OPEN_HOSTNAME = { extraContext: { hostOwnership: { grants: { [SHARED_HOSTNAME]: ['*'] } } } };

/** The server's log records for the reviews of each shape. */
type Reviews = Record<'changed' | 'added', LogLine[]>;

export async function routeReviewRows(sizes = [300, 5_000]): Promise<readonly Row[]> {
  return [...(await workRows('', sizes, {})), ...(await workRows('-one-host', sizes, { sharedHostname: true }))];
}

async function workRows(suffix: string, sizes: readonly number[], options: RouteOptions): Promise<readonly Row[]> {
  const bySize: Reviews[] = [];
  for (const size of sizes) bySize.push(await reviewShapes(size, options));
  const instances = (['changed', 'added'] as const).map((change) => {
    const means = bySize.map(
      (reviews) => reviews[change].reduce((sum, line) => sum + Number(line['executed']), 0) / SHAPES,
    );
    const note = `${means.join(' and ')} at ${sizes.join(' and ')} routes; mean of ${SHAPES} reviews`;
    return allEqual(`route-${change}-instances${suffix}`, means, 'instances', note);
  });
  const all = bySize.flatMap(({ changed, added }) => [...changed, ...added]);
  const wide = all.filter((line) => line['checkScope'] !== 'change');
  const note = [`of these ${all.length} reviews`, ...new Set(wide.map((line) => line['checkScopeReason']))].join('; ');
  return [...instances, atMost(`route-unscoped-checks${suffix}`, wide.length, 0, 'checks', note)];
}

async function reviewShapes(size: number, options: RouteOptions): Promise<Reviews> {
  const settings = options.sharedHostname === true ? OPEN_HOSTNAME : {};
  const server = await serveWithSpares(routeCluster(size, options), size, settings);
  const reviews: Reviews = { changed: [], added: [] };
  for (let shape = 0; shape < SHAPES; shape++) {
    reviews.changed.push(await loggedReview(server, httpRoute(shape, 1, options), httpRoute(shape, 0, options)));
    reviews.added.push(await loggedReview(server, httpRoute(size + shape, 0, options), null));
  }
  await server.stop();
  return reviews;
}

/** Throws unless the route passes a check without a warning. A route that is not served would cost less. */
export async function loggedReview(server: Server, route: Manifest, before: Manifest | null): Promise<LogLine> {
  const body = reviewOf(before === null ? 'CREATE' : 'UPDATE', route, before, { dryRun: true });
  const { text } = await server.send({ path: '/validate', body });
  const { response } = JSON.parse(text) as { response: { uid: string; warnings?: string[] } };
  const line = await server.log.wait(({ uid }) => uid === response.uid);
  if (line['reason'] !== 'passed' || response.warnings?.length)
    throw new Error(`unexpected review: ${JSON.stringify(line)}`);
  return line;
}

export async function routeReviewTimeRow(size = 3_000): Promise<Row> {
  const routes = await serveWithSpares(routeCluster(size), size);
  const ingresses = await serveWithSpares(cluster(size), size);
  const times = await interleaved({
    route: (round) => timeReview(routes, httpRoute(size + round)),
    ingress: (round) => timeReview(ingresses, ingress(placeOf(size + round), 0)),
  });
  const both = `${median(times.route).toFixed(1)} ms against ${median(times.ingress).toFixed(1)} ms`;
  const note = `${both}; dry-run creates over HTTPS among ${size} of the same kind, no TLS Secrets, interleaved`;
  return reported('route-review-to-ingress', medianRatio(times.route, times.ingress), 'x', note);
}

/** Adds the Services and endpoints of the applications that the reviews create. */
function serveWithSpares(objects: readonly Manifest[], size: number, settings = {}): Promise<Server> {
  const spares = Array.from({ length: SPARE }, (_, at) => routeApplication(size + at).slice(1));
  return serve({ config: configWith(settings), resources: manifestDirectory([...objects, ...spares.flat()]) });
}
