export const PREFIX = 'rendergate.dev/';
export const NGINX_PREFIX = 'nginx.ingress.kubernetes.io/';
export const COMPATIBILITY = 'rendergate.dev/compatibility';
export const IMPLEMENTATION_SPECIFIC = 'rendergate.dev/implementation-specific';

export function isOwn(key: string): boolean {
  return key.startsWith(PREFIX);
}

export const CLASS_ANNOTATION = 'kubernetes.io/ingress.class';
