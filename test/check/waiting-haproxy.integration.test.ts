import { spawn } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { isBinary } from '../../src/check/program/find-program.js';
import { LocalRunner } from '../../src/check/local/local-runner.js';
import { WaitingHaproxy } from '../../src/check/local/waiting-haproxy.js';
import { findHaproxy } from '../cases/checker-shim.js';
import { PROJECT_ROOT } from '../support/project.js';
import { until } from '../support/until.js';
import { file, HAPROXY_CHECK, isDead, Workshop } from './stand-in.js';

const HAPROXY = findHaproxy();
const ARGUMENTS = HAPROXY_CHECK.slice(1);
const SETTINGS = { command: HAPROXY_CHECK, timeoutMs: 20_000, memoryMiB: 1024, concurrency: 2 };
const GOOD = 'frontend web\n  bind 127.0.0.1:8080\n  timeout client 5s\n';
const BAD = `${GOOD}  timeout client soon\n`;

const whereSupported = WaitingHaproxy.isSupported && HAPROXY && isBinary(HAPROXY) ? describe : describe.skip;

whereSupported('an HAProxy that is started ahead', () => {
  let shop: Workshop;
  const runners: LocalRunner[] = [];
  beforeEach(() => void (shop = new Workshop()));
  afterEach(async () => {
    await Promise.all(runners.splice(0).map((runner) => runner.close()));
    await until(() => processes().length === 0);
    expect(shop.leftOver()).toEqual([]);
    await shop.close();
  });

  function open(settings = {}): LocalRunner {
    const runner = new LocalRunner({
      settings: { ...SETTINGS, ...settings },
      workDirectory: shop.folder,
      startsAhead: true,
    });
    runners.push(runner);
    return runner;
  }

  /** HAProxy's messages name its process. */
  async function check(runner: LocalRunner, text: string, ...others) {
    const end = await runner.run([file('haproxy.cfg', text), ...others], new AbortController().signal);
    const output = String(end.output);
    return { code: end.code ?? end.kind, pid: /\((\d+)\)/.exec(output)?.[1], text: output.replace(/\(\d+\)/g, '') };
  }

  function proc(pid: string, name: string): string {
    try {
      return readFileSync(`/proc/${pid}/${name}`, 'utf8');
    } catch {
      return '';
    }
  }

  const processes = () => readdirSync('/proc').filter((pid) => proc(pid, 'cmdline').includes(shop.folder));

  /** Resolves when one HAProxy waits in an empty directory, and nothing else is left. */
  async function waitingPid(): Promise<string> {
    // A child of the shell can turn into `mkfifo start.pipe` between two reads of its command line.
    const find = () => processes().find((pid) => proc(pid, 'cmdline').includes('\0-f\0start.pipe\0'));
    await until(() => find() !== undefined && shop.leftOver().length === 1);
    await until(() => readdirSync(join(shop.folder, shop.leftOver()[0])).length === 0);
    return find();
  }

  it.each([
    ['a valid file', GOOD, 0],
    ['a warning', 'frontend web\n  bind 127.0.0.1:8080\n', 0],
    ['a bad line', BAD, 1],
    ['a missing file', `${GOOD}  acl a src -f absent.lst\n`, 1],
    ['another file', `${GOOD}  acl a src -f lists/a.lst\n`, 0],
    ['more than HAProxy reads from a pipe', `${'#'.repeat(999)}\n`.repeat(11_000) + GOOD, 0],
  ])('answers like any other to %s', async (_name, text, code) => {
    const runner = open();
    const list = file('lists/a.lst', '10.0.0.1\n');
    const ordinary = await check(runner, text, list);
    const pid = await waitingPid();
    expect(await check(runner, text, list)).toEqual({ code, text: ordinary.text, pid: ordinary.pid && pid });
    expect(isDead(pid)).toBe(true);
  });

  it('has the limits and the user of a check', async () => {
    await check(open(), GOOD);
    const pid = await waitingPid();
    expect(proc(pid, 'limits')).toMatch(/Max data size +1073741824 [^]*Max core file size +0 /);
    expect(proc(pid, 'status')).not.toMatch(/^Uid:\s+0\s/m);
    expect(proc(pid, 'environ')).toMatch(/^(_=.*\0|SHLVL=0\0)*$/);
  });

  it('gives simultaneous checks their own verdicts', async () => {
    const runner = open();
    for (let round = 0; round < 5; round++) {
      const ends = await Promise.all([BAD, GOOD, BAD].map((text) => check(runner, text)));
      expect(ends.map(({ code }) => code)).toEqual([1, 0, 1]);
    }
  });

  it('gives no verdict on files that were written only in part', async () => {
    const runner = open();
    await check(runner, GOOD);
    const pid = await waitingPid();
    expect((await check(runner, GOOD, file('twice', ''), file('twice', ''))).code).toBe('EEXIST');
    await until(() => isDead(pid));
  });

  it.each([
    ['it dies', (pid) => process.kill(Number(pid), 'SIGKILL') && until(() => isDead(pid))],
    ['its directory is removed', () => rmSync(join(shop.folder, shop.leftOver()[0]), { recursive: true })],
    ['the program changes', () => utimesSync(join(shop.folder, 'haproxy'), 1, 1)],
  ])('is replaced if %s', async (_name, disturb) => {
    const program = join(shop.folder, 'haproxy');
    copyFileSync(HAPROXY, program);
    const runner = open({ command: [program, ...ARGUMENTS] });
    const { text } = await check(runner, BAD);
    const pid = await waitingPid();
    await disturb(pid);
    expect(await check(runner, BAD)).toEqual({ code: 1, text, pid: expect.not.stringMatching(`^${pid}$`) });
    await until(() => isDead(pid));
    const next = await waitingPid();
    expect((await check(runner, BAD)).pid).toBe(next);
  });

  it('leaves a check with another memory limit to a new process', async () => {
    const runner = open({ maxMemoryMiB: 3072 });
    await check(runner, GOOD);
    const pid = await waitingPid();
    expect((await check(runner, GOOD, file('large', 'x'.repeat(7 << 20)))).code).toBe(0);
    expect((await check(runner, BAD)).pid).toBe(pid);
  });

  it('is not used for a wrapper script or other arguments', async () => {
    const wrapper = join(shop.folder, 'haproxy');
    writeFileSync(wrapper, `#!/bin/sh\nexec ${HAPROXY} "$@"\n`, { mode: 0o755 });
    for (const command of [
      [wrapper, ...ARGUMENTS],
      [...HAPROXY_CHECK, '-dW'],
    ]) {
      expect((await check(open({ command }), GOOD)).code).toBe(0);
      expect(shop.leftOver()).toEqual([]);
    }
  });

  it.each([
    ['before it starts', ''],
    ['while it starts', "haproxy.start(); while (!existsSync(directory + '/haproxy.cfg'));"],
    ['while it waits', 'await haproxy.start();'],
  ])('ends when the server is killed %s', async (_name, steps) => {
    const script = `
      import { existsSync } from 'node:fs';
      import { WaitingHaproxy } from '${PROJECT_ROOT}/dist/src/check/local/waiting-haproxy.js';
      const directory = '${shop.folder}';
      const args = ['-c', '-C', directory, '-f', 'haproxy.cfg'];
      const haproxy = new WaitingHaproxy({ program: '${HAPROXY}', args, directory, memoryMiB: 1024 });
      ${steps}
      process.kill(process.pid, 'SIGKILL');`;
    const server = spawn(process.execPath, ['--input-type=module', '-e', script], { timeout: 20_000 });
    await until(() => server.signalCode !== null || server.exitCode !== null);
    expect(server.signalCode).toBe('SIGKILL');
    await until(() => processes().length === 0);
  });
});
