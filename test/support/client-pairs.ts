import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { generate } from 'selfsigned';
import { endLine } from '../../src/cluster/certificates/issue-certificate.js';
import { makeScratch } from './scratch.js';

/** PEM texts. */
export interface Pair {
  readonly cert: string;
  readonly key: string;
}

const DAY_MS = 24 * 60 * 60 * 1000;
const EC = { keyType: 'ec', curve: 'P-256', algorithm: 'sha256' } as const;

/** A CA that signs certificates of callers. With `ca`, it is an intermediate one. */
export async function makeCa(name: string, ca?: Pair): Promise<Pair> {
  const extensions = [
    { name: 'basicConstraints', cA: true, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
  ] as const;
  const made = await generate([{ name: 'commonName', value: name }], {
    ...EC,
    ...(ca && { ca }),
    extensions: [...extensions],
  });
  return { cert: endLine(made.cert), key: made.private };
}

interface Leaf {
  readonly names?: readonly string[];
  readonly usage?: 'clientAuth' | 'serverAuth';
  /** Days from now. */
  readonly ends?: number;
  /** By default, host names are alternative names too. */
  readonly hasAltNames?: boolean;
}

export async function sign(
  ca: Pair,
  { names = ['kube-apiserver'], usage = 'clientAuth', ends = 1, hasAltNames = true }: Leaf = {},
): Promise<Pair> {
  const altNames = names
    .filter((name) => hasAltNames && name.includes('.'))
    .map((value) => ({ type: 2 as const, value }));
  const made = await generate(
    names.map((value) => ({ name: 'commonName', value })),
    {
      ...EC,
      ca,
      notBeforeDate: new Date(Date.now() - 3 * DAY_MS),
      notAfterDate: new Date(Date.now() + ends * DAY_MS),
      extensions: [
        { name: 'basicConstraints', cA: false, critical: true },
        { name: 'extKeyUsage', [usage]: true },
        ...(altNames.length > 0 ? [{ name: 'subjectAltName' as const, altNames }] : []),
      ],
    },
  );
  return { cert: endLine(made.cert), key: made.private };
}

/** A revocation list with one certificate. */
export function revoke(ca: Pair, { cert }: Pair): string {
  const scratch = makeScratch();
  const files = {
    ca: ca.cert + ca.key,
    index: `R\t491231000000Z\t200101000000Z\t${new X509Certificate(cert).serialNumber}\tunknown\t/CN=revoked\n`,
    config: '[ca]\ndatabase=index\ncertificate=ca\nprivate_key=ca\ndefault_md=sha256\ndefault_crl_days=1\n',
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(scratch.path, name), content);
  const crl = execFileSync('openssl', ['ca', '-gencrl', '-config', 'config', '-name', 'ca'], {
    cwd: scratch.path,
    stdio: 'pipe',
  });
  scratch.remove();
  return crl.toString();
}
