// Validates the PEM in a TLS Secret. Messages must never include its data.
/** @import { Fault } from 'rendergate' */
import { base64Decode, fail, inspectPem, parseCertificate } from 'rendergate';
import { weakKey, weakSignature } from './security-level.js';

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
 * The server certificate, or undefined if it is invalid. pemBundle then reports the fault on the Secret.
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
 * @param {number} [level] The security level of OpenSSL. Without it, the content of the blocks is left to HAProxy.
 */
export function pemBundle(data, level) {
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
  const key = keyIn(field === 'tls.key' ? inKey : inCrt);
  if (!key) reject('tls.key', field === 'tls.key' ? 'contains no PEM private key' : 'is missing or empty');
  if (key.length > MAX_KEY_LENGTH) {
    const reason = `has a key of ${key.length} characters; the limit is ${MAX_KEY_LENGTH}`;
    reject(field, reason, 'reissue the certificate with a smaller key');
  }
  // HAProxy would prompt for the passphrase.
  if (key.includes('ENCRYPTED')) reject(field, 'is encrypted', 'remove the passphrase: openssl pkey -in FILE');
  if (level !== undefined)
    checkChain(certificates, data?.['tls.crt'] ? 'tls.crt' : 'tls.key', { pem: key, field }, level);
  return certificates.join('') + key;
}

/**
 * The fault that pemBundle would throw. For callers that report it instead of failing.
 * @param {Data} data
 * @param {number} level
 * @returns {Fault | undefined}
 */
export function bundleFault(data, level) {
  try {
    pemBundle(data, level);
    return undefined;
  } catch (fault) {
    return /** @type {Fault} */ (fault);
  }
}

/**
 * Why the Secret cannot be served, as the end of "Secret NAME ...".
 * @param {Data} data
 * @param {number} level
 */
export function secretProblem(data, level = 0) {
  if (isPlaceholder(data)) return 'has no certificate yet';
  const fault = bundleFault(data, level);
  if (fault) return problemOf(fault);
  return leafOf(data) ? undefined : 'has a certificate that is not valid X.509';
}

/** @param {Fault} fault */
export function problemOf({ field = '', reason }) {
  return `has an unusable ${field.includes('tls.key') ? 'tls.key' : 'tls.crt'}: it ${reason}`;
}

/**
 * A defect that only some builds of HAProxy refuse: a weak signature, or an issuer that cannot be decoded and is not sent.
 * @param {Data} data
 * @param {number} level
 */
export function chainDefect(data, level) {
  const field = `data["${data?.['tls.crt'] ? 'tls.crt' : 'tls.key'}"]`;
  for (const [i, pem] of certificatesOf(data).entries()) {
    // With the same arguments as in checkChain, the report is cached.
    const report = inspectPem(pem, i === 0 ? keyIn(blocksOf(data?.['tls.key'] || data?.['tls.crt'])) : undefined);
    if (report.status === 'unreadable')
      return { field, reason: `has ${titleOf(i)} that is not valid PEM`, fix: RECREATE };
    const weakness = weakSignature(report, level);
    if (weakness) return { field, reason: `has ${titleOf(i)} with ${weakness.cause}`, fix: weakness.fix };
  }
  return undefined;
}

/** @param {number} index The position in the chain. */
function titleOf(index) {
  return index === 0 ? 'a certificate' : `an issuer certificate (number ${index + 1})`;
}

/**
 * Rejects what every build of HAProxy would refuse to load.
 * @param {string[]} certificates
 * @param {keyof typeof EXPECTED} field
 * @param {{ pem: string, field: keyof typeof EXPECTED }} key
 * @param {number} level
 */
function checkChain(certificates, field, key, level) {
  let hasLeaf = false;
  for (const [i, pem] of certificates.entries()) {
    if (hasLeaf && pem.startsWith('-----BEGIN TRUSTED ')) continue;
    const report = inspectPem(pem, hasLeaf ? undefined : key.pem);
    if (report.status === 'ignored') continue;
    // HAProxy may end the chain here. See chainDefect.
    if (report.status === 'unreadable' && hasLeaf) return;
    const which = titleOf(hasLeaf ? i : 0);
    if (report.status !== 'valid') reject(field, `has ${which} that is not valid X.509`);
    const weakness = weakKey(report, level);
    if (weakness) reject(field, `has ${which} with ${weakness.cause}`, weakness.fix);
    if (report.key === 'invalid') reject(key.field, 'has a damaged private key');
    if (report.key === 'differs') {
      reject(key.field, 'does not match the certificate', 'store the key that the certificate was issued for');
    }
    hasLeaf = true;
  }
  if (!hasLeaf) reject(field, 'contains no PEM certificate: each BEGIN line must end with a line break');
}

/** @param {{ label: string, pem: string }[]} blocks */
function keyIn(blocks) {
  return blocks.find(({ label }) => label.endsWith('PRIVATE KEY'))?.pem;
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
