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

export function gatewayClassName({ fullname, values }: InstallOptions): string {
  return values.gatewayClass.name || fullname;
}

/** Only on request, because `kubectl apply` fails for it in a cluster without the CRD. */
export function gatewayClass(config: RenderConfig, options: InstallOptions): Manifest[] {
  const { controller } = config.extraContext;
  const { create } = options.values.gatewayClass;
  const isWanted = create === 'auto' ? options.values.sharedGateway.create : create;
  if (!isWanted || typeof controller !== 'string' || !servesGateways(config)) return [];
  return [
    {
      apiVersion: 'gateway.networking.k8s.io/v1',
      kind: 'GatewayClass',
      metadata: metadata(gatewayClassName(options)),
      spec: { controllerName: controller },
    },
  ];
}
