import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import type { MasterTarget } from '../../../src/dataplane/reload/master-socket.js';
import { endOldWorkers, mostOldWorkers } from '../../../src/dataplane/reload/old-workers.js';
import { ReloadError } from '../../../src/dataplane/reload/reload-error.js';
import { reloadBySocket } from '../../../src/dataplane/reload/reload-socket.js';
import { freePorts } from '../../support/free-ports.js';
import { startHaproxy, type Haproxy } from '../../support/haproxy.js';
import { makeScratch, type Scratch } from '../../support/scratch.js';
import { until } from '../../support/until.js';

let scratch: Scratch;
let socket: string;

beforeEach(() => {
  scratch = makeScratch();
  socket = join(scratch.path, 'master.sock');
});

const target = (): MasterTarget => ({ socket, directory: join(scratch.path, 'current') });

/** The error of a reload that must not succeed. */
async function failure(timeoutMs = 20_000, signal = new AbortController().signal): Promise<ReloadError> {
  const error = await reloadBySocket(target(), timeoutMs, signal).then(
    () => new Error('it was reloaded'),
    (reason: unknown) => reason,
  );
  if (!(error instanceof ReloadError)) throw error;
  return error;
}

describe('the master of a real HAProxy', () => {
  let haproxy: Haproxy | undefined;
  let port: number;

  beforeEach(async () => void ([port = 0] = await freePorts(1)));
  afterEach(async () => {
    await haproxy?.stop();
    haproxy = undefined;
  });

  /** A release with this configuration becomes `current`. */
  function publish(name: string, text: string): void {
    writeFileSync(join(scratch.folder(name), 'haproxy.cfg'), text);
    symlinkSync(name, join(scratch.path, 'next'));
    renameSync(join(scratch.path, 'next'), join(scratch.path, 'current'));
  }

  const saying = (word: string, bind = `127.0.0.1:${port}`): string => `defaults
  mode http
  timeout client 5s
frontend f
  bind ${bind}
  http-request return status 200 content-type text/plain string ${word}
`;
  const answer = async (): Promise<string> => (await fetch(`http://127.0.0.1:${port}/`)).text();
  const start = async (options = ''): Promise<Haproxy> =>
    (haproxy = await startHaproxy(join(scratch.path, 'current'), { socket: `${socket}${options}` }));
  const reload = (): Promise<string | undefined> => reloadBySocket(target(), 20_000, new AbortController().signal);

  it('reads the release that the link stands for now, and says which version serves it', async () => {
    publish('one', saying('one'));
    const master = await start();
    const before = await master.state();
    publish('two', saying('two'));
    expect(await reload()).toBe(before.version);
    expect(await answer()).toBe('two');
    expect(await master.state()).toMatchObject({ pid: before.pid, reloads: before.reloads + 1, failed: 0 });
  });

  it('that does not take a configuration serves the one before, and takes the next', async () => {
    publish('one', saying('one'));
    await start();
    // The worker must find the fault. The master of HAProxy 3.4.7 crashes if it cannot parse the file itself.
    publish('broken', `${saying('broken')}  no-such-keyword\n`);
    for (let count = 0; count < 2; count++)
      // From HAProxy 2.7 on the master says why.
      expect((await failure()).message).toMatch(
        /^HAProxy was not reloaded: it rejected the published configuration(: .+)?; HAProxy still runs the previous configuration; see HAProxy's own log for the cause$/,
      );
    expect(await answer()).toBe('one');
    publish('two', saying('two'));
    await reload();
    expect(await answer()).toBe('two');
  });

  it('leaves a worker to what is open, and the oldest end where there are too many of them', async () => {
    publish('one', `global\n  nbthread 16\n${saying('one').replace('5s', '1h')}`);
    const master = await start();
    const clients: Socket[] = [];
    for (let count = 0; count < 2; count++) {
      const client = connect(port, '127.0.0.1');
      clients.push(client);
      // One request, whose answer says that a worker has the connection, and the beginning of the next.
      client.write('GET / HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\n');
      await once(client, 'data');
      await reload();
    }
    const { oldWorkers, workers } = await master.state();
    // Half of this memory holds two workers with 4 threads, but only one with 16.
    const cuts = await endOldWorkers(target(), oldWorkers, new AbortController().signal, 30e6);
    expect(cuts).toEqual([{ worker: oldWorkers[1], connections: 1, cause: 'old-worker-limit' }]);
    await until(async () => clients[0]?.destroyed === true && (await master.state()).oldWorkers.length < 2);
    expect(await master.state()).toMatchObject({ workers, oldWorkers: oldWorkers.slice(0, 1) });
    clients[1]?.write('Host: a\r\n\r\n');
    expect(String(await once(clients[1] as Socket, 'data'))).toContain('200 OK');
    clients[1]?.destroy();
  });

  it('ends old workers by the memory limit that was measured last', async () => {
    publish('one', `global\n  nbthread 16\n${saying('one').replace('5s', '1h')}`);
    await start();
    const cuts: object[] = [];
    const cutsWith = async (bytes: number): Promise<number> => {
      const client = connect(port, '127.0.0.1').on('error', String).unref();
      client.write('GET / HTTP/1.1\r\nHost: a\r\n\r\nGET / HTTP/1.1\r\n');
      await once(client, 'data');
      const listeners = { memoryLimit: () => bytes, onCut: (cut: object) => void cuts.push(cut) };
      await reloadBySocket(target(), 20_000, new AbortController().signal, listeners);
      return cuts.length;
    };

    expect([await cutsWith(300e6), await cutsWith(300e6), await cutsWith(30e6)]).toEqual([0, 0, 2]);
  });

  it('that cannot bind serves the configuration before', async () => {
    publish('one', saying('one'));
    await start();
    publish('elsewhere', saying('two', '192.0.2.1:1'));
    expect((await failure()).reason).toMatch(/^it rejected the published configuration(: .+)?$/);
    expect(await answer()).toBe('one');
  });

  it('whose socket has no right to reload says so, and what to do', async () => {
    publish('one', saying('one'));
    await start(',level,user');
    expect(await failure()).toMatchObject({
      reason: 'its master refuses the command: Permission denied',
      fix: expect.stringContaining('level admin'),
    });
  });

  it('that ended in the reload is reported as gone', async () => {
    publish('one', saying('one'));
    await start();
    renameSync(join(scratch.path, 'current'), join(scratch.path, 'moved'));
    const { reason, fix, effect } = await failure(500);
    expect(reason).toBe('its master disconnected and did not come back within 500 ms (ECONNREFUSED)');
    expect([fix, effect]).toEqual([expect.stringContaining('absolute paths'), 'HAProxy may have exited']);
  });

  it('is told from a stats socket', async () => {
    publish('one', `global\n  stats socket ${socket}.stats level admin\n${saying('one')}`);
    await start();
    socket += '.stats';
    expect((await failure()).fix).toContain('not of a stats socket');
  });
});

