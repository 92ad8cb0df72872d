// The field `retry` of a rule. A rule is served without the parts that HAProxy cannot apply.
import { fail, sortBy, unique } from 'rendergate';
import { listOf, parseList, parseMapping } from '../../common/fields.js';
import type { HttpRule } from '../../common/gateway-api.js';
import type { ExtraContext } from '../../common/settings.js';
import { IGNORED, type Report } from '../filter.js';
import { MAX_TIMEOUT, readDuration, type RuleTimeouts } from './filter.js';
import { MAX_RETRIES } from './model.js';

export type RetryFilter = {
  /** The attempts after the first one. */
  count: number;
  codes: number[];
  /** An attempt that exceeds `Filters.timeout` is repeated. */
  onTimeout?: true;
  /** The time for all attempts, in milliseconds. */
  total?: number;
};

/** Those that `retry-on` accepts in every supported version. */
const CODES = [401, 403, 404, 408, 425, 500, 501, 502, 503, 504];
// The CRD allows each code from 400 to 599 once.
const MAX_CODES = 200;
const DEFAULT_RETRIES = 3;
/** The frontend allows no second attempt for other methods, once the request has been sent. */
const SAFE_METHODS: readonly unknown[] = ['GET', 'HEAD', 'OPTIONS'];

export function readRetry(
  { lua }: ExtraContext,
  rule: HttpRule,
  { request = MAX_TIMEOUT, backendRequest = MAX_TIMEOUT }: RuleTimeouts,
  ruleField: string,
  report: Report,
): RetryFilter {
  const field = `${ruleField}.retry`;
  const { attempts, backoff, codes } = parseMapping(rule.retry, field);
  const retry: RetryFilter = {
    count: readAttempts(attempts ?? DEFAULT_RETRIES, `${field}.attempts`, report),
    codes: readCodes(codes, `${field}.codes`, report),
    ...(backendRequest < request && { onTimeout: true }),
    ...(request < MAX_TIMEOUT && { total: request }),
  };
  if (readDuration(backoff, `${field}.backoff`)) {
    report(`${field}.backoff`, 'is ignored: HAProxy retries without a delay; remove it', IGNORED);
  }
  if (retry.total && !lua) {
    const message = 'limits each attempt, not their sum; ask the operator to set extraContext.lua to true';
    report(`${ruleField}.timeouts.request`, message, IGNORED);
  }
  const hasUnsafeMatch = listOf(rule.matches).some((match) => match?.method && !SAFE_METHODS.includes(match.method));
  if (hasUnsafeMatch && retry.count > 0 && (retry.codes.length > 0 || retry.onTimeout)) {
    report(
      field,
      'repeats only failed connections for methods other than GET, HEAD and OPTIONS; retry in the client',
      IGNORED,
    );
  }
  return retry;
}

function readAttempts(value: unknown, field: string, report: Report): number {
  // 0 turns retries off. The oldest CRDs have no minimum.
  if (typeof value !== 'number' || !Number.isInteger(value) || value < 0) {
    fail(field, 'is not a number of retries', { value, fix: `use a whole number from 0 to ${MAX_RETRIES}` });
  }
  if (value > MAX_RETRIES) report(field, `is limited to ${MAX_RETRIES}; lower it`, IGNORED);
  return Math.min(value, MAX_RETRIES);
}

function readCodes(given: readonly unknown[] | null | undefined, field: string, report: Report): number[] {
  const codes = parseList(given, field, MAX_CODES, (value, codeField) => {
    if (typeof value === 'number' && Number.isInteger(value) && value >= 100 && value <= 999) return value;
    return fail(codeField, 'is not a status code', { value, fix: 'use a number such as 503, without quotes' });
  });
  const sorted = sortBy(unique(codes), (code) => code);
  const others = sorted.filter((code) => !CODES.includes(code));
  if (others.length > 0) {
    const listed = others.slice(0, 3).join(', ') + (others.length > 3 ? ` and ${others.length - 3} more` : '');
    report(field, `HAProxy cannot retry ${listed}; use 401, 403, 404, 408, 425 or 500 to 504`, IGNORED);
  }
  return sorted.filter((code) => CODES.includes(code));
}

declare module '../filter.js' {
  interface Filters {
    retry?: RetryFilter | undefined;
    /** For each attempt, in milliseconds. */
    timeout?: number;
  }
}
