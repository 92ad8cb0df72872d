// Finds the keys in a file, however an editor or a shell has saved it.
import { base64Decode, parseCertificate } from 'rendergate';

const PEM_BLOCK = /-----BEGIN ((?:RSA )?PUBLIC KEY|(?:X509 |TRUSTED )?CERTIFICATE)-----([^-]*)/;

/** Without a byte order mark. Keys are ASCII, so UTF-16 differs only in its zero bytes. */
export function decodeFile(base64: string): string {
  return base64Decode(base64)
    .replaceAll('\0', '')
    .replace(/^[\ufeff\ufffd]+/, '');
}

/** The first `max` public keys and certificates, as OpenSSL would write them. The rest of a certificate's chain is left out. */
export function pemBlocksOf(text: string, max: number): string[] {
  const blocks = [...text.matchAll(new RegExp(PEM_BLOCK, 'g')).take(max)].map(([, label = '', body = '']) => {
    const lines = body.replace(/\s/g, '').match(/.{1,64}/g) ?? [];
    return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
  });
  const certificates = blocks.map((block) => (block.includes('CERTIFICATE-') ? parseCertificate(block) : undefined));
  // A CA signs certificates, and must not be able to sign tokens. A chain can be in any order after its first certificate.
  const hasChain = certificates.some((one) => one && one.subject !== one.issuer);
  const first = certificates.findIndex((one) => one !== undefined);
  return blocks.filter((_, index) => !(hasChain && index > first && certificates[index]?.isCa));
}
