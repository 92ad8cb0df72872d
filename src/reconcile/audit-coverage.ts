import type { CheckFile } from '../check/checker.js';
import { type AuditedOutput, NO_PROOFS, type Proofs, withoutPassedCertificates } from '../check/passed-certificates.js';

/** Only a full check sees a change outside the output, such as OpenSSL's policy. */
const FULL_AFTER_MS = 3_600_000;
/** Nor does another show whether the output fits in the checker's memory, or how long it takes. */
const FULL_AFTER_GROWTH = 1.25;

/** What an audit has to check: the files without the certificates that have passed here, or now and then all. */
export class AuditCoverage {
  #proofs = NO_PROOFS;
  /** Characters in the last output that passed in full. */
  #fullLength = 0;
  #fullDueAt: number | undefined;

  constructor(private readonly checker: { readonly identity: string }) {}

  /** Set from the first audit that has left certificates out, until the next full check. */
  get fullDueAt(): number | undefined {
    return this.#fullDueAt;
  }

  get isFullDue(): boolean {
    return this.#fullDueAt !== undefined && performance.now() >= this.#fullDueAt;
  }

  /** Returns the same list of files if the audit is full. */
  partOf(output: AuditedOutput, needsFull: boolean): ReturnType<typeof withoutPassedCertificates> {
    const isFull = needsFull || this.isFullDue || lengthOf(output.files) > this.#fullLength * FULL_AFTER_GROWTH;
    return withoutPassedCertificates(output, this.checker.identity, isFull ? NO_PROOFS : this.#proofs);
  }

  passedInPart(proofs: Proofs): void {
    this.#proofs = proofs;
    this.#fullDueAt ??= performance.now() + FULL_AFTER_MS;
  }

  passedInFull(files: readonly CheckFile[], proofs: Proofs): void {
    this.#proofs = proofs;
    this.#fullLength = lengthOf(files);
    this.#fullDueAt = undefined;
  }

  /** The server that has audited the output also owes its full check. */
  passedElsewhere(): void {
    this.#fullDueAt = undefined;
  }
}

function lengthOf(files: readonly CheckFile[]): number {
  return files.reduce((sum, { text }) => sum + text.length, 0);
}
