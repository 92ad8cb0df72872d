import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import { isIP } from 'node:net';
import { createSecureContext } from 'node:tls';

/** PEM texts; `cert` may be followed by its intermediates. */
export interface CertificatePair {
  readonly cert: string;
  readonly key: string;
}

/** `problem` never quotes the key or the certificate. */
export type PairOutcome =
  { readonly kind: 'ok' } | { readonly kind: 'bad'; readonly which: 'certificate' | 'key'; readonly problem: string };

/** Checks that both parts parse and that the key matches the certificate. */
export function checkPair({ cert, key }: CertificatePair): PairOutcome {
  const leaf = parseCertificate(cert);
  if (typeof leaf === 'string') return { kind: 'bad', which: 'certificate', problem: leaf };
  const privateKey = parseKey(key);
  if (typeof privateKey === 'string') return { kind: 'bad', which: 'key', problem: privateKey };
  if (!leaf.checkPrivateKey(privateKey)) {
    return { kind: 'bad', which: 'key', problem: 'the key does not match the certificate' };
  }
  try {
    createSecureContext({ cert, key });
    return { kind: 'ok' };
  } catch (error) {
    return { kind: 'bad', which: 'certificate', problem: `TLS refuses the pair: ${codeOf(error)}` };
  }
}

/** Problems that do not stop the server but make a client reject it: the validity period, or a missing name. */
export function certificateWarnings(cert: string, names: readonly string[], now: Date): readonly string[] {
  const leaf = new X509Certificate(cert);
  const warnings = names.filter((name) => !covers(leaf, name)).map((name) => `it is not valid for ${name}`);
  if (Date.parse(leaf.validTo) <= now.getTime()) warnings.push(`it expired on ${isoDate(leaf.validTo)}`);
  if (Date.parse(leaf.validFrom) > now.getTime()) warnings.push(`it is valid only from ${isoDate(leaf.validFrom)}`);
  return warnings;
}

/** Whether the certificate is valid for a DNS name or an IP address. */
export function covers(leaf: X509Certificate, name: string): boolean {
  // Go, and so the API server, ignores the common name and reads only the SANs.
  const host = (): string | undefined => leaf.checkHost(name, { subject: 'never' });
  return (isIP(name) === 0 ? host() : leaf.checkIP(name)) !== undefined;
}

function parseCertificate(text: string): X509Certificate | string {
  if (text.trim() === '') return 'it is empty';
  if (!text.includes('-----BEGIN CERTIFICATE-----')) return 'it contains no CERTIFICATE PEM block';
  try {
    return new X509Certificate(text);
  } catch (error) {
    return `its certificate cannot be parsed (${codeOf(error)})`;
  }
}

function parseKey(text: string): KeyObject | string {
  if (text.trim() === '') return 'it is empty';
  if (!/-----BEGIN [A-Z ]*PRIVATE KEY-----/.test(text)) return 'it contains no PRIVATE KEY PEM block';
  if (/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(text)) return 'it is protected by a passphrase';
  try {
    return createPrivateKey(text);
  } catch (error) {
    return `its private key cannot be parsed (${codeOf(error)})`;
  }
}

/** Omits the error's message, which might quote key material. */
export function codeOf(error: unknown): string {
  return typeof error === 'object' && error !== null && 'code' in error ? String(error.code) : 'no error code';
}

function isoDate(opensslDate: string): string {
  return new Date(opensslDate).toISOString().slice(0, 10);
}
