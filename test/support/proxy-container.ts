// HAProxy as its container runs it: started by start-haproxy.sh, and with a limit that the kernel enforces.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { killGroup } from '../../src/check/local/run-program.js';
import { closeAtEnd } from './cleanup.js';
import { PROJECT_ROOT } from './project.js';
import { until } from './until.js';

export const START_SCRIPT = join(PROJECT_ROOT, 'deploy/chart/files/start-haproxy.sh');

export interface ProxyContainer {
  /** Without root or cgroup v1, nothing enforces the limit, and the memory is that of the processes alone. */
  readonly hasCgroup: boolean;
  log(): string;
  memoryBytes(): number;
  /** Of the process that has the most. */
  openFiles(): number;
  /** Why HAProxy has died, if it has. */
  death(): string | undefined;
  stop(): Promise<void>;
}

let count = 0;

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // The process has ended.
    return '';
  }
}

function makeCgroup(limitBytes: number): string | undefined {
  const own = /^\d+:memory:(.*)/m.exec(read('/proc/self/cgroup'))?.[1];
  const parent = join('/sys/fs/cgroup/memory', own ?? '');
  if (own === undefined || process.getuid?.() !== 0 || !existsSync(parent)) return undefined;
  const cgroup = join(parent, `rendergate-${process.pid}-${count++}`);
  mkdirSync(cgroup);
  // The second turns on the accounting of sockets, which cgroup v2 always has.
  writeFileSync(join(cgroup, 'memory.limit_in_bytes'), String(limitBytes));
  writeFileSync(join(cgroup, 'memory.kmem.tcp.limit_in_bytes'), String(4 * limitBytes));
  return cgroup;
}

function cgroupBytes(cgroup: string): number {
  const numberIn = (file: string, name = ''): number =>
    Number(new RegExp(`^${name} ?(\\d+)`, 'm').exec(read(join(cgroup, `memory.${file}`)))?.[1] ?? 0);
  return numberIn('usage_in_bytes') + numberIn('kmem.tcp.usage_in_bytes') - numberIn('stat', 'cache');
}

export function withDescendants(pid: number): number[] {
  const children = read(`/proc/${pid}/task/${pid}/children`).match(/\d+/g) ?? [];
  return [pid, ...children.map(Number).flatMap(withDescendants)];
}

function anonymousBytes(pid: number): number {
  return 1024 * Number(/^RssAnon:\s+(\d+)/m.exec(read(`/proc/${pid}/status`))?.[1] ?? 0);
}

function openFiles(pid: number): number {
  try {
    return readdirSync(`/proc/${pid}/fd`).length;
  } catch {
    return 0;
  }
}

/**
 * @param output Its link `current` leads to the configuration.
 * @param isEnforced If false, only HAProxy and rendergate know the limit, as outside a container.
 * @param cgroupRoot A folder that stands in for the files of the cgroup.
 */
export function startProxyContainer(
  output: string,
  masterSocket: string,
  limitBytes: number,
  isEnforced = true,
  cgroupRoot?: string,
): ProxyContainer {
  const cgroup = isEnforced ? makeCgroup(limitBytes) : undefined;
  const enter = cgroup === undefined ? '' : `echo $$ >${cgroup}/cgroup.procs;`;
  const args = ['-c', `${enter} exec sh "$@"`, 'sh', START_SCRIPT, output, masterSocket, 'haproxy'];
  const env = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin`, HAPROXY_MEMORY: String(limitBytes) };
  if (cgroupRoot) Object.assign(env, { RENDERGATE_CGROUP_ROOT: cgroupRoot });
  const child = spawn('sh', args, { env, detached: true, stdio: ['ignore', 'ignore', 'pipe'] });
  const processes = (): number[] => withDescendants(child.pid ?? 0);
  let log = '';
  child.stderr.on('data', (data: Buffer) => (log += data.toString()));
  const stop = async (): Promise<void> => {
    killGroup(child.pid);
    if (cgroup === undefined || !existsSync(cgroup)) return;
    await until(() => read(join(cgroup, 'tasks')) === '', 30_000, 'the end of HAProxy');
    rmdirSync(cgroup);
  };
  return {
    hasCgroup: cgroup !== undefined,
    log: () => log,
    memoryBytes: () => (cgroup ? cgroupBytes(cgroup) : processes().reduce((sum, pid) => sum + anonymousBytes(pid), 0)),
    openFiles: () => Math.max(...processes().map(openFiles)),
    death: () => /FATAL.*|.*exited with code 1\d\d.*|.*HAProxy was killed.*/.exec(log)?.[0],
    stop: closeAtEnd(stop),
  };
}
