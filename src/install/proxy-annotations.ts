// Annotations that make a cloud's load balancer send the PROXY protocol. The chart does the same in templates/_warnings.tpl.
import { fieldName } from '../config/mistakes/diagnostics.js';
import type { RenderConfig } from '../config/render-config.js';
import { valueAt } from '../config/schema/schema-issues.js';
import { hasProxy } from './proxy.js';
import type { Values } from './values-schema.js';

export const PROXY_ANNOTATION = {
  /** Matches `KEY=VALUE` in lower case. Each cloud has its own key, and AWS also has an attribute within a value. */
  pattern: String.raw`(proxy[-_]?protocol|ppv2)[\w.-]*=(\*|true|on\b|v?[1-9])`,
  message:
    'makes the load balancer send the PROXY protocol, which HAProxy does not expect, so its requests fail; ' +
    'set extraContext.proxyProtocol.enabled to true, or remove the annotation',
};

export function acceptsProxyProtocol({ extraContext }: RenderConfig): boolean {
  const options = [valueAt(extraContext, ['bind', 'options'])].flat();
  return valueAt(extraContext, ['proxyProtocol', 'enabled']) === true || options.includes('accept-proxy');
}

export function proxyAnnotationWarnings(config: RenderConfig, { service, renderConfig }: Values): string[] {
  if (renderConfig !== '' || !hasProxy(config) || acceptsProxyProtocol(config)) return [];
  return [
    ...warningsFor(['service'], service.annotations),
    ...(service.internal.enabled ? warningsFor(['service', 'internal'], service.internal.annotations) : []),
  ];
}

function warningsFor(path: readonly string[], annotations: Readonly<Record<string, string>>): string[] {
  const pattern = new RegExp(PROXY_ANNOTATION.pattern);
  return Object.entries(annotations)
    .filter(([key, value]) => pattern.test(`${key}=${value}`.toLowerCase()))
    .map(([key]) => `${fieldName([...path, 'annotations', key])} ${PROXY_ANNOTATION.message}`);
}
