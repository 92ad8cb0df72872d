import type { RenderConfig } from '../../config/render-config.js';
import type { InputOptions } from '../../input/options.js';
import { loadServedResources } from '../../input/resources.js';
import { acceptsOf } from '../../manifests/embedded-cluster.js';
import { placesOf } from '../../manifests/manifest-set.js';
import { parseManifests } from '../../manifests/manifest.js';
import type { OfflineCluster } from '../../manifests/offline-cluster.js';
import { valuesAt } from '../../store/json-path.js';
import { UsageError } from '../../util/usage-error.js';
import { cluster as plainCluster, type Manifest } from './generate/objects.js';
import { routeCluster, type RouteOptions } from './generate/routes.js';

export interface WorkloadOptions extends InputOptions, RouteOptions {
  readonly routes?: number;
  readonly ingresses?: number;
  readonly tls?: boolean;
}

/** The field in which a class names its controller. */
const CONTROLLER_FIELDS: ReadonlyMap<unknown, string> = new Map([
  ['IngressClass', 'controller'],
  ['GatewayClass', 'controllerName'],
]);

const INGRESSES = { flag: '--ingresses', kind: 'Ingress', plural: 'Ingresses' };
const ROUTES = { flag: '--routes', kind: 'HTTPRoute', plural: 'HTTPRoutes' };

/** The objects of `--resources`, plus the generated ones. */
export async function loadWorkload(options: WorkloadOptions, config: RenderConfig): Promise<OfflineCluster> {
  const { ingresses, routes, tls = false } = options;
  if (tls && ingresses === undefined)
    throw new UsageError('--tls applies to generated Ingresses; add --ingresses COUNT');
  if (options.sharedHostname === true && routes === undefined)
    throw new UsageError('--shared-hostname applies to generated HTTPRoutes; add --routes COUNT');
  const { cluster, summary, objects } = loadServedResources(options, config);
  if (options.resources.length > 0) summary.print();
  if (summary.has('unreadable')) throw new UsageError('--resources has unreadable manifests; repair or remove them');
  if ((ingresses ?? routes) === undefined && objects.length === 0)
    throw new UsageError('there are no objects to measure; pass --resources PATH, or --ingresses 300 to generate some');
  await generate(cluster, config, options);
  return cluster;
}

async function generate(cluster: OfflineCluster, config: RenderConfig, options: WorkloadOptions): Promise<void> {
  const { ingresses, routes, tls = false } = options;
  if (ingresses !== undefined) {
    process.stderr.write(`generating: ${ingresses} Ingresses${tls ? ' and certificates' : ''}\n`);
    // Loading the TLS module generates a key.
    const manifests = tls ? (await import('./generate/tls.js')).tlsCluster(ingresses, 0) : plainCluster(ingresses);
    add(cluster, config, manifests, INGRESSES);
  }
  if (routes !== undefined) {
    process.stderr.write(`generating: ${routes} HTTPRoutes\n`);
    add(cluster, config, routeCluster(routes, options), ROUTES);
  }
}

function add(
  cluster: OfflineCluster,
  config: RenderConfig,
  manifests: readonly Manifest[],
  { flag, kind, plural }: typeof ROUTES,
): void {
  if (!config.watchedResources.some((resource) => resource.kind === kind))
    throw new UsageError(`${flag} needs a configuration that watches ${plural}; pass your objects with --resources`);
  const accepts = acceptsOf(config.watchedResources);
  const [controller] = valuesAt(config.extraContext, ['controller']);
  for (const manifest of manifests) {
    const field = CONTROLLER_FIELDS.get(manifest['kind']);
    const isClass = field !== undefined && controller !== undefined;
    const text = JSON.stringify(isClass ? { ...manifest, spec: { [field]: controller } } : manifest);
    const places = parseManifests(text, 'generated.json').objects.flatMap((object) => placesOf(object, accepts));
    if (manifest['kind'] === kind && places.length === 0)
      throw new UsageError(
        `the configuration's selectors exclude the generated ${plural}; pass your objects with --resources`,
      );
    // The user's objects take precedence.
    cluster.apply(places.filter((place) => cluster.get(place) === undefined));
  }
}
