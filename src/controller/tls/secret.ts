// Validates the PEM in a TLS Secret. Messages must never include its data.
import {
  base64Decode,
  type CertificateInfo,
  chainExpiry,
  fail,
  type Fault,
  inspectPem,
  parseCertificate,
  parseOnce,
  type PemReport,
} from 'rendergate';
import type { Secret } from '../common/kubernetes.js';
import { weakKey, weakSignature } from './security-level.js';

type SecretData = Secret['data'];

const EXPECTED = {
  'tls.crt': 'a PEM certificate, followed by its intermediate certificates',
  'tls.key': 'an unencrypted PEM private key, such as ECDSA or RSA of up to 4096 bits',
};
export const RECREATE = 'create the Secret from PEM files: kubectl create secret tls NAME --cert=FILE --key=FILE';
// A larger key makes every handshake slow.
const MAX_KEY_LENGTH = 5000;
const MAX_PARSED_CHAIN = 10;
/** For one key of a Secret or ConfigMap. Each block costs a call of OpenSSL, and no more valid ones fit in an object's 1 MiB. */
export const MAX_PEM_BLOCKS = 5000;
/** The identifier id-ad-caIssuers in DER. It precedes the URL of a certificate's issuer. */
const CA_ISSUERS = '\x06\x08\x2b\x06\x01\x05\x05\x07\x30\x02';

/** Whether the certificate is yet to be issued. Some issuers store the key first. */
export function isPlaceholder(data: SecretData): boolean {
  return !data?.['tls.crt'] && !parseOnce(hasCertificates, data);
}

function hasCertificates(data: SecretData): boolean {
  return certificatesOf(data).length > 0;
}

/** A certificate as clients judge it: `notAfter` is the first expiry among the certificates of its chain that they need. */
export interface Leaf extends CertificateInfo {
  /** The position in the chain of the issuer that expires then. Absent if the certificate itself does. */
  readonly expiringIssuer?: number;
}

/** The server certificate, or undefined if it is invalid. pemBundle then reports the fault on the Secret. */
export function leafOf(data: SecretData): Leaf | undefined {
  return parseOnce(parseLeaf, data);
}

function parseLeaf(data: SecretData): Leaf | undefined {
  const certificates = certificatesOf(data);
  const leaf = parseCertificate(certificates[0] ?? '');
  // The Secret's own component asks for this much later, when the certificate would have to be decoded again.
  if (leaf) inspectLeaf(certificates[0] ?? '', data);
  if (!leaf || certificates.length === 1) return leaf;
  // Nearly all issuers outlive their certificates, and then the path through the chain does not matter.
  if (parseChain(certificates.slice(1)).every(({ notAfter }) => notAfter >= leaf.notAfter)) return leaf;
  const roots = blocksOf(data?.['ca.crt']).map(({ pem }) => pem);
  const expiry = chainExpiry(certificates.join(''), roots.join(''));
  return expiry && expiry.index > 0 ? { ...leaf, notAfter: expiry.notAfter, expiringIssuer: expiry.index } : leaf;
}

/** Whether an intermediate certificate is not where clients expect it: directly after the one that it issued. */
export function hasUnorderedIntermediates(data: SecretData): boolean {
  const certificates = certificatesOf(data);
  if (certificates.length < 3) return false;
  const chain = parseChain(certificates);
  return chain.some(({ issuer, subject }, i) => {
    return issuer !== subject && chain[i + 1]?.subject !== issuer && chain.some((other) => other.subject === issuer);
  });
}

/**
 * Whether the chain lacks the intermediate CA that issued the server certificate. A root need not be sent. Unless ca.crt
 * shows which it is, an issuer with a URL counts as intermediate, like those of public CAs.
 */
export function lacksIssuer(data: SecretData): boolean {
  const certificates = certificatesOf(data);
  const leaf = leafOf(data);
  const issuerIn = (pems: string[]): CertificateInfo | undefined =>
    parseChain(pems).find(({ subject }) => subject === leaf?.issuer);
  if (!leaf || issuerIn(certificates)) return false;
  const issuer = issuerIn(blocksOf(data?.['ca.crt']).map(({ pem }) => pem));
  if (issuer) return issuer.issuer !== issuer.subject;
  return base64Decode((certificates[0] ?? '').replace(/-----[A-Z0-9 ]+-----|\s/g, '')).includes(CA_ISSUERS);
}

/**
 * The certificate chain and the key in one file, as HAProxy loads them. Text outside the PEM blocks is left out.
 * @param level The security level of OpenSSL. Without it, the content of the blocks is left to HAProxy.
 */
