import { styleText } from 'node:util';
import type { Failure, TestResult } from './result.js';
import type { Report } from './run-suite.js';

export function formatFile(file: string, results: readonly TestResult[]): string {
  const failed = results.filter(({ status }) => status !== 'passed');
  const status = failed.length === 0 ? styleText('green', 'PASS') : styleText('red', 'FAIL');
  const details = failed.map((test) => {
    const lines = formatFailures(test).split('\n');
    return `\n  ${styleText('bold', printable(test.name))}\n${lines.map((line) => `    ${colored(line)}\n`).join('')}\n`;
  });
  return `${status} ${printable(file)} (${results.length - failed.length}/${results.length})\n${details.join('')}`;
}

export function formatSummary({
  passed,
  failed,
  errors,
  skipped,
  snapshotsUpdated,
  durationMs,
  tests,
}: Report): string {
  if (tests.length === 0) return 'The configuration is valid and its templates compile.\n';
  const counts = Object.entries({ passed, failed, 'could not run': errors, skipped })
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${count} ${name}`);
  const snapshots = snapshotsUpdated > 0 ? `Snapshots: ${snapshotsUpdated} updated\n` : '';
  return `${snapshots}Tests: ${counts.join(', ')} (${(durationMs / 1000).toFixed(1)} s)\n`;
}

export function formatFailures(test: TestResult): string {
  return printable(test.failures.map((failure) => formatFailure(test, failure)).join('\n'));
}

function formatFailure(
  test: TestResult,
  { message, line = test.line, diff, template, excerpt, object }: Failure,
): string {
  const origin = template && `from ${template.file}:${template.line}${object ? `, for ${object}` : ''}`;
  return [`${test.file}:${line}: ${message}`, diff, origin, excerpt].filter(Boolean).join('\n');
}

/** Escapes the characters that a terminal acts on or that XML forbids. */
export function printable(text: string): string {
  return text
    .toWellFormed()
    .replace(/(?![\t\n])[\p{Cc}\ufffe\uffff]/gu, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function colored(line: string): string {
  if (line.startsWith('-')) return styleText('red', line);
  return line.startsWith('+') ? styleText('green', line) : line;
}
