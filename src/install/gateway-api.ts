import { controllerAlias } from '../config/resources/controller-resources.js';
import type { RenderConfig } from '../config/render-config.js';
import { type InstallOptions, type Manifest, metadata, NAME } from './manifest.js';

/** Whether the configuration has the shipped Gateway API support. */
export function servesGateways({ watchedResources }: RenderConfig): boolean {
  return watchedResources.some(({ alias }) => alias === controllerAlias('gatewayOwner'));
}

/** An empty ConfigMap that owns the Services of all Gateways, so that the garbage collector deletes them with it. */
export function gatewayOwner(config: RenderConfig, { namespace }: InstallOptions): Manifest[] {
  if (!servesGateways(config)) return [];
  return [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: metadata(`${NAME}-gateways`, namespace) }];
}

/** Only on request, because `kubectl apply` fails for it in a cluster without the CRD. */
export function gatewayClass(config: RenderConfig, { fullname, values }: InstallOptions): Manifest[] {
  const { controller } = config.extraContext;
  const { create, name } = values.gatewayClass;
  if (create !== true || typeof controller !== 'string' || !servesGateways(config)) return [];
  return [
    {
      apiVersion: 'gateway.networking.k8s.io/v1',
      kind: 'GatewayClass',
      metadata: metadata(name || fullname),
      spec: { controllerName: controller },
    },
  ];
}
