import { hash } from 'node:crypto';
import { isIP } from 'node:net';
import { distance } from 'fastest-levenshtein';
import { isCidr } from '../util/is-cidr.js';
import { inspectPem, type PemReport } from '../x509/pem.js';
import { parsePublicKey, type PublicKeyInfo } from '../x509/public-key.js';
import { cachedRecently } from '../util/text-cache.js';
import { writeYaml } from '../util/yaml.js';
import { type CertificateInfo, parseCertificate } from '../x509/certificate.js';
import { type ChainExpiry, chainExpiry } from '../x509/chain.js';
import { type FailOptions, FieldFault, shown, TemplateFault } from './faults.js';
import { parseOnce } from './modules/parse-once.js';

const decodeBase64 = cachedRecently((text) => Buffer.from(text, 'base64').toString('utf8'));

/** Pure helpers that every template sees. All are deterministic functions of their arguments and hold no state. */
export const HELPERS = {
  base64Decode: (text: string): string => decodeBase64(String(text)),
  base64Encode: (text: string): string => Buffer.from(String(text), 'utf8').toString('base64'),
  sha256: (text: string): string => hash('sha256', String(text)),
  toJson: (value: unknown): string => JSON.stringify(value) ?? 'null',
  toYaml: (value: unknown): string => writeYaml(value, { sortKeys: true }),
  parseCertificate: (pem: string): CertificateInfo | undefined => parseCertificate(String(pem)),
  chainExpiry: (chain: string, roots?: string): ChainExpiry | undefined =>
    chainExpiry(String(chain), String(roots ?? '')),
  parsePublicKey: (text: string): PublicKeyInfo | undefined => parsePublicKey(String(text)),
  inspectPem: (block: string, key?: string): PemReport => inspectPem(String(block), String(key ?? '')),
  isoTime: (ms: number): string => new Date(Number(ms)).toISOString().replace('.000Z', 'Z'),
  editDistance: (left: string, right: string): number => distance(String(left), String(right)),
  parseOnce,
  sortBy,
  unique: (values: readonly unknown[]): unknown[] => [...new Set(values)],
  isIp: (text: unknown): boolean => typeof text === 'string' && isIP(text) !== 0,
  isIpv6: (text: unknown): boolean => typeof text === 'string' && isIP(text) === 6,
  isCidr,
  identifier,
  pathKey,
  duration: (field: string, value: unknown): number =>
    quantity(field, value, DURATION_UNITS, 'a duration such as 90s or 750ms'),
  size: (field: string, value: unknown): number =>
    quantity(field, value, SIZE_UNITS, 'a number of bytes, with an optional suffix k, m or g'),
  fail(field: string, reason: string, options?: FailOptions | null): never {
    throw new FieldFault(String(field), String(reason), options ?? {});
  },
} as const;

/** Stable, by code units, into a new array. */
function sortBy(values: readonly unknown[], keyOf: (value: unknown) => unknown = (value) => value): unknown[] {
  const keyed = values.map((value) => ({ value, key: keyOf(value) }));
  keyed.sort((a, b) => compare(a.key, b.key));
  return keyed.map((entry) => entry.value);
}

function compare(a: unknown, b: unknown): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  const left = String(a);
  const right = String(b);
  return left < right ? -1 : left > right ? 1 : 0;
}

/**
 * `_` joins the parts; `__` and two digits stand for a byte, `__-` for an empty part; and no part holds `_` as it is: read
 * from the left, a name gives back its parts, so two lists never have one name.
 */
function identifier(...parts: readonly unknown[]): string {
  return parts.map((part) => identifierPart(String(part))).join('_');
}

function identifierPart(text: string): string {
  if (!text.isWellFormed()) throw new TemplateFault(`${shown(text)} holds half a surrogate pair`, undefined, text);
  // Most parts need no escape, and to look for one is far cheaper than to replace none.
  if (/^[A-Za-z0-9.-]+$/.test(text)) return text;
  return text === '' ? '__-' : text.replace(/[^A-Za-z0-9.-]/gu, escapeCharacter);
}

function escapeCharacter(character: string): string {
  return [...Buffer.from(character, 'utf8')].map((byte) => `__${byte.toString(16).padStart(2, '0')}`).join('');
}

const BACKSLASH = 0x5c;

/**
 * A path in the one form that all its spellings share: everything but letters, digits and `-._~/` is percent-encoded, as HAProxy's
 * `url_dec,url_enc` leaves a request's path; `\` is `/`, and an element ends at `;`. Servers take `/%61dmin`, `/\admin` and
 * `/admin;x` for `/admin`, so all have to find the same route.
 */
export function pathKey(path: unknown): string {
  const encoded = String(path).replace(/%([0-9A-Fa-f]{2})|[^A-Za-z0-9\-._~/]/gu, (found, hex?: string) => {
    if (hex !== undefined) return encodedByte(Number.parseInt(hex, 16));
    if (!found.isWellFormed())
      throw new TemplateFault(`the path ${shown(String(path))} holds half a surrogate pair`, undefined, String(path));
    return found.length === 1 && found < '\u0080' ? encodedByte(found.charCodeAt(0)) : encodeURIComponent(found);
  });
  return encoded.replace(/%3B[^/]*/g, '').replace(/\/{2,}/g, '/');
}

function encodedByte(byte: number): string {
  const character = byte === BACKSLASH ? '/' : String.fromCharCode(byte);
  return /[A-Za-z0-9\-._~/]/.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
}

const DURATION_UNITS: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};
const SIZE_UNITS: Readonly<Record<string, number>> = { '': 1, k: 1024, m: 1024 ** 2, g: 1024 ** 3 };

function quantity(field: string, value: unknown, units: Readonly<Record<string, number>>, expected: string): number {
  const text = String(value).trim();
  const [, digits, unit = ''] = /^(\d{1,15})([a-z]*)$/.exec(text.toLowerCase()) ?? [];
  const factor = Object.hasOwn(units, unit) ? units[unit] : undefined;
  if (digits === undefined || factor === undefined) throw new FieldFault(field, `${shown(text)} is not ${expected}`);
  const amount = Math.round(Number(digits) * factor);
  if (!Number.isSafeInteger(amount)) throw new FieldFault(field, `${shown(text)} is too large`);
  return amount;
}
