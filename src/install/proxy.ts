// An install has HAProxy only if its configuration renders haproxy.cfg. The chart's counterpart is `rendergate.hasProxy`.
import { MAIN_FILE, type RenderConfig } from '../config/render-config.js';
import { valueAt } from '../config/schema/schema-issues.js';
import type { InstallOptions } from './manifest.js';
import type { Values } from './values-schema.js';
import { overlay } from './values.js';

/** What an install without HAProxy turns off, whatever the values say. */
export const WITHOUT_PROXY = {
  routeReports: { enabled: false },
  ingressClass: { create: false, compatibility: '' },
  haproxy: { hostNetwork: false, hostPort: { enabled: false }, autoscaling: { enabled: false } },
};

/** Matches the expression of an alert that needs the metrics of the HAProxy Pods. */
export const PROXY_METRICS = 'haproxy_|rendergate_proxy_|rendergate_leader_seen_';

export function hasProxy({ outputs }: RenderConfig): boolean {
  return outputs.some(({ name }) => name === MAIN_FILE);
}

/** The same for a document that is not parsed yet. */
export function describesProxy(document: unknown): boolean {
  return [['extends'], ['outputs', MAIN_FILE]].some((path) => valueAt(document, ['spec', ...path]) !== undefined);
}

export function effectiveOptions(config: RenderConfig, options: InstallOptions): InstallOptions {
  return hasProxy(config)
    ? options
    : {
        ...options,
        values: { ...(overlay(options.values, WITHOUT_PROXY, 'keep') as Values), extraIngressClasses: {} },
      };
}
