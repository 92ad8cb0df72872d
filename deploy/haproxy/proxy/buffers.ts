// HAProxy fills a buffer with a message's headers and body, except for tune.maxrewrite bytes. Rules that add more than
// that work for small messages, and fail with a 500 for large ones.
import type { ExtraContext } from '../common/settings.js';

// HAProxy's defaults: the limit for received headers, and the reserve, which the frontend's own headers use.
const RECEIVED = 15360;
const RESERVED = 1024;
// One header value of an HTTPRoute can have 4,096 characters.
const FOR_FILTERS = 6144;

/** The global settings that make room for the filters of HTTPRoutes, unless the operator has chosen others. */
export function bufferSettings({ global }: ExtraContext): { 'tune.bufsize': number; 'tune.maxrewrite': number } {
  const size = Number(global?.['tune.bufsize']);
  const spare = size ? Math.max(size - RECEIVED, RESERVED) : Infinity;
  const reserve = Number(global?.['tune.maxrewrite']) || Math.min(RESERVED + FOR_FILTERS, spare);
  const total = size || reserve + Math.max(RECEIVED, reserve);
  // HAProxy reserves at most half of a buffer.
  return { 'tune.bufsize': total, 'tune.maxrewrite': Math.min(reserve, Math.floor(total / 2)) };
}

/** The bytes that filters can add to one message. */
export function filterSpace(extraContext: ExtraContext): number {
  const reserve = bufferSettings(extraContext)['tune.maxrewrite'];
  return Math.max(reserve - RESERVED, Math.floor(reserve / 2));
}
