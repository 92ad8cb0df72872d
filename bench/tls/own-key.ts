import { createPublicKey, type KeyObject, sign, X509Certificate } from 'node:crypto';
import type { Manifest } from '../data.js';
import { tlsSecret } from './data.js';

/** A DER sequence of 256 to 65,535 bytes starts with a tag and three bytes of length. */
const HEADER = 4;
const PUBLIC_KEY = { type: 'spki', format: 'der' } as const;

/** The application's Secret, with this RSA-2048 key in place of the one that all generated certificates share. */
export function tlsSecretWithKey(number: number, key: KeyObject): Manifest {
  const secret = tlsSecret(number);
  const { raw, publicKey } = new X509Certificate(atob(secret.data['tls.crt']));
  const der = Buffer.from(raw);
  const ownPublicKey = createPublicKey(key).export(PUBLIC_KEY);
  ownPublicKey.copy(der, der.indexOf(publicKey.export(PUBLIC_KEY)));

  const signed = der.subarray(HEADER, 2 * HEADER + der.readUInt16BE(HEADER + 2));
  const signature = sign('sha256', signed, key);
  signature.copy(der, der.length - signature.length);
  const data = {
    'tls.crt': btoa(new X509Certificate(der).toString()),
    'tls.key': btoa(key.export({ type: 'pkcs8', format: 'pem' }).toString()),
  };
  return { ...secret, data };
}
