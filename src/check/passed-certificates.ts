// Leaves the certificates that have passed before out of an audit. src/render/scope/README.md#the-audit has the argument.
import { hash } from 'node:crypto';
import type { CertificateSettings } from '../render/protocol/check-scope.js';
import type { CheckFile } from './checker.js';
import { IndependentCertificates } from './independent-certificates.js';

/** For each independent certificate of an output, a digest of all that its verdict depends on. */
export type Proofs = ReadonlySet<string>;

export const NO_PROOFS: Proofs = new Set();

export interface AuditedOutput {
  readonly files: readonly CheckFile[];
  /** Null if no certificate can be left out. */
  readonly settings: CertificateSettings | null;
}

/**
 * `files` has the verdict of the whole output. `proofs` count once it has passed.
 * @param checker The checker's identity.
 */
export function withoutPassedCertificates(
  { files, settings }: AuditedOutput,
  checker: string,
  passed: Proofs,
): { readonly files: readonly CheckFile[]; readonly proofs: Proofs } {
  if (settings === null) return { files, proofs: NO_PROOFS };
  const certificates = new IndependentCertificates(files);
  const common = digestOf([checker, settings.common]);
  const binds = new Map(settings.byList.map(([list, lines]) => [list, digestOf(lines)]));
  const proofs = new Set<string>();
  const known = new Set<string>();
  for (const { name, text } of files) {
    const entries = certificates.entries.get(name)?.map(({ list, line }) => [list, binds.get(list), line]);
    if (entries === undefined) continue;
    const proof = digestOf([common, entries], text);
    proofs.add(proof);
    if (passed.has(proof)) known.add(name);
  }
  return { files: known.size === 0 ? files : certificates.without(known), proofs };
}

function digestOf(heading: unknown, text = ''): string {
  return hash('sha256', JSON.stringify(heading) + text, 'base64');
}
