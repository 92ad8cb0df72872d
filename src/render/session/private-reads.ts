import type { RenderConfig } from '../../config/render-config.js';
import { aliasOf, parseInputKey } from '../protocol/keys.js';

/** Publications and fetched content may contain secrets too. */
const PERHAPS_SECRET: ReadonlySet<string> = new Set(['select', 'values', 'http']);

/**
 * Whether one of these reads may have returned a Secret's content. If so, faults show no values, because they go to
 * users who may edit an Ingress without being allowed to read Secrets.
 */
export function mayBePrivate({ watchedResources }: RenderConfig, reads: readonly string[]): boolean {
  return reads.some((input) => {
    const [kind = '', alias = ''] = parseInputKey(input);
    if (PERHAPS_SECRET.has(kind)) return true;
    return watchedResources.some((resource) => resource.alias === aliasOf(alias) && resource.kind === 'Secret');
  });
}
