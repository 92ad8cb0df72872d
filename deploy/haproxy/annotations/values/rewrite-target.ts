import type { ParseContext } from '../types.js';
import { checkUrlText } from './redirects.js';

/** Parses a path in which $1 to $9 refer to groups. */
export function parsePathTemplate(value: string, context: ParseContext): string {
  if (!/^[/$]/.test(value)) context.reject('does not start with "/" or a group');
  return checkTemplate(value, context);
}

export function parseRewriteTarget(value: string, context: ParseContext): string {
  // The host has to end before the first group, or a client could choose it.
  return /^https?:\/\/[\w.:-]+(\/|$)/.test(value) ? checkTemplate(value, context) : parsePathTemplate(value, context);
}

function checkTemplate(value: string, context: ParseContext): string {
  checkUrlText(value, context);
  if (/\$(?![1-9])/.test(value)) context.reject('has a variable other than $1 to $9');
  if (value.includes('#')) context.reject('has a fragment');
  return value;
}
