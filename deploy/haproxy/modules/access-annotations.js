/** @import { Annotation } from './types.js' */
import { ANNOTATIONS, NGINX_PREFIX, PREFIX } from './annotation-table.js';
import { featureOf, isNeutral } from './foreign-annotations.js';

/**
 * The sorted keys of the annotations that restrict access: rendergate's, ingress-nginx's and other controllers'.
 * Another controller's annotation is left out if its value restricts nothing, such as "off".
 * @param {Record<string, unknown> | null | undefined} annotations
 * @returns {string[]}
 */
export function accessAnnotationKeys(annotations) {
  return Object.entries(annotations ?? {})
    .filter(([key, value]) => value !== null && restrictsAccess(key, value))
    .map(([key]) => key)
    .sort();
}

/**
 * @param {string} key
 * @param {unknown} value
 */
function restrictsAccess(key, value) {
  if (key.startsWith(PREFIX)) return accessRows().some(({ name }) => key === PREFIX + name);
  const isCompatible =
    key.startsWith(NGINX_PREFIX) &&
    accessRows().some(({ nginx }) => nginx?.names.includes(key.slice(NGINX_PREFIX.length)));
  return (isCompatible || featureOf(key) !== undefined) && !isNeutral(key, value);
}

function accessRows() {
  return /** @type {Annotation[]} */ (Object.values(ANNOTATIONS)).filter(({ access }) => access);
}
