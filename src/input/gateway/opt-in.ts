import { isSameKind } from '../../config/resources/ownership.js';
import type { RenderConfig, WatchedResource } from '../../config/render-config.js';
import { gatewayFamily, withoutSupporting } from '../../manifests/gateway-kinds.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import type { InputOptions } from '../options.js';
import { readInput, type ReadOptions } from '../read-input.js';
import { examples, titleOf, warn } from '../summary.js';
import type { TypeMeta } from '../schemas.js';
import { gatewayController, namedOwner } from './gateways.js';

export const NO_GATEWAY_CLASS =
  'the input has no GatewayClass of rendergate; if rendergate serves Gateway API, pass --gateway NAMESPACE/NAME or --gateway-class NAME';

type InputPaths = InputOptions & { readonly filename?: readonly string[]; readonly flag?: ReadOptions['flag'] };

export interface InputConfig extends RenderConfig {
  /** The resources that `configForInput` has removed. */
  readonly excluded?: readonly WatchedResource[];
}

/**
 * The configuration to read manifests with. The Gateway API objects of a repository may be another controller's, and
 * then must not fail a command. So their kinds are watched only if an option or a GatewayClass names this controller.
 */
export function configForInput(options: InputPaths, config: RenderConfig): InputConfig {
  const controller = gatewayController(config);
  if (controller === undefined || (options.gateway ?? options.gatewayClass) !== undefined) return config;
  if (hasOwnClass(options, config, ['GatewayClass'])) return config;
  const excluded = gatewayFamily(config.watchedResources);
  const watchedResources = withoutSupporting(config.watchedResources).filter(
    (one) => !excluded.some((other) => isSameKind(one, other)),
  );
  return { ...config, watchedResources, excluded };
}

/** Whether the input has a class of one of these kinds that names this controller. */
export function hasOwnClass(options: InputPaths, config: RenderConfig, kinds: readonly string[]): boolean {
  const controller = String(gatewayController(config));
  // JSON may escape the slash.
  const containing = controller.replace(/\/.*/, '');
  const hasClass = (flag: ReadOptions['flag'], paths: readonly string[] = []): boolean =>
    paths
      .flatMap((path) => readInput(path, { ...options, flag, watched: [], namespace: undefined, containing }).objects)
      .some((object) => kinds.includes(object.kind) && namedOwner(object, config) === controller);
  return hasClass(options.flag ?? '-f', options.filename) || hasClass('--resources', options.resources);
}

export function isExcluded(type: TypeMeta, { excluded = [] }: InputConfig): boolean {
  return excluded.some((one) => isSameKind(one, type));
}

/** Names the Gateway API objects that `configForInput` has excluded. */
export function warnNotChecked(objects: readonly ManifestObject[]): void {
  if (objects.length > 0)
    warn(`Gateway API objects were not checked (${examples(objects.map(titleOf))}): ${NO_GATEWAY_CLASS}`);
}
