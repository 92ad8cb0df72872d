// ingress-nginx's proxy-next-upstream and its limits, as HAProxy's retries.
import { sortBy, unique } from 'rendergate';
import { quote } from '../../common/fields.js';
import type { ParseContext } from '../../values/annotation.js';
import { integerOf } from '../../values/basic.js';
import { MAX_RETRIES, type Retries } from './model.js';

export interface NextUpstream {
  isOff: boolean;
  on: NonNullable<Retries['on']>;
  /** Requests of every method are repeated. */
  isAnyMethod: boolean;
}

const WORD = /^(error|timeout|invalid_header|http_(40[34]|429|50[0234])|non_idempotent|off)$/;
const DEFAULT_TRIES = 3;

export function parseNextUpstream(value: string, context: ParseContext): NextUpstream {
  const words = unique(value.toLowerCase().split(/\s+/));
  const unknown = words.find((word) => !WORD.test(word));
  if (unknown !== undefined) context.reject(`NGINX has no condition ${quote(unknown)}`);
  if (words.includes('http_429')) context.warn('AnnotationIgnored', 'http_429 of proxy-next-upstream is ignored');
  const codes = words.filter((word) => /^http_(?!429)/.test(word)).map((word) => Number(word.slice('http_'.length)));
  const isOff = words.includes('off');
  const on = {
    codes: sortBy(codes, (code) => code),
    timeout: words.includes('timeout'),
    invalid: words.includes('invalid_header'),
    skipsEmpty: !words.includes('error'),
  };
  return { isOff, on, isAnyMethod: words.includes('non_idempotent') && !isOff };
}

/** 0 means that there is no limit. */
export function parseRetryLimit(value: string, context: ParseContext): number {
  const limit = integerOf(value, context);
  return limit !== undefined && limit >= 0 ? limit : context.reject('is not a whole number of 0 or more');
}

/**
 * NGINX starts no attempt after `seconds`. HAProxy can only count, so it gets as many as would start if each timed out.
 * @param attemptSeconds How long an attempt waits for its response.
 */
export function retriesOf(
  next: NextUpstream | undefined,
  tries: number | undefined,
  seconds: number | undefined,
  attemptSeconds: number,
): Retries | undefined {
  if (next?.isOff) return { count: 0 };
  if (!next && tries === undefined) return undefined;
  const count = tries === 0 ? MAX_RETRIES : Math.min((tries ?? DEFAULT_TRIES) - 1, MAX_RETRIES);
  if (!next) return { count };
  const inTime = next.on.timeout && seconds ? Math.ceil(seconds / attemptSeconds) - 1 : count;
  const retries =
    inTime === 0 ? { count, on: { ...next.on, timeout: false } } : { count: Math.min(count, inTime), on: next.on };
  return { ...retries, isAnyMethod: next.isAnyMethod };
}
