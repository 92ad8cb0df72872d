import type { Annotations, Optional } from '../common/kubernetes.js';
import { featureOf, isNeutral } from './foreign.js';
import type { Settings } from './read.js';
import { ANNOTATIONS, NGINX_PREFIX, PREFIX } from './table.js';
import type { Annotation } from '../values/annotation.js';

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
  if (key.startsWith(PREFIX)) return accessRows().some(({ name }) => key === PREFIX + name);
  const isCompatible =
    key.startsWith(NGINX_PREFIX) &&
    accessRows().some(({ nginx }) => nginx?.names.includes(key.slice(NGINX_PREFIX.length)));
  return (isCompatible || featureOf(key) !== undefined) && !isNeutral(key, value);
}

function accessRows(): Annotation[] {
  return (Object.values(ANNOTATIONS) as Annotation[]).filter(({ access }) => access);
}

/** The keys of the settings that restrict access. */
export function accessSettings(settings: Settings): string[] {
  const rows: Record<string, Annotation | undefined> = ANNOTATIONS;
  return Object.keys(settings).filter((key) => rows[key]?.access);
}
