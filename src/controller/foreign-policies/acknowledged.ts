import type { Annotations, Optional } from '../common/kubernetes.js';
import { foreignRuleOf } from './controllers.js';

/** Lists the policies, middlewares, plugins and the like without which an object may be served. */
export const ACKNOWLEDGED = 'rendergate.dev/acknowledged-policies';

export function acknowledgedIn(annotations: Optional<Annotations>): string[] {
  return namesIn(annotations?.[ACKNOWLEDGED]);
}

/** Whether the annotation is the acknowledgement, or names only objects that are acknowledged. */
export function isAcknowledged(key: string, annotations: Optional<Annotations>): boolean {
  if (!foreignRuleOf(key)?.lists) return key === ACKNOWLEDGED;
  const acknowledged = acknowledgedIn(annotations);
  return namesIn(annotations?.[key]).every((name) => acknowledged.includes(name));
}

/** The fix for an annotation that can be acknowledged. */
export function acknowledgementFix(key: string): string | undefined {
  const noun = foreignRuleOf(key)?.lists;
  return noun && `replace each ${noun} that restricts access, then list them all in ${ACKNOWLEDGED}`;
}

function namesIn(value: Optional<string>): string[] {
  return String(value ?? '').match(/[^\s,]+/g) ?? [];
}
