import type { HttpNeed } from '../../render/protocol/need.js';
import type { StoredQuarantine } from '../../render/protocol/objects.js';
import { NO_CONTENT } from '../../store/http-store.js';
import type { EngineOptions } from '../offline/engine.js';

export const URLS_NOT_FETCHED = 'the templates read URLs, which this command does not fetch';

/** For an engine that starts from an install's quarantine and fetches no URL. A URL that a template reads adds a gap. */
export function readOnlyInputs(
  stored: StoredQuarantine | undefined,
  gaps: Set<string>,
): Pick<EngineOptions, 'quarantine' | 'urls'> {
  const provide = (needs: readonly HttpNeed[]) => {
    gaps.add(URLS_NOT_FETCHED);
    return Promise.resolve(needs.map(({ key }) => ({ kind: 'http', key, content: NO_CONTENT }) as const));
  };
  return { quarantine: { read: () => stored, write: () => undefined }, urls: { provide } };
}