it('has as many workers of earlier reloads as fit into half of the memory with what they have read', async () => {
  const directory = scratch.folder('current');
  const most = async (name: string, bytes: number): Promise<number> => {
    writeFileSync(join(scratch.folder(join('current', 'certs')), name), Buffer.alloc(bytes));
    return mostOldWorkers(directory, 2 ** 30, { threads: 2, majorVersion: 2 });
  };
  // 300 backends; then 5,000 certificates; then 10,000 backends, with which one worker has 172 MB.
  expect(await most('haproxy.cfg', 50_000)).toBe(40);
  expect(await most('all.pem', 20_000_000)).toBe(4);
  expect(await most('all.pem', 0)).toBe(40);
  expect(await most('haproxy.cfg', 1_580_000)).toBe(2);
  expect(await most('haproxy.cfg', 15_000_000)).toBe(1);
});

describe('a socket', () => {
  let server: Server | undefined;
  const connections = new Set<Socket>();

  async function hangUp(): Promise<void> {
    for (const connection of connections) connection.destroy();
    if (server?.listening) await once(server.close(), 'close');
  }
  afterEach(hangUp);

  /** Answers as told: HAProxy 2.7 and newer says what became of the reload. */
  async function answerWith(commands: Readonly<Record<string, (times: number) => string | undefined>>): Promise<void> {
    const times = new Map<string, number>();
    server = createServer({ allowHalfOpen: true }, (connection) => {
      connections.add(connection.on('error', () => undefined));
      connection.on('data', (data: Buffer) => {
        const command = data.toString().trim();
        const count = (times.get(command) ?? 0) + 1;
        times.set(command, count);
        const text = commands[command]?.(count);
        if (text !== undefined) connection.end(text);
      });
    });
    server.listen(socket);
    await once(server, 'listening');
  }

  const processes = (reloads: number, worker: number): string =>
    `#<PID> <type> <reloads> <uptime> <version>\n1 master ${reloads} [failed: 0] 0d00h00m01s 2.8.3-a\n# workers\n${worker} worker 0 0d00h00m01s 2.8.3-a\n# old workers\n9 worker 7 0d00h01m01s 2.6.12\n# programs\n\n`;

  it('that nobody made, or listens at, is told with what to start', async () => {
    expect((await failure()).message).toBe(
      `HAProxy was not reloaded: there is no socket: ${socket}; HAProxy still runs the previous configuration; ` +
        'start HAProxy in master-worker mode with this socket (-W -S)',
    );
    writeFileSync(socket, '');
    expect((await failure()).reason).toBe(`nothing is listening on the socket: ${socket}`);
  });

  it('that reports success is asked whether a new worker has come', async () => {
    await answerWith({
      reload: () => 'Success=1\n--\n[NOTICE] (1) : Loading success.\n',
      // The third time a master is in the midst of it: nothing yet, then the old worker only.
      'show proc': (times) => ['', processes(3, 5), '', processes(4, 5), processes(4, 6)][times - 1],
    });
    expect(await reloadBySocket(target(), 20_000, new AbortController().signal)).toBe('2.8.3-a');
  });

  it('whose master restarted during the reload is asked again', async () => {
    let reloads = 0;
    await answerWith({
      reload: (times) => {
        reloads = times;
        return '';
      },
      'show proc': () => [processes(3, 5), processes(0, 6), processes(1, 7)][reloads],
    });
    await reloadBySocket(target(), 20_000, new AbortController().signal);
    expect(reloads).toBe(2);
  });

  it('that still loads is asked again, as a HAProxy 3.2 that was just started', async () => {
    await answerWith({
      reload: (times) => (times < 3 ? 'Success=0\n--\nAnother reload is still in progress.\n\n' : 'Success=1\n'),
      'show proc': (times) => (times < 4 ? processes(3, 5) : processes(4, 6)),
    });
    expect(await reloadBySocket(target(), 20_000, new AbortController().signal)).toBe('2.8.3-a');
  });

  it('that answers nothing without the right says so, as from HAProxy 3.1 on', async () => {
    await answerWith({ 'show proc': () => 'Permission denied\n\n' });
    expect(await failure()).toMatchObject({ fix: expect.stringContaining('level admin') });
  });

  it('that reports failure is believed, and its messages show nothing of the configuration', async () => {
    const said =
      "[ALERT] (1) : config : parsing [haproxy.cfg:7] : unknown keyword 'hunter2-token'\u001b[31m in 'frontend' section\u0007\n";
    await answerWith({ reload: () => `Success=0\n--\n${said}`, 'show proc': () => processes(3, 5) });
    const { reason, message } = await failure();
    expect(reason).toMatch(/^it rejected the published configuration: .*unknown keyword '…' in 'frontend' section$/);
    expect(message).not.toMatch(/hunter2|[\u0000-\u001f]/);
  });

  it('that is silent is left after the time limit', async () => {
    await answerWith({ 'show proc': () => undefined });
    expect((await failure(100)).reason).toBe(`its master did not answer within 100 ms: ${socket}`);
    await hangUp();
    await answerWith({ 'show proc': () => processes(3, 5), reload: () => undefined });
    expect(await failure(100)).toMatchObject({
      reason: 'it did not finish loading within 100 ms',
      effect: 'HAProxy may still run the previous configuration',
    });
  });

  it('is left at once when the signal is aborted', async () => {
    const closing = new AbortController();
    await answerWith({
      'show proc': () => {
        closing.abort();
        return undefined;
      },
    });
    expect((await failure(20_000, closing.signal)).reason).toBe('the reload was canceled');
    expect((await failure(20_000, closing.signal)).reason).toBe('the reload was canceled');
  });
});
