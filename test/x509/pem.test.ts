import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { inspectPem } from '../../src/x509/pem.js';
import { certificateDer, ec, pem, rsa } from '../support/x509-builder.js';

function opensslReads(text: string): boolean {
  try {
    return new X509Certificate(text).raw.length > 0;
  } catch {
    return false;
  }
}

test("Node's root certificates are valid, and their own signatures do not count", () => {
  for (const root of rootCertificates) {
    const report = inspectPem(root);
    expect(report).toMatchObject({ status: 'valid', signatureStrength: undefined });
    expect(report.keyStrength).toBeGreaterThanOrEqual(112);
  }
});

test.each([
  ['ECDSA', certificateDer(ec())],
  ['RSA', certificateDer(rsa(512), { signature: 'pss-sha256' })],
])('no changed bit makes an %s certificate invalid that OpenSSL reads', (_title, der) => {
  const counts = { wrong: [] as string[], refused: 0, missed: 0 };
  for (let bit = 0; bit < der.length * 8; bit++) {
    const changed = der.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte));
    const text = pem('CERTIFICATE', Buffer.from(changed));
    const isValid = inspectPem(text).status === 'valid';
    if (!opensslReads(text)) counts[isValid ? 'missed' : 'refused']++;
    else if (!isValid) counts.wrong.push(`byte ${bit >> 3}, bit ${bit & 7}`);
  }
  expect(counts.wrong).toEqual([]);
  expect(counts.missed).toBe(0);
  expect(counts.refused).toBeGreaterThan(100);
});