export function pemBundle(data: SecretData, level?: number): string {
  const inCrt = validBlocks(data, 'tls.crt');
  const inKey = validBlocks(data, 'tls.key');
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

export type BundleFault = Pick<Fault, 'field' | 'reason' | 'expected' | 'fix'>;

/** What pemBundle returns or throws. For the objects that name a Secret: they share the work, and report a fault instead of failing. */
export function bundleOf(data: SecretData, level: number): { pem?: string; fault?: BundleFault } {
  return parseOnce(parseBundle, data, level);
}

function parseBundle(data: SecretData, level: number): { pem?: string; fault?: BundleFault } {
  try {
    return { pem: pemBundle(data, level) };
  } catch (error) {
    const { field, reason, expected, fix } = error as Required<Fault>;
    return { fault: { field, reason, expected, fix } };
  }
}

/** Why the Secret cannot be served, as the end of "Secret NAME ...". */
export function secretProblem(data: SecretData, level = 0): string | undefined {
  if (isPlaceholder(data)) return 'has no certificate yet';
  const { fault } = bundleOf(data, level);
  if (fault) return problemOf(fault);
  return leafOf(data) ? undefined : 'has a certificate that is not valid X.509';
}

export function problemOf({ field = '', reason }: BundleFault): string {
  return `has an unusable ${field.includes('tls.key') ? 'tls.key' : 'tls.crt'}: it ${reason}`;
}

/** A defect that only some builds of HAProxy refuse: a weak signature, or an issuer that cannot be decoded and is not sent. */
export function chainDefect(
  data: SecretData,
  level: number,
): { field: string; reason: string; fix: string } | undefined {
  const field = `data["${data?.['tls.crt'] ? 'tls.crt' : 'tls.key'}"]`;
  for (const [i, pem] of certificatesOf(data).entries()) {
    const report = i === 0 ? inspectLeaf(pem, data) : inspectPem(pem);
    if (report.status === 'unreadable')
      return { field, reason: `has ${titleOf(i)} that is not valid PEM`, fix: RECREATE };
    const weakness = weakSignature(report, level);
    if (weakness) return { field, reason: `has ${titleOf(i)} with ${weakness.cause}`, fix: weakness.fix };
  }
  return undefined;
}

/** With the same arguments as in checkChain, the report is cached. */
function inspectLeaf(pem: string, data: SecretData): PemReport {
  return inspectPem(pem, keyIn(blocksOf(data?.['tls.key'] || data?.['tls.crt'])));
}

/** @param index The position in the chain. */
export function titleOf(index: number): string {
  return index === 0 ? 'a certificate' : `an issuer certificate (number ${index + 1})`;
}

/** Rejects what every build of HAProxy would refuse to load. */
function checkChain(
  certificates: string[],
  field: keyof typeof EXPECTED,
  key: { pem: string; field: keyof typeof EXPECTED },
  level: number,
): void {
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

function keyIn(blocks: { label: string; pem: string }[]): string | undefined {
  return blocks.find(({ label }) => label.endsWith('PRIVATE KEY'))?.pem;
}

function parseChain(certificates: string[]): CertificateInfo[] {
  return certificates.slice(0, MAX_PARSED_CHAIN).flatMap((pem) => parseCertificate(pem) ?? []);
}

function certificatesOf(data: SecretData): string[] {
  return blocksOf(data?.['tls.crt'] || data?.['tls.key'])
    .filter(({ label }) => label.endsWith('CERTIFICATE'))
    .map(({ pem }) => pem);
}

/** `pem` is empty for a block without an end. The list ends one block after the limit. */
function blocksOf(encoded: unknown): { label: string; pem: string }[] {
  if (typeof encoded !== 'string') return [];
  // OpenSSL splits long lines every 254 characters, so a block can also start in the middle of a line.
  const [, ...parts] = base64Decode(encoded).split('-----BEGIN ', MAX_PEM_BLOCKS + 2);
  return parts.map((part) => {
    const label = part.split('-----', 1)[0] ?? '';
    const footer = `-----END ${label}-----`;
    const end = part.indexOf(footer);
    return { label, pem: end === -1 ? '' : `-----BEGIN ${part.slice(0, end)}${footer}\n` };
  });
}

function validBlocks(data: SecretData, key: keyof typeof EXPECTED): { label: string; pem: string }[] {
  const encoded = data?.[key] ?? '';
  if (typeof encoded !== 'string' || !/^[A-Za-z0-9+/=\s]*$/.test(encoded)) reject(key, 'is not valid base64');
  const blocks = blocksOf(encoded);
  if (blocks.length > MAX_PEM_BLOCKS)
    reject(key, `has more than ${MAX_PEM_BLOCKS} PEM blocks`, 'keep only the certificate, its issuers and the key');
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

function reject(key: keyof typeof EXPECTED, reason: string, fix = RECREATE): never {
  fail(`data["${key}"]`, reason, { expected: EXPECTED[key], fix });
}
