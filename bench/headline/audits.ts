import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestCluster } from '../../test/e2e/setup/test-cluster.js';

interface LogEntry {
  readonly time: number;
  readonly msg: string;
  readonly checkScope?: string;
  readonly durationMs?: number;
}

/** A little more than the pause between audits (docs/concepts/checks.md#the-audit), whose duration includes reading the files. */
const PAUSE_FACTOR = 11;
const MIN_PAUSE_MS = 5_500;

/** An install that is idle can still have an audit ahead. Waits until each server has started that one. */
export async function untilAuditsStarted({ logs }: Pick<TestCluster, 'logs'>): Promise<void> {
  const serverLogs = readdirSync(logs).filter((name) => name.endsWith('_rendergate.log'));
  const starts = serverLogs.map((name) => latestAuditStart(entriesOf(join(logs, name))));
  await sleep(Math.max(Date.now(), ...starts) - Date.now());
}

/** 0 if the last audit began after the last change, so that none will follow. */
export function latestAuditStart(entries: readonly LogEntry[]): number {
  const changedAt = entries.findLast(({ checkScope }) => checkScope !== undefined)?.time ?? 0;
  const { time = changedAt, durationMs = 0 } = entries.findLast(({ msg }) => msg === 'audit passed') ?? {};
  return time - durationMs > changedAt ? 0 : time + Math.max(MIN_PAUSE_MS, PAUSE_FACTOR * durationMs);
}

function entriesOf(file: string): LogEntry[] {
  const completeLines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  return completeLines.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line) as LogEntry);
}
