import type { Annotations, Optional } from '../common/kubernetes.js';
import { FEATURES } from '../features/table.js';
import { isOwn } from '../values/prefixes.js';
import { featureOf, isNeutral } from './foreign.js';
import { nginxRow, ownRow, type Settings } from './table.js';

/**
 * The sorted keys of the annotations that restrict access: rendergate's, ingress-nginx's and other controllers'.
 * Another controller's annotation is left out if its value restricts nothing, such as "off".
 */
export function accessAnnotationKeys(annotations: Optional<Annotations>): string[] {
  return Object.entries(annotations ?? {})
    .filter(([key, value]) => value !== null && restrictsAccess(key, value))
    .map(([key]) => key)
    .sort();
}

function restrictsAccess(key: string, value: Optional<string>): boolean {
  if (isOwn(key)) return ownRow(key)?.access === true;
  const isCompatible = nginxRow(key)?.access === true;
  return (isCompatible || featureOf(key) !== undefined) && !isNeutral(key, value);
}

/** Whether raw lines of HAProxy have an action that can keep a client from the Service. */
export function mayRefuse(lines: Optional<string>): boolean {
  return /\b(auth|deny|redirect|reject|return|silent-drop|tarpit)\b/.test(String(lines ?? ''));
}

/** The keys of the settings that restrict access. */
export function accessSettings(settings: Settings): string[] {
  return Object.keys(settings).filter((key) => FEATURES.some(({ annotations }) => annotations?.[key]?.access));
}
