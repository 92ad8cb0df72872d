import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { FollowerReport } from '../../src/dataplane/follow/followers.js';
import { indexText, packPart } from '../../src/dataplane/publish/published-occurrence.js';
import { cutOccurrence } from '../support/encode-occurrence.js';
import { FakeApiServer, list, watch } from '../cluster/fake-api-server.js';
import { type Haproxy, startHaproxy } from '../support/haproxy.js';
import { CLI } from '../support/project.js';
import { makeScratch, type Scratch } from '../support/scratch.js';
import { collectLog } from '../support/server.js';
import { until } from '../support/until.js';

/** Where it is asked: at both, as in clusters of either family, if this machine has them. */
const hasIpv6 = Object.values(networkInterfaces()).some((own) => own?.some(({ address }) => address === '::1'));
const LOOPBACKS = ['127.0.0.1', ...(hasIpv6 ? ['[::1]'] : [])];
const CONFIG = 'defaults\n  mode http\n  timeout client 5s\nfrontend f\n  bind unix@f.sock\n';

describe('rendergate follow says at /occurrence', () => {
  let scratch: Scratch;
  let api: FakeApiServer;
  let haproxy: Haproxy;
  let socket: string;
  let stop: () => Promise<void> = () => Promise.resolve();

  beforeEach(async () => {
    scratch = makeScratch('rg-follow-');
    socket = join(scratch.path, 'master.sock');
    api = await FakeApiServer.start();
    configure(CONFIG);
    haproxy = await startHaproxy(scratch.path, { socket });
  });

  afterEach(async () => {
    await stop();
    await haproxy.stop();
    await api.stop();
    scratch.remove();
  });

  /** Of the HAProxy itself, which reads nothing else. */
  const configure = (text: string): void => writeFileSync(join(scratch.path, 'haproxy.cfg'), text);

  /** An occurrence without files. */
  async function publish(occurrence: string): Promise<string> {
    const { index, parts } = await cutOccurrence([], occurrence);
    const [part = ''] = await Promise.all([...parts.values()].map(packPart));
    const secret = (data: Readonly<Record<string, string | Buffer>>): object => ({
      metadata: { namespace: 'own', name: 'rendergate-published', resourceVersion: '1' },
      data: Object.fromEntries(
        Object.entries(data).map(([key, value]) => [key, Buffer.from(value).toString('base64')]),
      ),
    });
    api.lists.push((response, query, request) => {
      if (query.has('fieldSelector')) list(1, [secret({ 'index.json': indexText(index) })])(response, query, request);
      else response.end(JSON.stringify(secret({ part })));
    });
    api.watches.push(watch());
    return index.digest;
  }

  /** What it says once it has taken what is published and asked HAProxy to reload. */
  async function reportAfter(msg: string): Promise<FollowerReport> {
    const args = ['--kubeconfig', api.kubeconfig, '--namespace', 'own', '--output', scratch.folder('out')];
    const ways = ['--health-port', '0', '--reload-socket', socket];
    const child = spawn(process.execPath, [CLI, 'follow', ...args, ...ways]);
    const ended = once(child, 'close');
    stop = async () => {
      child.kill('SIGKILL');
      await ended;
    };
    const log = collectLog(child);
    await log.wait((line) => line['msg'] === msg);
    await log.wait((line) => line['msg'] === 'published configuration written');
    const { healthPort } = await log.wait((line) => line['msg'] === 'listening');
    const reports = LOOPBACKS.map(async (host) =>
      (await fetch(`http://${host}:${Number(healthPort)}/occurrence`)).json(),
    );
    const [report, ...same] = (await Promise.all(reports)) as [FollowerReport, ...FollowerReport[]];
    for (const other of same) expect(other).toEqual(report);
    return report;
  }

  it('what its HAProxy runs, and the version of it', async () => {
    const digest = await publish('one');
    const { version } = await haproxy.state();
    expect(version).toMatch(/^\d+\.\d+/);
    expect(await reportAfter('HAProxy reloaded')).toEqual({ occurrence: 'one', digest, version });
  });

  it('the version of one that refuses what is published, too', async () => {
    const digest = await publish('one');
    const { version } = await haproxy.state();
    // The master of HAProxy 3.4 exits at a fault that it finds itself, so this is one that only a worker finds.
    configure(`${CONFIG}  parsecs 5\n`);
    const problem = expect.stringContaining('it rejected the published configuration');
    expect(await reportAfter('reload failed')).toEqual({ occurrence: 'one', digest, problem, version });
  });
});

const OWN_PIDS = ['--pid', '--fork', '--kill-child'];
const canUnshare = spawnSync('unshare', [...OWN_PIDS, 'true']).status === 0;
if (!canUnshare)
  process.stderr.write('the test of SIGTERM in test/app/follow.integration.test.ts is left out: it needs unshare\n');

(canUnshare ? describe : describe.skip)('rendergate follow --once, as process 1 of a container', () => {
  it('ends at SIGTERM while it waits for the first configuration, and not with 0', async () => {
    const api = await FakeApiServer.start();
    const scratch = makeScratch('rg-follow-');
    api.lists.push(list(1, []));
    api.watches.push(watch());
    const args = ['follow', '--once', '--kubeconfig', api.kubeconfig, '--output', scratch.folder('out')];
    const container = spawn('unshare', [...OWN_PIDS, process.execPath, CLI, ...args]);
    try {
      await collectLog(container).wait((line) => line['msg'] === 'cannot fetch or write the published configuration');
      const first = readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, 'utf8');
      process.kill(Number(first), 'SIGTERM');
      await until(() => container.exitCode !== null, 10_000, 'its end');
      expect(container.exitCode).toBe(143);
    } finally {
      container.kill('SIGKILL');
      await api.stop();
      scratch.remove();
    }
  });
});
