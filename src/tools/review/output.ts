import { hash } from 'node:crypto';
import { createTwoFilesPatch } from 'diff';
import type { Verdict, ReviewResult } from '../../admission/verdict.js';
import { type ScopeFields, scopeFields } from '../../check/scope-policy.js';
import { hasSchema } from '../../input/schemas.js';
import { gatewayKindOf } from '../../manifests/gateway-kinds.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import { singleLine, titleOf } from '../../input/summary.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import type { ImpactReport } from '../../render/protocol/traffic.js';
import type { Engine } from '../offline/engine.js';
import { impactLines } from '../offline/impact.js';
import { redactUsers } from '../../util/userlist-passwords.js';
import { wrapWarnings } from './wrap-warnings.js';

const MAX_IMPACT_LINES = 20;

/** What `--output json` prints for one review; a list of them for several. */
export interface ReviewJson extends ScopeFields {
  readonly verdict: string;
  readonly code: number;
  readonly message: string;
  readonly warnings: readonly string[];
  /** Why the object is allowed without a check of its content. */
  readonly skipped?: string;
  /** What an allowed change does to traffic. Absent if the change was not rendered. */
  readonly impact?: ImpactReport;
  readonly executed: number;
  readonly checkerRuns: number;
  readonly phasesMs: ReviewResult['phasesMs'];
  readonly object: {
    readonly apiVersion: string;
    readonly kind: string;
    readonly namespace: string;
    readonly name: string;
  };
}

export function toJson(object: ManifestObject, reviewResult: ReviewResult): ReviewJson {
  const { verdict, warnings, executed, checkerRuns, phasesMs } = reviewResult;
  const { apiVersion, kind, namespace, name } = object;
  return {
    verdict: verdict.kind,
    code: codeOf(verdict),
    message: verdict.kind === 'allowed' ? '' : verdict.message,
    warnings,
    executed,
    checkerRuns,
    ...scopeFields(reviewResult.plan),
    phasesMs,
    object: { apiVersion, kind, namespace, name },
  };
}

/** Scripts know a denial by 422. The webhook avoids that code only because of what Kubernetes clients do with it. */
function codeOf(verdict: Verdict): number {
  if (verdict.kind === 'allowed') return 200;
  return verdict.kind === 'denied' ? 422 : verdict.code;
}

export function formatJson(results: readonly ReviewJson[]): string {
  const wrapped = results.map((result) => ({ ...result, warnings: wrapWarnings(result.warnings) }));
  return `${JSON.stringify(wrapped.length === 1 ? wrapped[0] : wrapped, null, 2)}\n`;
}

export function printText(result: ReviewJson): void {
  for (const warning of result.warnings) process.stderr.write(`Warning: ${warning}\n`);
  const work = `${result.executed} instances rendered, ${result.checkerRuns === 0 ? 'no checker run' : `${result.checkerRuns} checker ${result.checkerRuns === 1 ? 'run' : 'runs'}`}`;
  const isUnchecked =
    result.skipped !== undefined && gatewayKindOf(result.object) !== undefined && hasSchema(result.object);
  const detail = isUnchecked ? singleLine(`not checked: ${result.skipped}`) : work;
  process.stdout.write(`${titleOf(result.object)}: ${result.verdict} (${detail})\n`);
  if (result.message !== '') process.stdout.write(`${result.message}\n`);
  if (result.impact === undefined) return;
  for (const line of impactLines(result.impact, { max: MAX_IMPACT_LINES })) process.stdout.write(`  ${line}\n`);
}

/** A unified diff of every rendered file; of a sensitive one only its SHA-256. */
export async function printDiff(result: ReviewJson, reviewResult: ReviewResult, { host }: Engine): Promise<void> {
  if (result.message !== '') process.stderr.write(`${result.verdict}: ${result.message}\n`);
  for (const warning of result.warnings) process.stderr.write(`Warning: ${warning}\n`);
  if (reviewResult.render === undefined) return;
  const before = new Map((await host.request('acceptedFiles', null)).map((file) => [file.name, file]));
  const after = new Map(
    (await host.request('files', { render: reviewResult.render, all: true })).map((file) => [file.name, file]),
  );
  for (const name of [...new Set([...before.keys(), ...after.keys()])].sort()) {
    process.stdout.write(fileDiff(name, before.get(name), after.get(name)));
  }
}

function fileDiff(name: string, before: FlatFile | undefined, after: FlatFile | undefined): string {
  if (before?.text === after?.text) return '';
  const from = before === undefined ? '/dev/null' : `a/${name}`;
  const to = after === undefined ? '/dev/null' : `b/${name}`;
  if (before?.sensitive === true || after?.sensitive === true) {
    return `--- ${from}\n+++ ${to}\n@@ sensitive @@\n-sha256 ${digest(before)}\n+sha256 ${digest(after)}\n`;
  }
  // The library heads each patch with a line of "=": unified diffs have none.
  return createTwoFilesPatch(from, to, shown(before), shown(after)).replace(/^=+\n/, '');
}

function shown(file: FlatFile | undefined): string {
  return redactUsers(file?.text ?? '');
}

function digest(file: FlatFile | undefined): string {
  return file === undefined ? 'none' : hash('sha256', file.text);
}
