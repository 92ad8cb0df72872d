import { createPrivateKey, X509Certificate } from 'node:crypto';
import { cachedByText, cachedRecently } from '../util/text-cache.js';

export interface CertificateInfo {
  /** `rsa`, `ec`, `ed25519` and so on. */
  readonly keyType: string;
  readonly subject: string;
  readonly issuer: string;
  readonly isCa: boolean;
  /** Milliseconds since 1970. */
  readonly notBefore: number;
  readonly notAfter: number;
  /** The DNS names among the subject alternative names, in lower case and each once. Without any, the common names. */
  readonly names: readonly string[];
  /** It has no subject alternative name of any type. */
  readonly lacksAltNames?: true;
  /** Whether the private key in the text belongs to the certificate. Absent if the text has no key. */
  readonly keyMatches?: boolean;
}

/** Throws for an invalid one. OpenSSL is slow at this, so the questions that follow each other share the result. */
export const decodeCertificate: (pem: string) => X509Certificate = cachedRecently((pem) => new X509Certificate(pem));

/** Describes the first certificate in a PEM text. */
export const parseCertificate: (pem: string) => CertificateInfo | undefined = cachedByText(describe);

function describe(pem: string): CertificateInfo | undefined {
  try {
    const certificate = decodeCertificate(pem);
    const { subject = '', issuer = '', subjectAltName = '', publicKey, ca, validFrom, validTo } = certificate;
    const notBefore = Date.parse(validFrom);
    const notAfter = Date.parse(validTo);
    if (Number.isNaN(notBefore + notAfter)) return undefined;
    // Node escapes the commas inside a name.
    const dnsNames = subjectAltName.match(/(?<=(?:^|, )DNS:)[^,]+/g) ?? [];
    const keyType = publicKey.asymmetricKeyType ?? 'unknown';
    const found = dnsNames.length > 0 ? dnsNames : (subject.match(/(?<=^CN=).+/gm) ?? []);
    const names = Object.freeze([...new Set(found.map((name) => name.toLowerCase()))]);
    const info = {
      names,
      keyType,
      subject,
      issuer,
      isCa: ca,
      notBefore,
      notAfter,
      ...(subjectAltName === '' && { lacksAltNames: true as const }),
    };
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
