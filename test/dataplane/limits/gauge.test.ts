// The files are in the formats of the kernel's Documentation/admin-guide/cgroup-v2.rst and cgroup-v1/memory.rst.
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { killGroup } from '../../../src/check/local/run-program.js';
import { Gauge } from '../../../src/dataplane/limits/gauge.js';
import { writeTree } from '../../input/repository.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { START_SCRIPT } from '../../support/proxy-container.js';
import { makeScratch } from '../../support/scratch.js';
import { until } from '../../support/until.js';

const MIB = 2 ** 20;
const LIMIT = 512 * MIB;
const STAT_V2 = `anon ${100 * MIB}
file ${30 * MIB}
kernel ${5 * MIB}
sock ${65 * MIB}
shmem 0
inactive_anon 0
active_anon ${100 * MIB}
inactive_file ${20 * MIB}
active_file ${10 * MIB}
workingset_refault_file 7
`;
const STAT_V1 = `cache ${30 * MIB}
rss ${100 * MIB}
inactive_file ${20 * MIB}
active_file ${10 * MIB}
total_inactive_file ${20 * MIB}
total_active_file ${10 * MIB}
`;
const v2 = (max) => ({ 'memory.max': `${max}\n`, 'memory.current': `${200 * MIB}\n`, 'memory.stat': STAT_V2 });
const v1 = (limit) => ({
  'memory/memory.limit_in_bytes': `${limit}\n`,
  'memory/memory.usage_in_bytes': `${135 * MIB}\n`,
  'memory/memory.kmem.tcp.usage_in_bytes': `${65 * MIB}\n`,
  'memory/memory.stat': STAT_V1,
});

const ownBytes = (pid: number): number =>
  1024 * Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]);

/** Runs the script with these cgroup files, and a program that only waits in place of HAProxy. */
async function start(files: Record<string, string>) {
  const scratch = makeScratch();
  const output = scratch.folder('output');
  const socket = join(scratch.path, 'master.sock');
  symlinkSync(scratch.folder('release'), join(output, 'current'));
  const root = writeTree(scratch.folder('cgroup'), files);
  const env = { PATH: process.env['PATH'], HAPROXY_MEMORY: String(LIMIT), RENDERGATE_CGROUP_ROOT: root };
  const worker = 'echo $$ >"$RENDERGATE_MASTER_SOCKET.pid"; exec sleep 600';
  const script = spawn('sh', [START_SCRIPT, output, socket, 'sh', '-c', worker], {
    env,
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let log = '';
  script.stderr.on('data', (text: Buffer) => (log += String(text)));
  closeAtEnd(() => killGroup(script.pid));
  const pidOfWorker = () => Number(existsSync(`${socket}.pid`) && readFileSync(`${socket}.pid`, 'utf8'));
  await until(() => pidOfWorker() > 0 && readFileSync(`/proc/${pidOfWorker()}/stat`, 'utf8').includes('(sleep) S'));
  const gauge = new Gauge(socket);
  closeAtEnd(() => gauge.close());
  return { gauge, root, log: () => log, pid: pidOfWorker() };
}

it.each([
  ['v2', v2(LIMIT), LIMIT],
  ['v2 with a lower limit than HAPROXY_MEMORY', v2(LIMIT / 2), LIMIT / 2],
  ['v1', v1(LIMIT), LIMIT],
])('reads cgroup %s, with sockets and without cached files', async (_, files, memoryLimit) => {
  const { gauge, pid } = await start(files);

  const sockets = readdirSync(`/proc/${pid}/fd`).length;
  expect(await gauge.read([pid])).toEqual({ memoryBytes: 170 * MIB, memoryLimit, sockets });
});

it('reads the files again for each question', async () => {
  const { gauge, pid, root } = await start(v2(LIMIT));
  await gauge.read([pid]);

  writeTree(root, { 'memory.current': `${300 * MIB}\n` });

  expect(await gauge.read([pid])).toMatchObject({ memoryBytes: 270 * MIB });
});

it.each([
  ['v2', v2, 4 * LIMIT],
  ['v2', v2, LIMIT / 2],
  ['v1', v1, 4 * LIMIT],
])('follows a limit of cgroup %s that is resized in place', async (_, filesWith, memoryLimit) => {
  const { gauge, pid, root } = await start(filesWith(LIMIT));
  await gauge.read([pid]);

  writeTree(root, filesWith(memoryLimit));

  expect(await gauge.read([pid])).toMatchObject({ memoryBytes: 170 * MIB, memoryLimit });
});

it.each(['memory.max', 'memory.current', 'memory.stat'])(
  'adds up the workers while %s cannot be read, and says so once',
  async (file) => {
    const { gauge, pid, root, log } = await start(v2(LIMIT));
    const warnings = () => log().match(/cannot read a memory limit and its use in .*/g) ?? [];
    await gauge.read([pid]);

    rmSync(join(root, file));
    await gauge.read([pid]);
    expect(await gauge.read([pid])).toMatchObject({ memoryBytes: ownBytes(pid), memoryLimit: LIMIT });
    writeTree(root, v2(LIMIT));
    expect(await gauge.read([pid])).toMatchObject({ memoryBytes: 170 * MIB });

    await until(() => warnings().length > 0);
    expect(warnings()).toEqual([expect.stringContaining(root)]);
  },
);

it.each([
  ['cgroup v2 has no limit', v2('max')],
  ['cgroup v1 has no limit', v1('9223372036854771712')],
  ['the limit is that of a larger machine', v2(8 * LIMIT)],
  ['there is no cgroup', {}],
])('adds up the workers that still run if %s', async (_, files) => {
  const { gauge, pid } = await start(files);
  const own = ownBytes(pid);
  const ended = 2 ** 30;

  expect(await gauge.read([ended, pid, pid])).toMatchObject({ memoryBytes: 2 * own, memoryLimit: LIMIT });
});

it('rejects if the script has not started', async () => {
  await expect(new Gauge(join(makeScratch().path, 'master.sock')).read([1])).rejects.toThrow('ENOENT');
});
