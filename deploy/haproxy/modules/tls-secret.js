// Validates the PEM in a TLS Secret. Messages must never include its data. HAProxy checks that the key matches.
import { base64Decode, fail } from 'rendergate';

const EXPECTED = {
  'tls.crt': 'a PEM certificate, followed by its intermediate certificates',
  'tls.key': 'an unencrypted PEM private key, such as ECDSA or RSA of up to 4096 bits',
};
const RECREATE = 'create the Secret from PEM files: kubectl create secret tls NAME --cert=FILE --key=FILE';
// A larger key makes every handshake slow.
const MAX_KEY_LENGTH = 5000;

/**
 * The certificate chain and the key in one file, as HAProxy loads them.
 * @param {Record<string, unknown> | undefined} data
 */
export function pemBundle(data) {
  return certificateChain(data?.['tls.crt']) + privateKey(data?.['tls.key']);
}

/** @param {unknown} encoded */
function certificateChain(encoded) {
  const { pem, labels } = decode('tls.crt', encoded);
  if (!labels.some((label) => label.endsWith('CERTIFICATE'))) reject('tls.crt', 'contains no PEM certificate');
  if (labels.some((label) => label.endsWith('PRIVATE KEY'))) {
    reject('tls.crt', 'contains a private key', 'move the key to tls.key');
  }
  // Custom key exchange parameters can cost seconds per handshake, which delays every site.
  if (!labels.every((label) => label.endsWith('CERTIFICATE'))) {
    reject('tls.crt', 'contains a PEM block that is not a certificate', 'remove the block');
  }
  return pem;
}

/** @param {unknown} encoded */
function privateKey(encoded) {
  const { pem, labels } = decode('tls.key', encoded);
  if (!labels.every((label) => /(PRIVATE KEY|EC PARAMETERS)$/.test(label))) {
    reject('tls.key', 'contains a PEM block that is not a private key', 'remove the block');
  }
  if (pem.length > MAX_KEY_LENGTH) {
    const reason = `has ${pem.length} characters; the limit is ${MAX_KEY_LENGTH}`;
    reject('tls.key', reason, 'reissue the certificate with a smaller key');
  }
  if (!labels.some((label) => label.endsWith('PRIVATE KEY'))) reject('tls.key', 'contains no PEM private key');
  // HAProxy would prompt for the passphrase.
  if (pem.includes('ENCRYPTED')) reject('tls.key', 'is encrypted', 'remove the passphrase: openssl pkey -in FILE');
  return pem;
}

/**
 * @param {keyof typeof EXPECTED} key
 * @param {unknown} encoded
 */
function decode(key, encoded) {
  if (typeof encoded !== 'string' || encoded === '') {
    reject(key, 'is missing or empty, and an Ingress uses this Secret for TLS');
  }
  if (!/^[A-Za-z0-9+/=\s]*$/.test(encoded)) reject(key, 'is not valid base64');
  const pem = base64Decode(encoded);
  if (!/^[\x20-\x7e\t\r\n]*$/.test(pem)) reject(key, 'is not PEM: it contains bytes that are not printable ASCII');
  // OpenSSL splits long lines every 254 characters, so a block can also start in the middle of a line.
  const blocks = pem.split('-----BEGIN ').slice(1);
  return {
    pem: pem.endsWith('\n') ? pem : `${pem}\n`,
    labels: blocks.map((block) => block.split('-----', 1)[0] ?? ''),
  };
}

/**
 * @param {keyof typeof EXPECTED} key
 * @param {string} reason
 * @returns {never}
 */
function reject(key, reason, fix = RECREATE) {
  fail(`data["${key}"]`, reason, { expected: EXPECTED[key], fix });
}
