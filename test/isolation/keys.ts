import { X509Certificate } from 'node:crypto';
import { generate } from 'selfsigned';
import { issue } from '../controller/tls-objects.js';
import { makeCa, type Pair, sign } from '../support/client-pairs.js';

export const UPSTREAM_NAME = 'api.internal.test';

export interface Keys {
  /** Renewals of the innocent tenants' certificate. All but the first have a chain of 10 to 13 kB. */
  readonly site: readonly [Pair, Pair, Pair];
  /** Only Ingresses of the internal class name it. */
  readonly internal: Pair;
  /** Valid for `UPSTREAM_NAME` only. */
  readonly upstream: Pair;
  readonly ca: Pair;
  readonly client: Pair;
  readonly hostile: Pair;
  readonly expired: Pair;
  /** RSA with 1,024 bits. */
  readonly weak: Pair;
}

export async function makeKeys(): Promise<Keys> {
  const site = (label: string): Promise<Pair> => issue(label, ['*.shop.test']);
  const ca = await makeCa('clients');
  const weak = await generate([{ name: 'commonName', value: '*.evil.test' }], { keySize: 1024, algorithm: 'sha256' });
  const withChain = (pair: Pair, bytes: number): Pair => ({
    ...pair,
    cert: pair.cert + ca.cert.repeat(Math.ceil(bytes / ca.cert.length)),
  });
  return {
    site: [await site('first'), withChain(await site('second'), 9_500), withChain(await site('third'), 11_500)],
    internal: await issue('internal', ['*.shop.test']),
    upstream: await issue('upstream', [UPSTREAM_NAME]),
    ca,
    client: await sign(ca),
    hostile: await issue('hostile', ['*.evil.test', '*.shop.test']),
    expired: await issue('expired', ['*.evil.test'], { from: -9, until: -2 }),
    weak: { cert: `${weak.cert}\n`, key: weak.private },
  };
}

export function fingerprintOf({ cert }: Pair): string {
  return new X509Certificate(cert).fingerprint256;
}

/** The PEM text with one line of its body lost. */
export function damaged(pem: string): string {
  return pem.split('\n').toSpliced(3, 1).join('\n');
}

/** The data of TLS Secrets that the API server stores and that cannot be served. */
export function unusablePairs({ hostile, expired, weak }: Keys): readonly Pair[] {
  return [
    weak,
    { cert: hostile.cert, key: expired.key },
    { cert: hostile.cert + weak.cert, key: hostile.key },
    { cert: damaged(hostile.cert), key: hostile.key },
    { cert: hostile.cert + damaged(expired.cert), key: hostile.key },
    { cert: hostile.cert, key: damaged(weak.key) },
    { cert: '', key: '' },
  ];
}

/** The data of CA Secrets that cannot be used. */
export function unusableCas({ ca }: Keys): readonly Record<string, string>[] {
  return [
    { 'ca.crt': damaged(ca.cert) },
    { 'ca.crt': ca.cert + damaged(ca.cert) },
    { 'ca.crt': ca.cert, 'ca.crl': ca.cert.replaceAll('CERTIFICATE', 'X509 CRL') },
  ];
}
