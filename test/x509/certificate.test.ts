import { parseCertificate } from '../../src/x509/certificate.js';
import { inspectPem } from '../../src/x509/pem.js';
import { certificate, ec, privateKey, rsa } from '../support/x509-builder.js';

const RSA = rsa(2048);

it('describes a certificate, and says whether a key in the same text is its own', () => {
  const keys = ec();
  const text = certificate(keys, { subject: '*.A.test', extensions: { '551d13': '30030101ff' } });

  expect(parseCertificate(text)).toEqual({
    names: ['*.a.test'],
    keyType: 'ec',
    subject: 'CN=*.A.test',
    issuer: 'CN=issuer',
    isCa: true,
    notBefore: expect.any(Number),
    notAfter: expect.any(Number),
  });
  expect(parseCertificate(text + privateKey(keys)).keyMatches).toBe(true);
  expect(parseCertificate(text + privateKey(ec())).keyMatches).toBe(false);
  expect(parseCertificate(text.slice(0, 200))).toBeUndefined();
});

it.each([
  ['RSA 1024', rsa(1024), 80],
  ['RSA 2048', RSA, 112],
  ['P-256', ec(), 128],
  ['P-384', ec('P-384'), 192],
])('counts the bits of security of a key of %s', (_title, keys, bits) => {
  expect(inspectPem(certificate(keys)).keyStrength).toBe(bits);
});

it.each([
  ['md5', 39],
  ['sha1', 63],
  ['ecdsa-sha1', 63],
  ['pss-sha1', 63],
  ['sha224', 112],
  ['ecdsa-sha256', 128],
  ['sha384', 192],
  ['pss-sha256', 128],
])('counts those of a signature with %s', (signature, bits) => {
  expect(inspectPem(certificate(RSA, { signature })).signatureStrength).toBe(bits);
});
