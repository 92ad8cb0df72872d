// When clients start to refuse a chain. They follow it from its first certificate until they reach a root that they have.
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { cachedByText } from '../util/text-cache.js';

export interface ChainExpiry {
  /** Milliseconds since 1970. */
  readonly notAfter: number;
  /** The position in the chain of the certificate that expires then, from 0. */
  readonly index: number;
}

/** A tenant chooses the number of certificates, and each is compared with the others. Real chains have up to four. */
const MAX_CERTIFICATES = 10;
const BLOCK = /-----BEGIN [A-Z0-9 ]{0,20}CERTIFICATE-----[^-]*-----END [A-Z0-9 ]{0,20}CERTIFICATE-----/g;

/** Mozilla's list, as Node.js bundles it. It does not depend on the machine, so all replicas agree. */
let publicRoots: readonly X509Certificate[] | undefined;

/**
 * The first expiry among the certificates that clients need. They need no root, and no cross-signed copy of one. The roots
 * are the public ones and the self-signed certificates of either text. Undefined if the first certificate is invalid.
 */
export const chainExpiry: (chain: string, roots: string) => ChainExpiry | undefined = cachedByText(firstExpiry);

function firstExpiry(chainText: string, rootsText: string): ChainExpiry | undefined {
  const chain = certificatesIn(chainText);
  const [leaf] = chain;
  if (leaf === undefined) return undefined;
  const ownRoots = [...chain, ...certificatesIn(rootsText)].filter((one) => one !== undefined).filter(isSelfSigned);
  publicRoots ??= rootCertificates.map((pem) => new X509Certificate(pem));
  const issuers = chain.slice(1).filter((one) => one !== undefined);
  const first = neededFrom(leaf, issuers, [...ownRoots, ...publicRoots]).reduce((a, b) =>
    endOf(b) < endOf(a) ? b : a,
  );
  return Object.freeze({ notAfter: endOf(first), index: chain.indexOf(first) });
}

/** Of several copies of an issuer, clients take one that has not expired. */
function neededFrom(
  certificate: X509Certificate,
  issuers: readonly X509Certificate[],
  roots: readonly X509Certificate[],
): X509Certificate[] {
  if (roots.some((root) => certificate.checkIssued(root))) return [certificate];
  const [issuer] = issuers.filter((one) => certificate.checkIssued(one)).sort((a, b) => endOf(b) - endOf(a));
  if (issuer === undefined) return [certificate];
  return [certificate, ...neededFrom(issuer, issuers.toSpliced(issuers.indexOf(issuer), 1), roots)];
}

function isSelfSigned(certificate: X509Certificate): boolean {
  return certificate.checkIssued(certificate);
}

function endOf(certificate: X509Certificate): number {
  return Date.parse(certificate.validTo);
}

/** An invalid certificate keeps its position. */
function certificatesIn(text: string): (X509Certificate | undefined)[] {
  const blocks = text.matchAll(BLOCK).take(MAX_CERTIFICATES);
  return blocks.map(([pem]) => readCertificate(pem)).toArray();
}

function readCertificate(pem: string): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(pem);
    return Number.isNaN(endOf(certificate)) ? undefined : certificate;
  } catch {
    return undefined;
  }
}
