import type { Annotations, Optional } from '../common/kubernetes.js';

/** Lists the policies and Traefik middlewares without which an object may be served. */
export const ACKNOWLEDGED = 'rendergate.dev/acknowledged-policies';

const MIDDLEWARES = 'traefik.ingress.kubernetes.io/router.middlewares';

export function acknowledgedIn(annotations: Optional<Annotations>): string[] {
  return namesIn(annotations?.[ACKNOWLEDGED]);
}

/** Whether the annotation is the acknowledgement, or names only middlewares that are acknowledged. */
export function isAcknowledged(key: string, annotations: Optional<Annotations>): boolean {
  if (key !== MIDDLEWARES) return key === ACKNOWLEDGED;
  const acknowledged = acknowledgedIn(annotations);
  return namesIn(annotations?.[key]).every((name) => acknowledged.includes(name));
}

/** The fix for an annotation that can be acknowledged. */
export function acknowledgementFix(key: string): string | undefined {
  return key === MIDDLEWARES
    ? `replace each middleware that restricts access, then list them all in ${ACKNOWLEDGED}`
    : undefined;
}

function namesIn(value: Optional<string>): string[] {
  return String(value ?? '').match(/[^\s,]+/g) ?? [];
}
