import { messageOf } from '../util/system-error.js';
import type { HealthCheck, HealthDocument, HealthResult } from './contract.js';

export interface HealthReport {
  readonly status: 200 | 500;
  /** Plain text, as the kube-apiserver's /livez and /readyz print it. */
  readonly text: string;
}

export interface HealthQuery {
  readonly verbose: boolean;
  /** The names of checks to skip. */
  readonly exclude: readonly string[];
}

/** Just below the default timeout of a kubelet probe, which is 1 s. */
const CHECK_TIMEOUT_MS = 900;

/**
 * Runs all checks of `livez` or `readyz`. The format is that of the kube-apiserver's healthz.go, except that reasons
 * are printed, since ours contain no secrets. Never rejects: a check that throws or hangs has failed.
 */
export async function rootReport(
  endpoint: string,
  checks: readonly HealthCheck[],
  query: HealthQuery,
  timeoutMs = CHECK_TIMEOUT_MS,
): Promise<HealthReport> {
  const excluded = new Set(query.exclude);
  const entries = await Promise.all(checks.map((check) => entry(check, excluded, timeoutMs)));
  const unknown = query.exclude.filter((name) => !checks.some((check) => check.name === name));
  const lines = [...entries.map(({ line }) => line), ...exclusionWarning(unknown)].join('');
  if (entries.some(({ ok }) => !ok)) return { status: 500, text: `${lines}${endpoint} check failed\n` };
  return { status: 200, text: query.verbose ? `${lines}${endpoint} check passed\n` : 'ok' };
}

/**
 * Runs one check, for `/readyz/<name>`. Success is exactly `ok` or `ok: <note>`. Siblings depend on this format: for
 * `render-graph`, they read a note or a failure as "no graph".
 */
export async function singleReport(check: HealthCheck, timeoutMs = CHECK_TIMEOUT_MS): Promise<HealthReport> {
  const result = await run(check, timeoutMs);
  if (result.ok) return { status: 200, text: `ok${noteOf(result)}` };
  return { status: 500, text: `internal server error: ${oneLine(result.reason)}\n` };
}

export async function healthDocument(
  checks: readonly HealthCheck[],
  facts: object | undefined,
): Promise<HealthDocument> {
  const entries = checks.map(async (check) => {
    const result = await run(check, CHECK_TIMEOUT_MS);
    const note = result.ok ? result.note : result.reason;
    return { name: check.name, passes: result.ok, note: note && oneLine(note) };
  });
  return { checks: await Promise.all(entries), facts };
}

interface Entry {
  readonly ok: boolean;
  readonly line: string;
}

async function entry(check: HealthCheck, excluded: ReadonlySet<string>, timeoutMs: number): Promise<Entry> {
  if (excluded.has(check.name)) return { ok: true, line: `[+]${check.name} excluded: ok\n` };
  const result = await run(check, timeoutMs);
  if (result.ok) return { ok: true, line: `[+]${check.name} ok${noteOf(result)}\n` };
  return { ok: false, line: `[-]${check.name} failed: ${oneLine(result.reason)}\n` };
}

async function run(check: HealthCheck, timeoutMs: number): Promise<HealthResult> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<HealthResult>((resolve) => {
    timer = setTimeout(() => resolve({ ok: false, reason: `the check did not answer in ${timeoutMs} ms` }), timeoutMs);
  });
  try {
    return await Promise.race([Promise.resolve(check.check()), late]);
  } catch (error) {
    return { ok: false, reason: `the check itself failed: ${messageOf(error)}` };
  } finally {
    clearTimeout(timer);
  }
}

function noteOf(result: { readonly note?: string }): string {
  return result.note === undefined ? '' : `: ${oneLine(result.note)}`;
}

function exclusionWarning(unknown: readonly string[]): readonly string[] {
  if (unknown.length === 0) return [];
  const names = unknown.map((name) => JSON.stringify(name)).join(', ');
  return [`warn: some health checks cannot be excluded: no matches for ${names}\n`];
}

function oneLine(text: string): string {
  return text.replace(/[\p{Cc}\u2028\u2029]+/gu, ' ').trim();
}
