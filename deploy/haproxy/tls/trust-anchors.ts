// OpenSSL ends a chain only at a self-signed CA, and HAProxy has no option for partial chains. It also ends one at a
// certificate with trust settings, as `openssl x509 -addtrust` writes them.
import { parseCertificate } from 'rendergate';

const BASE64 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
/** The DER that follows the certificate: SEQUENCE { SEQUENCE { serverAuth, clientAuth } }. */
const TRUST_SETTINGS = '3016301406082b0601050507030106082b06010505070302';

/** Makes a trust anchor of each CA whose issuer is not in the bundle. The chains of the others are verified as before. */
export function withTrustAnchors(blocks: string[]): string[] {
  const certificates = blocks.map((block) => parseCertificate(block));
  const subjects = new Set(certificates.map((certificate) => certificate?.subject));
  return blocks.map((block, index) => {
    const certificate = certificates[index];
    return certificate?.isCa && !subjects.has(certificate.issuer) ? withTrustSettings(block) : block;
  });
}

/** Works on a text of bits, because modules can decode base64 only as UTF-8. */
function withTrustSettings(block: string): string {
  const encoded = block.replace(/-----[A-Z ]+-----|[\s=]/g, '');
  const certificate = encoded.replace(/./g, (digit) => BASE64.indexOf(digit).toString(2).padStart(6, '0'));
  const settings = TRUST_SETTINGS.replace(/./g, (digit) => Number.parseInt(digit, 16).toString(2).padStart(4, '0'));
  const bits = certificate.slice(0, certificate.length - (certificate.length % 8)) + settings;
  const digits = bits.replace(/.{1,6}/g, (group) => BASE64.charAt(Number.parseInt(group.padEnd(6, '0'), 2)));
  const lines = digits.padEnd(Math.ceil(digits.length / 4) * 4, '=').replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----`;
}
