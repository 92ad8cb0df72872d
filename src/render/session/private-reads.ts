import type { RenderConfig } from '../../config/render-config.js';
import { aliasOf, parseInputKey } from '../protocol/keys.js';

/** Publications and fetched content may contain secrets too. */
const PERHAPS_SECRET: ReadonlySet<string> = new Set(['select', 'values', 'http']);

/**
 * Whether one of these reads may have returned a Secret's content. If so, faults show no values, because they go to
 * users who may edit an Ingress without being allowed to read Secrets.
 */
export function mayBePrivate(config: RenderConfig, reads: readonly string[]): boolean {
  return reads.some((input) => {
    const [kind = '', alias = ''] = parseInputKey(input);
    return PERHAPS_SECRET.has(kind) || isSecretAlias(config, alias);
  });
}

export function isSecretAlias({ watchedResources }: RenderConfig, alias: string): boolean {
  return watchedResources.some((resource) => resource.alias === aliasOf(alias) && resource.kind === 'Secret');
}
