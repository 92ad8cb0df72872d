import { mkdirSync } from 'node:fs';
import { X509Certificate, randomBytes } from 'node:crypto';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { checkPair, covers } from '../cluster/certificates/certificate-pair.js';
import { type IssuedCertificate, issueCertificate } from '../cluster/certificates/issue-certificate.js';

const FILES = { cert: 'tls.crt', key: 'tls.key', ca: 'ca.crt' } as const;
const LOOPBACK_NAMES = ['localhost', '127.0.0.1', '::1'];
const DAY_MS = 24 * 60 * 60 * 1000;
const RENEW_BEFORE_MS = 7 * DAY_MS;
const LIFETIME_MS = 365 * DAY_MS;

/**
 * Keeps a certificate for development and tests in `directory`, valid for localhost and `names` (DNS names or IP
 * addresses). The existing one is reused if it is consistent, covers the names and is valid for 7 more days. The CA's
 * key is never stored. Throws if the directory is not writable.
 */
export async function developmentCertificate(directory: string, names: readonly string[]): Promise<IssuedCertificate> {
  const wanted = [...new Set([...LOOPBACK_NAMES, ...names])];
  const stored = await readStored(directory);
  if (stored !== undefined && isUsable(stored, wanted)) return stored;
  const fresh = await issueCertificate({
    names: wanted,
    authority: 'rendergate development CA',
    lifetimeMs: LIFETIME_MS,
  });
  mkdirSync(directory, { recursive: true });
  // A crash between these writes leaves mismatched files, which the next start detects and replaces.
  await writeAtomically(join(directory, FILES.key), fresh.key, 0o600);
  await writeAtomically(join(directory, FILES.cert), fresh.cert, 0o644);
  await writeAtomically(join(directory, FILES.ca), fresh.ca, 0o644);
  return fresh;
}

async function readStored(directory: string): Promise<IssuedCertificate | undefined> {
  const read = (name: string): Promise<string> => readFile(join(directory, name), 'utf8');
  try {
    return { cert: await read(FILES.cert), key: await read(FILES.key), ca: await read(FILES.ca) };
  } catch {
    return undefined;
  }
}

function isUsable(stored: IssuedCertificate, names: readonly string[]): boolean {
  if (checkPair(stored).kind !== 'ok') return false;
  try {
    const leaf = new X509Certificate(stored.cert);
    const authority = new X509Certificate(stored.ca);
    const soonest = Math.min(Date.parse(leaf.validTo), Date.parse(authority.validTo));
    return (
      soonest - Date.now() > RENEW_BEFORE_MS &&
      leaf.verify(authority.publicKey) &&
      names.every((name) => covers(leaf, name))
    );
  } catch {
    return false;
  }
}

async function writeAtomically(path: string, text: string, mode: number): Promise<void> {
  const temporary = `${path}.${randomBytes(4).toString('hex')}.tmp`;
  try {
    // `wx`, because the mode applies only to a new file.
    await writeFile(temporary, text, { flag: 'wx', mode, flush: true });
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}
