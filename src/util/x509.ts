import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';

export interface CertificateInfo {
  /** The DNS names among the subject alternative names, in lower case. Without any, the common names. */
  readonly names: readonly string[];
  /** `rsa`, `ec`, `ed25519` and so on. */
  readonly keyType: string;
  readonly subject: string;
  readonly issuer: string;
  readonly isCa: boolean;
  /** Milliseconds since 1970. */
  readonly notBefore: number;
  readonly notAfter: number;
  /** Whether the private key in the text belongs to the certificate. Absent if the text has no key. */
  readonly keyMatches?: boolean;
}

/** Limits the cache by the length of the parsed texts. It holds about 30,000 typical certificates. */
const MAX_CACHED_LENGTH = 64 * 1024 * 1024;
const MIN_ENTRY_LENGTH = 2048;

const cache = new Map<string, { readonly info: CertificateInfo | undefined; readonly length: number }>();
let cachedLength = 0;

/** Describes the first certificate in a PEM text. Results are cached, because OpenSSL is slow to decode public keys. */
export function parseCertificate(pem: string): CertificateInfo | undefined {
  const digest = createHash('sha256').update(pem).digest('base64');
  const known = cache.get(digest);
  if (known !== undefined) return known.info;
  const entry = { info: parse(pem), length: Math.max(pem.length, MIN_ENTRY_LENGTH) };
  cache.set(digest, entry);
  cachedLength += entry.length;
  for (const [oldest, { length }] of cache) {
    if (cachedLength <= MAX_CACHED_LENGTH) break;
    cache.delete(oldest);
    cachedLength -= length;
  }
  return entry.info;
}

function parse(pem: string): CertificateInfo | undefined {
  try {
    const certificate = new X509Certificate(pem);
    const { subject = '', issuer = '', subjectAltName = '', publicKey, ca, validFrom, validTo } = certificate;
    const [notBefore, notAfter] = [Date.parse(validFrom), Date.parse(validTo)];
    if (Number.isNaN(notBefore + notAfter)) return undefined;
    // Node escapes the commas inside a name.
    const found = subjectAltName.match(/(?<=(?:^|, )DNS:)[^,]+/g) ?? subject.match(/(?<=^CN=).+/gm) ?? [];
    const names = Object.freeze(found.map((name) => name.toLowerCase()));
    const keyType = publicKey.asymmetricKeyType ?? 'unknown';
    const info = { names, keyType, subject, issuer, isCa: ca, notBefore, notAfter };
    return Object.freeze(pem.includes('PRIVATE KEY-----') ? { ...info, keyMatches: hasKey(certificate, pem) } : info);
  } catch {
    return undefined;
  }
}

function hasKey(certificate: X509Certificate, pem: string): boolean {
  try {
    return certificate.checkPrivateKey(createPrivateKey(pem));
  } catch {
    return false;
  }
}
