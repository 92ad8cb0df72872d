import { fmt, type SafeText, text, unique } from 'rendergate';
import { parseHost } from '../common/hostnames.js';
import type { ParseContext } from './annotation.js';
import { integerOf } from './basic.js';
import { sampleOf } from './variables.js';

// A URL needs the client's encoding of the path, and the scheme that the client used in front of a trusted proxy.
const URL_SAMPLES = [
  ['uri', 'path'],
  ['scheme', 'req.hdr(x-forwarded-proto)'],
  ['pass_access_scheme', 'req.hdr(x-forwarded-proto)'],
];

// Every check compiles a regular expression for some of them, once for each path.
const MAX_VARIABLES = 20;

export const URL_VARIABLE = /\$([1-9]|\{\w+\}|\w*)/;
export const VARIABLE_EXAMPLES = 'variables such as $scheme, $host, $request_uri, $uri, $is_args and $args';

export function checkUrlText(value: string, context: ParseContext): void {
  if (value.length > 1000) context.reject('has more than 1000 characters');
  if (/[^!-~]|["<>\\^`{|}]/.test(value)) {
    context.reject('has a character that is not allowed in a URL', { fix: 'percent-encode the character' });
  }
}

/** Returns literal text at even indexes, and variable names or group numbers at odd ones. */
export function splitUrl(value: string, context: ParseContext, hasGroups = false): string[] {
  checkUrlText(value.replace(/\$\{(\w+)\}/g, '$$$1'), context);
  const parts = value.split(URL_VARIABLE);
  if (parts.length >> 1 > MAX_VARIABLES) context.reject(`has more than ${MAX_VARIABLES} variables and groups`);
  const isKnown = (name: string): boolean => urlSample(name) !== undefined || (hasGroups && isGroup(name));
  const unknown = parts.find((part, i) => i % 2 === 1 && !isKnown(part));
  return unknown === undefined ? parts : context.reject(`has the unsupported variable $${unknown}`);
}

export function isGroup(name: string): boolean {
  return /^[1-9]$/.test(name);
}

/** @param name A variable that `splitUrl` has accepted. */
export function urlVariable(name: string): SafeText {
  return text([`%[${urlSample(name)}]`]);
}

function urlSample(variable: string): string | undefined {
  const name = variable.replace(/[{}]/g, '');
  return URL_SAMPLES.find(([one]) => one === name)?.[1] ?? sampleOf(name);
}

/** Returns a log-format word. */
function parseUrlText(value: string, context: ParseContext): SafeText {
  return splitUrl(value, context).reduce(
    (word, part, i) => {
      if (i % 2 === 1) return text`${word}${urlVariable(part)}`;
      return part === '' ? word : text`${word}${fmt(part)}`;
    },
    text``,
  );
}

export function parseRedirectUrl(value: string, context: ParseContext): SafeText {
  if (!/^(https?|\$scheme):\/\/[^/?#]/.test(value)) context.reject('is not an http or https URL');
  return parseUrlText(value, context);
}

export function parseRedirectCode(value: string, context: ParseContext): number | undefined {
  const code = integerOf(value, context);
  if (code !== undefined && [301, 302, 303, 307, 308].includes(code)) return code;
  if (!context.nginx || code === undefined || (code >= 300 && code <= 308))
    context.reject('is not a supported redirect status');
  context.warn('AnnotationIgnored', `${context.name} ${code} is ignored: it is not a redirect status`);
  return undefined;
}

export function parseAppRoot(value: string, context: ParseContext): SafeText | undefined {
  const word = parseUrlText(value, context);
  if (/^\/(?![/?#]|$|\$\{?is_args)/.test(value)) return word;
  // ingress-nginx ignores a value that is not a path, and redirects "/" to itself without end.
  if (!context.nginx) context.reject('is not a path below "/"');
  context.warn('AnnotationIgnored', 'app-root is ignored: it is not a path below "/"');
  return undefined;
}

export function parseAliases(value: string, context: ParseContext): string[] {
  const names = value.split(/[\s,]+/).filter((name) => name !== '');
  if (names.length === 0) context.reject('contains no host names');
  return unique(names.map((name) => parseHost(name, context.field)));
}
