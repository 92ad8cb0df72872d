import { type Command, ReloadRequired } from './command.js';
import type { TlsFile, TlsKind } from './file-uses.js';

export const TLS_KINDS: readonly TlsKind[] = ['cert', 'ca-file', 'crl-file'];

/** HAProxy loads these together with a certificate of the same name, without a directive. */
export function isCompanionFile(name: string): boolean {
  return /\.(key|ocsp|issuer|sctl|rsa|ecdsa|dsa)$/.test(name);
}

export function storeKey({ kind, name }: TlsFile): string {
  return `${kind} ${name}`;
}

/** Replaces a file in HAProxy's TLS store in one transaction. */
export function replaceTlsFile({ kind, name: subject }: TlsFile, text: string | undefined): Command[] {
  if (text === undefined) throw new ReloadRequired('certificate', `${subject} is not a file of the output`);
  if (kind === 'cert' && (isCompanionFile(subject) || !text.includes('PRIVATE KEY-----')))
    throw new ReloadRequired('certificate', `${subject} is part of a certificate that consists of several files`);
  const payload = text.split(/\r*\n/).filter((line) => line.trim() !== '');
  return [
    { verb: `set ssl ${kind}`, subject, payload, success: /^transaction (created|updated)/im },
    { verb: `commit ssl ${kind}`, subject, success: /^Success!$/m },
  ];
}

export function createTlsFile(file: TlsFile, text: string | undefined): Command[] {
  // A certificate that is already in the store is simply replaced. That is not safe for the other kinds.
  const success = file.kind === 'cert' ? /^New |already exists/ : /^New /;
  return [{ verb: `new ssl ${file.kind}`, subject: file.name, success }, ...replaceTlsFile(file, text)];
}

export function deleteCertificate(subject: string): Command {
  return { verb: 'del ssl cert', subject, success: /^Certificate .* deleted!/ };
}
