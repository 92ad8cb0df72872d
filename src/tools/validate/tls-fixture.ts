import type { Mapping } from '../../manifests/manifest.js';
import type { TlsSecretSpec } from './schema.js';

const DNS_NAME = 2;

/** A Secret with a new self-signed certificate that is its own CA, so that tests need no committed private key. */
export async function generateTlsSecret({ hosts, ...metadata }: TlsSecretSpec): Promise<Mapping> {
  const { generate } = (await import('selfsigned')).default;
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'rendergate test' }], {
    keyType: 'ec',
    algorithm: 'sha256',
    extensions: [
      { name: 'basicConstraints', cA: true },
      { name: 'subjectAltName', altNames: hosts.map((value) => ({ type: DNS_NAME, value })) },
    ],
  });
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata,
    stringData: { 'tls.crt': cert, 'tls.key': key, 'ca.crt': cert },
  };
}
