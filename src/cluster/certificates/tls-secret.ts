import { X509Certificate } from 'node:crypto';
import type { ApiClient } from '../client/api-client.js';
import { type CertificatePair, checkPair } from './certificate-pair.js';
import { endLine } from './issue-certificate.js';

/** A Secret of type kubernetes.io/tls. */
export interface TlsSecret {
  readonly metadata: {
    readonly name: string;
    readonly resourceVersion: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly data?: Readonly<Record<string, string>>;
}

/** The decoded Secret. The pairs are not validated, and the bundle omits certificates that do not parse. */
export interface TlsContent {
  readonly pair: CertificatePair;
  /** The CAs to trust, as PEM, without duplicates. */
  readonly bundle: readonly string[];
  /** The pair to serve once its CA is trusted. */
  readonly next?: CertificatePair;
}

/** rendergate writes a Secret only if it has this label and lacks cert-manager's annotation. */
export const OWN_LABEL = { 'rendergate.dev/certificate': 'issued' } as const;
const CERT_MANAGER = 'cert-manager.io/certificate-name';

export type SecretOwner = 'rendergate' | 'cert-manager' | 'unknown';

export function ownerOf({ metadata: { labels = {}, annotations = {} } }: TlsSecret): SecretOwner {
  if (CERT_MANAGER in annotations) return 'cert-manager';
  return Object.entries(OWN_LABEL).every(([key, value]) => labels[key] === value) ? 'rendergate' : 'unknown';
}

export function contentOf({ data = {} }: TlsSecret): TlsContent {
  const text = (key: string): string => Buffer.from(data[key] ?? '', 'base64').toString('utf8');
  const next = { cert: text('next.crt'), key: text('next.key') };
  return {
    pair: { cert: text('tls.crt'), key: text('tls.key') },
    bundle: certificatesIn(text('ca.crt')),
    ...(next.cert === '' && next.key === '' ? {} : { next }),
  };
}

/** The Secret's `data` for a merge patch, where null deletes a key. */
export function dataOf({ pair, bundle, next }: TlsContent): Record<string, string | null> {
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  return {
    'tls.crt': base64(pair.cert),
    'tls.key': base64(pair.key),
    'ca.crt': base64(bundle.join('')),
    'next.crt': next === undefined ? null : base64(next.cert),
    'next.key': next === undefined ? null : base64(next.key),
  };
}

/** The distinct certificates of a PEM text that parse. */
export function certificatesIn(pem: string): readonly string[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return [...new Set(blocks.filter((block) => parsed(block) !== undefined).map(endLine))];
}

/** The CA in the bundle that signed the certificate or one of its intermediates. */
export function anchorOf(cert: string, bundle: readonly string[]): string | undefined {
  const chain = certificatesIn(cert).map((pem) => new X509Certificate(pem));
  return bundle.find((pem) => {
    const authority = new X509Certificate(pem);
    return chain.some((link) => link.checkIssued(authority) && link.verify(authority.publicKey));
  });
}

/** When the certificate or its CA expires, in milliseconds since 1970. Undefined for an invalid or untrusted pair. */
export function validUntil({ cert, key }: CertificatePair, bundle: readonly string[]): number | undefined {
  if (checkPair({ cert, key }).kind !== 'ok') return undefined;
  const anchor = anchorOf(cert, bundle);
  return anchor === undefined ? undefined : Math.min(expiryOf(cert), expiryOf(anchor));
}

export function expiryOf(cert: string): number {
  return Date.parse(new X509Certificate(cert).validTo);
}

function parsed(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

/** Creates the Secret, or patches the stored one. Its resourceVersion prevents overwriting a concurrent change. */
export async function writeTlsSecret(
  {
    client,
    namespace,
    secret: name,
  }: { readonly client: ApiClient; readonly namespace: string; readonly secret: string },
  stored: TlsSecret | undefined,
  patch: Readonly<Record<string, string | null>>,
  signal: AbortSignal,
): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/secrets`;
  const query = { fieldManager: 'rendergate' };
  if (stored === undefined) {
    const data = Object.fromEntries(Object.entries(patch).filter(([, value]) => value !== null));
    const metadata = { name, namespace, labels: OWN_LABEL };
    const body = { apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/tls', metadata, data };
    await client.json({ method: 'POST', path, query, body, signal });
    return;
  }
  const body = { metadata: { resourceVersion: stored.metadata.resourceVersion }, data: patch };
  const contentType = 'application/merge-patch+json';
  await client.json({ method: 'PATCH', path: `${path}/${name}`, query, body, contentType, signal });
}
