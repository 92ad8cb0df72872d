import { createPrivateKey, randomBytes, sign, X509Certificate } from 'node:crypto';
import { generate } from 'selfsigned';

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** A DER sequence of 256 to 65,535 bytes starts with a tag and three bytes of length. */
const HEADER = 4;
const SIGNATURE_BYTES = 256;

/**
 * Issues distinct RSA-2048 certificates for hosts that are as long as `sampleHost`. They share one key, because 10,000
 * keys take half an hour. Each is a copy of one certificate with a new name, serial number and signature.
 */
export async function certificateIssuer(sampleHost: string): Promise<(host: string) => KeyPair> {
  const sample = await generate([{ name: 'commonName', value: sampleHost }], {
    keySize: 2048,
    algorithm: 'sha256',
    extensions: [{ name: 'subjectAltName', altNames: [{ type: 2, value: sampleHost }] }],
  });
  const { raw, serialNumber } = new X509Certificate(sample.cert);
  const serialEnd = raw.indexOf(serialNumber, 0, 'hex') + serialNumber.length / 2;
  const key = createPrivateKey(sample.private);
  return (host) => {
    if (host.length !== sampleHost.length) throw new Error(`${host} is not as long as ${sampleHost}`);
    const der = Buffer.from(raw.toString('latin1').replaceAll(sampleHost, host), 'latin1');
    randomBytes(4).copy(der, serialEnd - 4);
    const signed = der.subarray(HEADER, 2 * HEADER + der.readUInt16BE(HEADER + 2));
    sign('sha256', signed, key).copy(der, der.length - SIGNATURE_BYTES);
    const lines = der.toString('base64').replace(/.{1,64}/g, '$&\n');
    return { cert: `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`, key: sample.private };
  };
}
