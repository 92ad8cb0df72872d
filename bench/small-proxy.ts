import { fork } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import type { Agent } from 'node:http';
import { join } from 'node:path';
import { httpGet } from '../test/outage/http-get.js';
import { startProxyContainer } from '../test/support/proxy-container.js';
import { makeScratch } from '../test/support/scratch.js';
import { placeOf } from './data.js';

export const MEMORY_MIB = 512;
/** The timeout of the chart's probes. */
const PROBE_MS = 5_000;
const SAMPLE_MS = 10;

export interface SmallProxy {
  /** The most that the kernel has charged to it so far, with socket buffers, in percent of the limit. Throws if it has died. */
  peakShare(): number;
  stop(): Promise<void>;
}

/** Runs start-haproxy.sh in the cgroup of a small container, and the follower's overload manager in a process beside it. */
export function startSmallProxy(release: string): SmallProxy {
  const scratch = makeScratch();
  const output = scratch.folder('output');
  const socket = join(output, 's');
  const limit = MEMORY_MIB * 2 ** 20;
  symlinkSync(release, join(output, 'current'));
  const container = startProxyContainer(output, socket, limit);
  const manager = fork(new URL('./guard-process.js', import.meta.url), [socket], { execArgv: [] });
  let peak = 0;
  const sampler = setInterval(() => (peak = Math.max(peak, container.memoryBytes())), SAMPLE_MS);
  return {
    peakShare() {
      if (!container.hasCgroup) throw new Error('the memory limit needs root and cgroup v1');
      if (container.death() !== undefined) throw new Error(`HAProxy has died: ${container.death()}`);
      return (100 * peak) / limit;
    },
    async stop() {
      clearInterval(sampler);
      manager.kill();
      await container.stop();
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
