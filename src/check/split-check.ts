// Divides the certificates of a full check among several processes. src/render/scope/README.md has the argument.
import type { Checker, CheckFile, CheckOutcome, CheckRequest } from './checker.js';
import { IndependentCertificates } from './independent-certificates.js';

/** Every part loads the whole text again, so fewer certificates save no time. */
const MIN_CERTIFICATES_PER_PART = 500;

/**
 * Has the outcome of `checker.check(request)`, in up to `maxParts` concurrent runs. If a part is refused, the whole is
 * checked, so the findings are always those of one run.
 */
export async function checkInParts(checker: Checker, request: CheckRequest, maxParts: number): Promise<CheckOutcome> {
  const files = await request.files();
  const parts = splitCertificates(files, maxParts);
  const whole = (): Promise<CheckOutcome> => checker.check({ ...request, files: () => Promise.resolve(files) });
  if (parts.length === 1) return whole();
  const failed = new AbortController();
  const signal = AbortSignal.any([request.signal, failed.signal]);
  const failures: CheckOutcome[] = [];
  const run = async (part: readonly CheckFile[], index: number): Promise<CheckOutcome> => {
    // The request's own lane has one slot less than `check.concurrency`.
    const lane = index === 1 ? 'retry' : request.lane;
    const outcome = await checker.check({ ...request, lane, signal, files: () => Promise.resolve(part) });
    if (outcome.kind !== 'passed' && failures.push(outcome) === 1) failed.abort();
    return outcome;
  };
  const outcomes = await Promise.all(parts.map(run));
  if (failures[0] !== undefined) return failures[0].kind === 'refused' ? whole() : failures[0];
  const warnings = outcomes.flatMap((outcome) => (outcome.kind === 'passed' ? outcome.warnings : []));
  return {
    kind: 'passed',
    warnings: [...new Map(warnings.map((warning) => [JSON.stringify(warning), warning])).values()],
    // Timeouts and the audit's interval are derived from this, and they apply to checks in one process.
    durationMs: outcomes.reduce((sum, { durationMs }) => sum + durationMs, 0),
  };
}

/** Each part lacks the other parts' certificates, and has empty lines in place of their crt-list entries. */
export function splitCertificates(
  files: readonly CheckFile[],
  maxParts: number,
  minPerPart = MIN_CERTIFICATES_PER_PART,
): (readonly CheckFile[])[] {
  const certificates = new IndependentCertificates(files);
  const names = [...certificates.entries.keys()];
  const count = Math.min(maxParts, Math.floor(names.length / minPerPart));
  if (count < 2) return [files];
  return Array.from({ length: count }, (_, part) =>
    certificates.without(new Set(names.filter((_, index) => index % count !== part))),
  );
}
