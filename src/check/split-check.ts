// Divides the certificates of a full check among several processes. docs/internals/scoped-checks.md has the argument.
import { MAIN_FILE } from '../config/render-config.js';
import type { Checker, CheckFile, CheckOutcome, CheckRequest } from './checker.js';

/** Every part loads the whole text again, so fewer certificates save no time. */
const MIN_CERTIFICATES_PER_PART = 500;

/** A crt-list entry without options. */
const PLAIN_ENTRY = /^([\w./-]+)(?: [\w *.!-]*)?$/;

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
  const main = files.find(({ name }) => name === MAIN_FILE)?.text ?? '';
  const listNames = new Set(Array.from(main.matchAll(/^[ \t]*bind .*? crt-list (\S+)/gm), ([, name]) => name));
  const lists = new Map(files.filter(({ name }) => listNames.has(name)).map((file) => [file, file.text.split('\n')]));
  const certificates = independentCertificates(files, main, [...lists.values()]);
  const count = Math.min(maxParts, Math.floor(certificates.length / minPerPart));
  if (count < 2) return [files];
  const owners = new Map<string | undefined, number>(certificates.map((name, index) => [name, index % count]));
  return Array.from({ length: count }, (_, part) => {
    const has = (name: string | undefined): boolean => (owners.get(name) ?? part) === part;
    const reduce = (file: CheckFile): CheckFile => {
      const lines = lists.get(file)?.map((line) => (has(PLAIN_ENTRY.exec(line)?.[1]) ? line : ''));
      return lines === undefined ? file : { ...file, text: lines.join('\n') };
    };
    return files.filter(({ name }) => has(name)).map(reduce);
  });
}

/** The files that only plain entries name, that are no list's default certificate, and that have no companion files. */
function independentCertificates(files: readonly CheckFile[], main: string, lists: readonly string[][]): string[] {
  const names = new Set(files.map(({ name }) => name));
  const plain = new Set<string>();
  const shared = new Set<string>(main.match(/(?<=\b(?:crt|[a-z]+-file) )\S+/g));
  for (const lines of lists) {
    for (const [index, line] of lines.filter((text) => /^\s*[^#\s]/.test(text)).entries()) {
      const name = index === 0 ? undefined : PLAIN_ENTRY.exec(line)?.[1];
      if (name !== undefined) plain.add(name);
      else for (const word of line.split(/[\s[\]]+/)) shared.add(word);
    }
  }
  for (const name of names) {
    const stem = name.replace(/\.[^./]*$/, '');
    if (stem !== name && names.has(stem)) shared.add(stem).add(name);
  }
  return [...plain].filter((name) => names.has(name) && !shared.has(name));
}
