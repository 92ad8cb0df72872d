import { EXTERNAL_AUTH_ANNOTATIONS } from '../features/external-auth/annotations.js';
import { MESSAGE_ANNOTATIONS } from '../features/nginx-snippets/feature.js';
import { PASSTHROUGH_ANNOTATIONS } from '../features/passthrough/feature.js';
import { POLICY_ANNOTATIONS } from './rows/policy.js';
import { ROUTING_ANNOTATIONS } from './rows/routing.js';
import { TLS_ANNOTATIONS } from '../features/client-certificates/annotations.js';
import { UPSTREAM_ANNOTATIONS } from '../features/upstream/annotations.js';

export const PREFIX = 'rendergate.dev/';
export const NGINX_PREFIX = 'nginx.ingress.kubernetes.io/';

/**
 * Every annotation, keyed by the setting that templates read. Rows are validated in this order.
 * `npm run manifests` generates docs/reference/annotations.md and docs/reference/ingress-nginx.md from this table.
 */
export const ANNOTATIONS = {
  ...TLS_ANNOTATIONS,
  ...PASSTHROUGH_ANNOTATIONS,
  ...POLICY_ANNOTATIONS,
  ...EXTERNAL_AUTH_ANNOTATIONS,
  ...ROUTING_ANNOTATIONS,
  ...UPSTREAM_ANNOTATIONS,
  ...MESSAGE_ANNOTATIONS,
};

export function isOwn(key: string): boolean {
  return key.startsWith(PREFIX);
}

export const COMPATIBILITY = 'rendergate.dev/compatibility';
