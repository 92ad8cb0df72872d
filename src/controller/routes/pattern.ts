// A match as a PCRE pattern for the frontend's req.summary:
//
//   HOST@LISTENER/PATH/$ SPECIFICITY METHOD &QUERY\n
//   :path: DECODED PATH\r\n
//   name: value\r\n ...
//
// No part can contain the separator that ends it. A pattern has only literals and compiled expressions from the
// route, and takes linear time.
import type { NameValue, RouteMatch } from './types.js';

/**
 * The caller anchors it at the start.
 * @param location A prefix of "@LISTENER/PATH/$".
 */
export function requestPattern(
  hostname: string,
  location: string,
  { regex, method, headers = [], query = [] }: RouteMatch,
): string {
  const host = hostname.startsWith('*') ? `[^@]*${literal(hostname.slice(1))}` : literal(hostname);
  const path = regex ? `(?=[^\\n]*+\\n:path:\\x20${regex.pattern})` : '';
  const conditions = [...query.map(queryPattern), ...headers.map(headerPattern), path].join('');
  return `${host}${literal(location)}\\S*\\s\\d+\\s${method ? literal(method) : '\\S+'}\\s${conditions}`;
}

/** Skips whole lines until the next one matches. So if a header is repeated, any of its lines can match. */
function headerPattern({ name, value, regex }: NameValue): string {
  const line = literal(`${name}: `) + (regex?.pattern ?? `${literal(value)}\\r`);
  return `(?=(?s)(?:\\N*+\\n(?!${line}))*+\\N*+\\n)`;
}

/** If a parameter is repeated, its first value counts: the atomic group does not go on to the next. */
function queryPattern({ name, value, regex }: NameValue): string {
  const rest = regex ? `=?+${regex.pattern}` : `=${anyEncoding(value)}[&\\n]`;
  return `(?=(?>[^\\n]*?&${anyEncoding(name)}(?=[=&\\n]))${rest})`;
}

/** Matches each byte with or without percent-encoding. Decoding the query first would turn "%26" into a separator. */
function anyEncoding(text: string): string {
  const patterns = bytesOf(text).map((hex) => {
    const encoded = `%${hex.replace(/[A-F]/g, (digit) => `[${digit}${digit.toLowerCase()}]`)}`;
    const character = characterOf(hex);
    if (character === '&' || character < ' ') return encoded;
    if (character === ' ') return `(?:\\+|${encoded})`;
    if (character === '%') return `(?:%(?![0-9A-Fa-f]{2})|${encoded})`;
    return `(?:${literalByte(hex)}|${encoded})`;
  });
  return patterns.join('');
}

function literal(text: string): string {
  return text.replace(/[^\w/@:%-]+/g, (special) => bytesOf(special).map(literalByte).join(''));
}

function literalByte(hex: string): string {
  const character = characterOf(hex);
  if (/\w/.test(character)) return character;
  return /[!-~]/.test(character) ? `\\${character}` : `\\x${hex}`;
}

function characterOf(hex: string): string {
  return String.fromCharCode(Number.parseInt(hex, 16));
}

/** UTF-8, as pairs of uppercase hexadecimal digits. */
function bytesOf(text: string): string[] {
  const units = encodeURIComponent(text.replace(/\p{Surrogate}/gu, '\uFFFD')).match(/%..|./g) ?? [];
  return units.map((unit) => (unit.length > 1 ? unit.slice(1) : unit.charCodeAt(0).toString(16).toUpperCase()));
}
