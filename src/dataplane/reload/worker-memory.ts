import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { findSections } from '../../haproxy/section-finder.js';
import { hasServers } from '../runtime/sections.js';

/** What decides a worker's memory use, besides its configuration. */
export interface WorkerInfo {
  readonly threads: number;
  readonly majorVersion: number;
}

/** Bytes, fitted to the measurements in docs/guides/sizing.md#threads-and-memory. */
const SHARED = { process: 5e6, backend: 9_000, server: 4_600 };
const PER_THREAD_V2 = { process: 270_000, backend: 1_150, server: 580 };
const PER_THREAD_V3 = { process: 300_000, backend: 20, server: 75 };
/** For a configuration that consists mostly of rules, and for maps and certificates. */
const PER_BYTE = { config: 120, other: 6 };

/** Reads the answer to `show info`. Without one, assumes the shipped thread count and the version that needs most. */
export function parseWorkerInfo(answer: string): WorkerInfo {
  return {
    threads: Number(/^Nbthread: (\d+)/m.exec(answer)?.[1] ?? 4),
    majorVersion: Number(/^Version: (\d+)/m.exec(answer)?.[1] ?? 2),
  };
}

/** Estimates the memory of an idle worker that has loaded this directory. */
export async function workerBytes(directory: string, info: WorkerInfo): Promise<number> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const sizes = entries.map(async (entry) => {
    if (!entry.isFile()) return 0;
    const path = join(entry.parentPath, entry.name);
    if (!entry.name.endsWith('.cfg')) return (await stat(path)).size * PER_BYTE.other;
    return configBytes(await readFile(path, 'latin1'), info);
  });
  return totalBytes(await Promise.all(sizes), info);
}

/** The same estimate for files that are in memory. */
export function workerBytesOfFiles(files: readonly { name: string; text: string }[], info: WorkerInfo): number {
  const sizes = files.map(({ name, text }) =>
    name.endsWith('.cfg') ? configBytes(text, info) : text.length * PER_BYTE.other,
  );
  return totalBytes(sizes, info);
}

function perThreadOf({ majorVersion }: WorkerInfo): typeof SHARED {
  return majorVersion < 3 ? PER_THREAD_V2 : PER_THREAD_V3;
}

function totalBytes(sizes: readonly number[], info: WorkerInfo): number {
  return sizes.reduce((sum, bytes) => sum + bytes, SHARED.process + info.threads * perThreadOf(info).process);
}

function configBytes(text: string, info: WorkerInfo): number {
  const perThread = perThreadOf(info);
  const backends = findSections(`\n${text}`).filter(hasServers).length;
  const servers = countServers(text);
  const shared = Math.max(backends * SHARED.backend + servers * SHARED.server, text.length * PER_BYTE.config);
  return shared + info.threads * (backends * perThread.backend + servers * perThread.server);
}

function countServers(config: string): number {
  const lines = config.matchAll(/^[ \t]*server(?:-template\s+\S+\s+(?:(\d+)-)?(\d+))?[ \t]/gm);
  let count = 0;
  for (const [, first = 1, last = 1] of lines) count += Number(last) - Number(first) + 1;
  return count;
}
