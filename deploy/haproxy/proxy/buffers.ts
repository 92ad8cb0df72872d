// HAProxy fills a buffer with a message's headers and body, except for tune.maxrewrite bytes. Rules that add more than
// that work for small messages, and fail with a 500 for large ones.
import type { ExtraContext } from '../common/settings.js';

// HAProxy's defaults: the limit for received headers, and the reserve, which the frontend's own headers use.
const RECEIVED = 15360;
const RESERVED = 1024;
// One header value of an HTTPRoute can have 4,096 characters.
const FOR_FILTERS = 6144;
// 32 kB of headers, and HAProxy's index of them.
const LARGE_RECEIVED = 33792;
// An authentication service can add three cookies of 4 kB to a response.
const LARGE_RESERVED = 15360;

type BufferSettings = { 'tune.bufsize': number; 'tune.maxrewrite': number };

/** The global settings that make room for the filters of HTTPRoutes, unless the operator has chosen others. */
export function bufferSettings(extraContext: ExtraContext): BufferSettings {
  return fit(extraContext, RECEIVED, RESERVED + FOR_FILTERS, RESERVED);
}

/**
 * Like bufferSettings, for 32 kB of headers.
 * @param hasFilters Whether to keep the room for filters even if the operator's buffers then hold less than 32 kB.
 */
export function largeBufferSettings(extraContext: ExtraContext, hasFilters: boolean): BufferSettings {
  const least = hasFilters ? bufferSettings(extraContext)['tune.maxrewrite'] : RESERVED;
  return fit(extraContext, LARGE_RECEIVED, LARGE_RESERVED, least);
}

/** If the operator has set the size, the reserve gets what the received headers leave, within its bounds. */
function fit({ global }: ExtraContext, received: number, mostReserved: number, leastReserved: number): BufferSettings {
  const size = Number(global?.['tune.bufsize']);
  const spare = size ? Math.max(size - received, leastReserved) : Infinity;
  const reserve = Number(global?.['tune.maxrewrite']) || Math.min(mostReserved, spare);
  const total = size || reserve + Math.max(received, reserve);
  // HAProxy reserves at most half of a buffer.
  return { 'tune.bufsize': total, 'tune.maxrewrite': Math.min(reserve, Math.floor(total / 2)) };
}

/** The bytes that filters can add to one message. */
export function filterSpace(extraContext: ExtraContext): number {
  const reserve = bufferSettings(extraContext)['tune.maxrewrite'];
  return Math.max(reserve - RESERVED, Math.floor(reserve / 2));
}

/** The bytes of a received message that one buffer holds, whether or not a Gateway is served. */
export function receivedSpace(extraContext: ExtraContext, isLarge: boolean): number {
  const settings = isLarge ? largeBufferSettings(extraContext, true) : bufferSettings(extraContext);
  return settings['tune.bufsize'] - settings['tune.maxrewrite'];
}

/** A tune.bufsize that holds headers of this size. */
export function bufferSizeFor({ global }: ExtraContext, headers: number): number {
  return headers + (LARGE_RECEIVED - 32768) + (Number(global?.['tune.maxrewrite']) || LARGE_RESERVED);
}
