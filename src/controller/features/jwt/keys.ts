// Reads public keys. As RFC 8725 requires, each key has one algorithm, and a token cannot choose another.
import { parsePublicKey, type PublicKeyInfo, toJson } from 'rendergate';
import { isList, isMapping, quote } from '../../common/fields.js';
import type { Secret } from '../../common/kubernetes.js';
import { parseJson } from './json.js';
import { decodeFile, pemBlocksOf } from './key-files.js';
import type { Key } from './model.js';

export type PublicKey = Omit<Key, 'file'> & { pem: string };

/** The keys, or why there are none. The cause continues a sentence that starts with their source. */
export type KeySet = PublicKey[] | { cause: string };

export const JWKS_KEY = 'jwks.json';

const INVALID = 'is not a valid public key';

/** Each key is a rule in every backend that trusts it. */
const MAX_KEYS = 32;
/** Any client can make HAProxy try them all. */
const MAX_PEM_KEYS = 8;
/** A percent sign cannot be interpolated, and a brace would end the ACL. */
const KEY_ID = /^(?!.*[%{}])[ -~]{1,256}$/;
/** The first is the default. */
const RSA_ALGORITHMS = ['RS256', 'RS384', 'RS512', 'PS256', 'PS384', 'PS512'];
const RSA_BITS = { min: 2048, max: 8192 };
/** Verifying takes longer with a larger exponent. */
const RSA_EXPONENT = { min: 3, max: 2 ** 32 };
const CURVES: Record<string, { algorithm: string; signatureBytes: number } | undefined> = {
  prime256v1: { algorithm: 'ES256', signatureBytes: 64 },
  secp384r1: { algorithm: 'ES384', signatureBytes: 96 },
  secp521r1: { algorithm: 'ES512', signatureBytes: 132 },
};

/** Keys that HAProxy cannot use are left out, as RFC 7517 says. */
export function readJwks(text: string): KeySet {
  const document = parseJson(text);
  const entries = isMapping(document) ? document['keys'] : undefined;
  if (!isList(entries)) return { cause: 'is not a JSON Web Key Set' };
  const signing = entries.filter(isMapping).filter(isForSignatures);
  if (signing.length > MAX_KEYS) return { cause: `has more than ${MAX_KEYS} keys` };
  const results = signing.map(readJwk);
  const usable = results.filter((result) => typeof result !== 'string');
  if (usable.length === 0) {
    const reason = results.find((result) => typeof result === 'string');
    return { cause: reason === undefined ? 'has no key for signatures' : `has no usable key: one ${reason}` };
  }
  // A token must name its key, unless there is only one for its algorithm.
  const keys = usable.flatMap((key): PublicKey[] => {
    const alike = usable.filter(({ algorithm }) => algorithm === key.algorithm);
    if (alike.length === 1) return [{ ...key, isDefault: 'without-id' }];
    return key.id !== undefined && alike.find(({ id }) => id === key.id) === key ? [key] : [];
  });
  if (keys.length === 0) return { cause: 'has several keys without a kid' };
  // Some providers change the order with each response.
  return keys.sort((a, b) => (`${a.id} ${a.algorithm}` < `${b.id} ${b.algorithm}` ? -1 : 1));
}

/**
 * `skipped` has the causes for the PEM keys that are left out while the others are used.
 * @param data The data of a Secret. Causes must not quote it.
 */
export function readSecretKeys(data: Secret['data']): { keys: KeySet; skipped: string[] } {
  const skipped: string[] = [];
  return { keys: keysIn(data ?? {}, (cause) => skipped.push(cause)), skipped };
}

function keysIn(data: Record<string, unknown>, onSkip: (cause: string) => void): KeySet {
  const textOf = (name: string): string => decodeFile(String(data[name]));
  if (data[JWKS_KEY]) return readJwks(textOf(JWKS_KEY));
  const names = Object.keys(data).filter((name) => /\.(pem|pub|crt)$/.test(name) && name !== 'ca.crt');
  if (names.length === 0) return { cause: `has no key ${JWKS_KEY}, and none that ends in .pem, .pub or .crt` };
  if (names.length > MAX_PEM_KEYS) return { cause: `has more than ${MAX_PEM_KEYS} PEM files` };
  const firsts: PublicKey[] = [];
  const others: PublicKey[] = [];
  for (const name of names.sort()) {
    const results = readPemFile(textOf(name));
    const [first, ...rest] = results.filter((result) => typeof result !== 'string');
    const [reason] = results.filter((result) => typeof result === 'string');
    if (!first) return { cause: `has a key ${quote(name)} that ${reason ?? INVALID}` };
    if (reason !== undefined) onSkip(`has a key in ${quote(name)} that ${reason}`);
    firsts.push(first);
    others.push(...rest);
  }
  // A long file does not displace another one.
  const keys = [...new Map([...firsts, ...others].map((key) => [key.pem, key])).values()];
  if (keys.length > MAX_PEM_KEYS) onSkip(`has more than ${MAX_PEM_KEYS} PEM keys`);
  return keys.slice(0, MAX_PEM_KEYS).map((key) => ({ ...key, isDefault: 'any-id' }));
}

/** Each key, or why it cannot be used. One more than the limit shows that there are too many. */
function readPemFile(text: string): (PublicKey | string)[] {
  if (text.includes('PRIVATE KEY-----')) return ['is a private key'];
  return pemBlocksOf(text, MAX_PEM_KEYS + 1).map((block) => keyOf(parsePublicKey(block)));
}

function isForSignatures({ use = 'sig', key_ops: operations = ['verify'] }: Record<string, unknown>): boolean {
  return use === 'sig' && isList(operations) && operations.includes('verify');
}

function readJwk({ kty, crv, n, e, x, y, d, alg, kid }: Record<string, unknown>): PublicKey | string {
  if (d !== undefined) return 'is a private key';
  if (kty === 'oct') return 'is a shared secret, and HMAC is not supported';
  if (kid !== undefined && !(typeof kid === 'string' && KEY_ID.test(kid))) return 'has an unsupported kid';
  const key = keyOf(parsePublicKey(toJson({ kty, crv, n, e, x, y })), alg);
  return typeof key === 'string' ? key : { ...key, id: kid };
}

function keyOf(info: PublicKeyInfo | undefined, given?: unknown): PublicKey | string {
  if (!info) return INVALID;
  const { pem, type, bits = 0, exponent = 0 } = info;
  const curve = CURVES[info.curve ?? ''];
  if (type !== 'rsa' && !curve) return `has the type ${info.curve ?? type}, which HAProxy cannot verify`;
  const fitting = curve ? [curve.algorithm] : RSA_ALGORITHMS;
  const algorithm = fitting.find((one) => given === undefined || one === given);
  if (algorithm === undefined) return 'has an alg that does not fit its type';
  if (!curve && !isWithin(bits, RSA_BITS)) return `does not have ${RSA_BITS.min} to ${RSA_BITS.max} bits`;
  if (!curve && !isWithin(exponent, RSA_EXPONENT)) return 'has an unusual exponent';
  const signatureBytes = curve?.signatureBytes ?? Math.ceil(bits / 8);
  return { algorithm, pem, signatureLength: Math.ceil((signatureBytes * 4) / 3) };
}

function isWithin(value: number, { min, max }: { min: number; max: number }): boolean {
  return value >= min && value <= max;
}
