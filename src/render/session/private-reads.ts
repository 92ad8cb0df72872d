import type { RenderConfig } from '../../config/render-config.js';
import { aliasOf, parseInputKey } from '../protocol/keys.js';

/** What others publish, and what a URL gives, may be secret all the same. */
const PERHAPS_SECRET: ReadonlySet<string> = new Set(['select', 'values', 'http']);

/**
 * Whether one of these reads may have given a Secret's content. Messages about what a template has made of it go to people
 * who may change an Ingress, and not read Secrets: then they show no values.
 */
export function mayBePrivate({ watchedResources }: RenderConfig, reads: readonly string[]): boolean {
  return reads.some((input) => {
    const [kind = '', alias = ''] = parseInputKey(input);
    if (PERHAPS_SECRET.has(kind)) return true;
    return watchedResources.some((resource) => resource.alias === aliasOf(alias) && resource.kind === 'Secret');
  });
}
