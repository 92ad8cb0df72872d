// Cases and outputs name certificates, as in `<certificate shop.example.com>`, so no key is committed.
import { createECDH, createHash, createPrivateKey, createPublicKey } from 'node:crypto';
import { certificate, type Keys, pem, privateKey, revocationListDer, rsa } from '../support/x509-builder.js';

const pemByPlaceholder = new Map<string, string>([['<crl>', pem('X509 CRL', revocationListDer())]]);

/** Replaces `<certificate HOST>`, `<key HOST>` and `<crl>`. `HOST rsa` has an RSA key, and any other suffix another EC key. */
export function withPem(text: string): string {
  return text.replace(/<(?:crl|(?:certificate|key) ([^>]+))>/g, (placeholder, label) => {
    if (!pemByPlaceholder.has(placeholder)) issue(label);
    return pemByPlaceholder.get(placeholder) ?? '';
  });
}

/** The inverse of `withPem`. */
export function withPlaceholders(text: string): string {
  let result = text;
  for (const [placeholder, block] of pemByPlaceholder) result = result.replaceAll(block.trim(), placeholder);
  return result;
}

function issue(label: string): void {
  const [subject = '', variant] = label.split(' ');
  const keys = variant === 'rsa' ? rsa(2048) : derivedKeys(label);
  const issuer = subject.startsWith('ca.') ? subject : 'issuer';
  pemByPlaceholder.set(`<certificate ${label}>`, certificate(keys, { subject, issuer }));
  pemByPlaceholder.set(`<key ${label}>`, privateKey(keys));
}

/** The same in every run, because some file names have a digest of the content. */
function derivedKeys(label: string): Keys {
  const secret = createHash('sha256').update(label).digest();
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(secret);
  const point = curve.getPublicKey();
  const [d, x, y] = [secret, point.subarray(1, 33), point.subarray(33)].map((part) => part.toString('base64url'));
  const key = createPrivateKey({ format: 'jwk', key: { kty: 'EC', crv: 'P-256', d, x, y } });
  return { privateKey: key, publicKey: createPublicKey(key) };
}
