import { SAME_IN_NGINX } from '../common/instance.js';
import type { ParseContext } from './annotation.js';

const UNITS: Record<string, number> = { us: 0.001, ms: 1, s: 1000, m: 60000, h: 3600000, d: 86400000 };
// HAProxy keeps a timeout in 31 bits of milliseconds.
const MAX_TIMEOUT_SECONDS = 2147483;

/** Reads a duration such as 90s or 1m30s. As in HAProxy, a bare number is milliseconds. */
export function millisecondsOf(duration: unknown): number | undefined {
  const text = String(duration);
  if (/^\d+$/.test(text)) return Number(text);
  if (!/^(\d+(us|ms|s|m|h|d) ?){1,6}$/.test(text)) return undefined;
  const parts = text.match(/\d+[a-z]+/g) ?? [];
  return parts.reduce((sum, part) => sum + parseInt(part) * (UNITS[part.replace(/\d+/, '')] ?? 0), 0);
}

/** Undefined unless the duration has a unit, and is a whole number of seconds in the range. */
export function secondsOf(duration: string, min: number, max = Infinity): number | undefined {
  if (/^\d+$/.test(duration)) return undefined;
  const seconds = (millisecondsOf(duration) ?? NaN) / 1000;
  return Math.floor(seconds) === seconds && seconds >= min && seconds <= max ? seconds : undefined;
}

/** The value is written as one quoted word, and HAProxy validates it. */
export function parseTimeout(value: string, context: ParseContext): string {
  if (value.includes('%')) context.reject('contains a percent sign');
  // Other controllers read a bare number as seconds.
  if (/^[1-9]\d*$/.test(value)) {
    context.warn('TimeoutWithoutUnit', `${context.name} ${value} has no unit, so it is ${value} ms`);
  }
  const milliseconds = millisecondsOf(value);
  if (milliseconds === undefined || /^\d+[a-z]*$/.test(value)) return value;
  limited(Math.ceil(milliseconds) / 1000, context);
  return inOneUnit(milliseconds);
}

/** Rewrites each duration of several parts in a text, because HAProxy would read only the first part. */
export function withSingleUnits(words: string): string {
  return words.replaceAll(/(?<!\S)(\d+(us|ms|s|m|h|d) ?){1,5}\d+(us|ms|s|m|h|d)(?!\S)/g, (duration) =>
    inOneUnit(millisecondsOf(duration) ?? 0),
  );
}

function inOneUnit(milliseconds: number): string {
  const whole = Math.min(Math.ceil(milliseconds), MAX_TIMEOUT_SECONDS * 1000);
  return whole % 1000 === 0 ? `${whole / 1000}s` : `${whole}ms`;
}

export function timeoutRefusal(timeout: unknown): string | undefined {
  return /^\d+(us|[smhd]|$)/.test(String(timeout)) ? undefined : 'is not a duration';
}

/** A bare number is seconds. ingress-nginx knows no other unit. */
export function parseTimeoutSeconds(value: string, context: ParseContext): number {
  if (/^[1-9]\d*s?$/.test(value)) return limited(Number.parseInt(value, 10), context);
  const seconds = context.nginx ? undefined : secondsOf(value, 1);
  return limited(seconds ?? context.reject('is not a positive whole number of seconds'), context);
}

function limited(seconds: number, context: ParseContext): number {
  if (seconds <= MAX_TIMEOUT_SECONDS) return seconds;
  const message = `${context.name} is reduced to HAProxy's limit of ${MAX_TIMEOUT_SECONDS} seconds`;
  context.warn('TimeoutTooLong', message, SAME_IN_NGINX);
  return MAX_TIMEOUT_SECONDS;
}
