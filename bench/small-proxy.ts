import { execFile, fork, spawn } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import type { Agent } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { killGroup } from '../src/check/run-program.js';
import { httpGet } from '../test/outage/http-get.js';
import { PROJECT_ROOT } from '../test/support/project.js';
import { makeScratch } from '../test/support/scratch.js';
import { memoryOf } from './creation/process-usage.js';
import { placeOf } from './data.js';
import { HTTP_PORT, POD_PORT } from './tls/traffic.js';

export const MEMORY_MIB = 512;
/** The timeout of the chart's probes. */
const PROBE_MS = 5_000;

export interface SmallProxy {
  /** Of its processes and socket buffers, in percent of the limit. */
  memoryShare(): Promise<number>;
  /** The most that its processes have had, without socket buffers. */
  peakShare(): number;
  stop(): void;
}

/** Runs start-haproxy.sh with the limits of a small container, and the follower's memory guard in a process beside it. */
export function startSmallProxy(release: string): SmallProxy {
  const scratch = makeScratch();
  const output = scratch.folder('output');
  symlinkSync(release, join(output, 'current'));
  const script = [join(PROJECT_ROOT, 'deploy/chart/files/start-haproxy.sh'), output, join(output, 's'), 'haproxy'];
  const env = { ...process.env, HAPROXY_MEMORY: String(MEMORY_MIB * 2 ** 20) };
  const { pid = 0 } = spawn('sh', script, { env, stdio: 'ignore', detached: true });
  const guard = fork(new URL('./guard-process.js', import.meta.url), [join(output, 's'), release], { execArgv: [] });
  return {
    memoryShare: async () => (100 * ((await memoryOf([pid])).mib + (await socketMiB()))) / MEMORY_MIB,
    peakShare: () => (100 * peakMiB(pid)) / MEMORY_MIB,
    stop() {
      guard.kill();
      killGroup(pid);
      scratch.remove();
    },
  };
}

export async function isServed(...request: Parameters<typeof failureOf>): Promise<boolean> {
  return (await failureOf(...request)) === undefined;
}

/** Sends a GET, and returns why it has failed, if it has. */
export async function failureOf(
  port: number,
  path: string,
  agent: Agent | false,
  site = placeOf(0).host,
): Promise<string | undefined> {
  const { status, body } = await httpGet(`http://127.0.0.1:${port}${path}`, PROBE_MS, {
    headers: { host: site },
    agent,
  });
  if (status === 200) return undefined;
  return status === 0 ? body : `status ${status}`;
}

function peakMiB(pid: number): number {
  const ownKiB = Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0);
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? [];
  return children.reduce((sum: number, child) => sum + peakMiB(Number(child)), ownKiB / 1024);
}

/** The kernel charges the buffers of HAProxy's sockets to its container: received, queued and reserved bytes. */
async function socketMiB(): Promise<number> {
  const filter = `( sport = :${HTTP_PORT} or dport = :${POD_PORT} )`;
  const { stdout } = await promisify(execFile)('ss', ['-tmnH', filter], { maxBuffer: 2 ** 26 });
  const sizes = [...stdout.matchAll(/skmem:\(r(\d+),.*?,f(\d+),w(\d+)/g)].flatMap((match) => match.slice(1));
  return sizes.reduce((sum, bytes) => sum + Number(bytes), 0) / 2 ** 20;
}
