// Validates the PEM in a TLS Secret. Messages must never include its data. HAProxy checks that the key matches.
/** @import { Fault } from 'rendergate' */
import { base64Decode, fail, parseCertificate } from 'rendergate';

/** @typedef {Record<string, unknown> | undefined} Data */

const EXPECTED = {
  'tls.crt': 'a PEM certificate, followed by its intermediate certificates',
  'tls.key': 'an unencrypted PEM private key, such as ECDSA or RSA of up to 4096 bits',
};
export const RECREATE = 'create the Secret from PEM files: kubectl create secret tls NAME --cert=FILE --key=FILE';
// A larger key makes every handshake slow.
const MAX_KEY_LENGTH = 5000;
const MAX_PARSED_CHAIN = 10;

/**
 * Whether the certificate is yet to be issued. Some issuers store the key first.
 * @param {Data} data
 */
export function isPlaceholder(data) {
  return !data?.['tls.crt'] && certificatesOf(data).length === 0;
}

/**
 * The server certificate, or undefined if it is invalid. pemBundle or HAProxy then reports the fault on the Secret.
 * @param {Data} data
 */
export function leafOf(data) {
  return parseCertificate(certificatesOf(data)[0] ?? '');
}

/**
 * Whether an intermediate certificate is not where clients expect it: directly after the one that it issued.
 * @param {Data} data
 */
export function hasUnorderedIntermediates(data) {
  const certificates = certificatesOf(data);
  if (certificates.length < 3) return false;
  const chain = parseChain(certificates);
  return chain.some(({ issuer, subject }, i) => {
    return issuer !== subject && chain[i + 1]?.subject !== issuer && chain.some((other) => other.subject === issuer);
  });
}

/**
 * The certificate chain and the key in one file, as HAProxy loads them. Text outside the PEM blocks is left out.
 * @param {Data} data
 */
export function pemBundle(data) {
  const [inCrt, inKey] = [validBlocks(data, 'tls.crt'), validBlocks(data, 'tls.key')];
  const certificates = certificatesOf(data);
  if (certificates.length === 0) {
    reject('tls.crt', data?.['tls.crt'] ? 'contains no PEM certificate' : 'is missing or empty');
  }
  if (
    certificates.length > 1 &&
    parseCertificate(certificates[0] ?? '')?.isCa &&
    parseChain(certificates).some(({ isCa }) => !isCa)
  ) {
    const fix = 'put the server certificate first, then its issuers';
    reject('tls.crt', 'has its chain in the wrong order: it starts with a CA certificate', fix);
  }
  const field = data?.['tls.key'] ? 'tls.key' : 'tls.crt';
  const key = (field === 'tls.key' ? inKey : inCrt).find(({ label }) => label.endsWith('PRIVATE KEY'))?.pem;
  if (!key) reject('tls.key', field === 'tls.key' ? 'contains no PEM private key' : 'is missing or empty');
  if (key.length > MAX_KEY_LENGTH) {
    const reason = `has a key of ${key.length} characters; the limit is ${MAX_KEY_LENGTH}`;
    reject(field, reason, 'reissue the certificate with a smaller key');
  }
  // HAProxy would prompt for the passphrase.
  if (key.includes('ENCRYPTED')) reject(field, 'is encrypted', 'remove the passphrase: openssl pkey -in FILE');
  return certificates.join('') + key;
}

/**
 * Why the Secret cannot be served, as the end of "Secret NAME ...". For callers that report this instead of failing.
 * @param {Data} data
 */
export function secretProblem(data) {
  if (isPlaceholder(data)) return 'has no certificate yet';
  let pem;
  try {
    pem = pemBundle(data);
  } catch (fault) {
    return `has an unusable tls.crt or tls.key: it ${/** @type {Fault} */ (fault).reason}`;
  }
  if (!certificatesOf(data).every((one) => parseCertificate(one))) return 'has a certificate that is not valid X.509';
  return parseCertificate(pem)?.keyMatches ? undefined : 'has a key that does not match its certificate';
}

/** @param {string[]} certificates */
function parseChain(certificates) {
  return certificates.slice(0, MAX_PARSED_CHAIN).flatMap((pem) => parseCertificate(pem) ?? []);
}

/** @param {Data} data */
function certificatesOf(data) {
  return blocksOf(data?.['tls.crt'] || data?.['tls.key'])
    .filter(({ label }) => label.endsWith('CERTIFICATE'))
    .map(({ pem }) => pem);
}

/**
 * `pem` is empty for a block without an end.
 * @param {unknown} encoded
 */
function blocksOf(encoded) {
  if (typeof encoded !== 'string') return [];
  // OpenSSL splits long lines every 254 characters, so a block can also start in the middle of a line.
  const [, ...parts] = base64Decode(encoded).split('-----BEGIN ');
  return parts.map((part) => {
    const label = part.split('-----', 1)[0] ?? '';
    const footer = `-----END ${label}-----`;
    const end = part.indexOf(footer);
    return { label, pem: end === -1 ? '' : `-----BEGIN ${part.slice(0, end)}${footer}\n` };
  });
}

/**
 * @param {Data} data
 * @param {keyof typeof EXPECTED} key
 */
function validBlocks(data, key) {
  const encoded = data?.[key] ?? '';
  if (typeof encoded !== 'string' || !/^[A-Za-z0-9+/=\s]*$/.test(encoded)) reject(key, 'is not valid base64');
  const blocks = blocksOf(encoded);
  // Custom key exchange parameters can cost seconds per handshake, which delays every site.
  if (!blocks.every(({ label }) => /^[A-Z0-9 ]{0,20}(CERTIFICATE|PRIVATE KEY|EC PARAMETERS)$/.test(label))) {
    reject(key, 'contains a PEM block that is not a certificate or a private key', 'remove the block');
  }
  for (const { pem } of blocks) {
    if (pem === '') reject(key, 'contains a PEM block without an END line');
    if (!/^[\x20-\x7e\t\r\n]*$/.test(pem)) reject(key, 'is not PEM: it contains bytes that are not printable ASCII');
  }
  return blocks;
}

/**
 * @param {keyof typeof EXPECTED} key
 * @param {string} reason
 * @returns {never}
 */
function reject(key, reason, fix = RECREATE) {
  fail(`data["${key}"]`, reason, { expected: EXPECTED[key], fix });
}
