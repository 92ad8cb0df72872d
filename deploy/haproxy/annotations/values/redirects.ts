import { fmt, type SafeText, text, unique } from 'rendergate';
import { parseHost } from '../../common/hostnames.js';
import type { ParseContext } from '../types.js';

const VARIABLES: Record<string, string> = {
  $request_uri: '%[pathq]',
  $uri: '%[path]',
  $host: '%[var(txn.host)]',
  $args: '%[query]',
};

export function checkUrlText(value: string, context: ParseContext): void {
  if (value.length > 1000) context.reject('has more than 1000 characters');
  if (/[^!-~]|["<>\\^`{|}]/.test(value)) {
    context.reject('has a character that is not allowed in a URL', { fix: 'percent-encode the character' });
  }
}

/** Returns a log-format word. */
export function parseRedirectUrl(value: string, context: ParseContext): SafeText {
  if (!/^https?:\/\/[^/?#]/.test(value)) context.reject('is not an http or https URL');
  checkUrlText(value, context);
  const parts = value.split(/(\$\w*)/).filter((part) => part !== '');
  return parts
    .map((part) =>
      part.startsWith('$')
        ? text([VARIABLES[part] ?? context.reject(`has the unsupported variable ${part}`)])
        : fmt(part),
    )
    .reduce((word, part) => text`${word}${part}`);
}

export function parseRedirectCode(value: string, context: ParseContext): number {
  return /^30[12378]$/.test(value) ? Number(value) : context.reject('is not a supported redirect status');
}

export function parseAppRoot(value: string, context: ParseContext): string {
  if (!/^\/[^/?#]/.test(value)) context.reject('is not a path below "/"');
  if (value.includes('$')) context.reject('contains a variable');
  checkUrlText(value, context);
  return value;
}

export function parseAliases(value: string, context: ParseContext): string[] {
  const names = value.split(/[\s,]+/).filter((name) => name !== '');
  if (names.length === 0) context.reject('contains no host names');
  return unique(names.map((name) => parseHost(name, context.field)));
}
