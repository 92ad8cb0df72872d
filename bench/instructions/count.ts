// Counts the instructions that HAProxy executes in user space. Unlike a rate, that does not depend on the machine's load.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { directoryWith } from '../throughput-rows.js';

/** They open the connections to the Pods and fill HAProxy's pools. */
const WARM_UP_REQUESTS = 100;
const START_MS = 120_000;
const EXIT_MS = 2000;
/** With one thread, none spins on a lock. HAProxy accepts this only in its first section. */
const FIRST_SECTION = 'global\n  nbthread 1\n';
/** Each server gets its one probe at the start, instead of during the count. */
const LAST_SECTION = 'global\n  max-spread-checks 1ms\n';
/**
 * Callgrind aborts if its instrumentation starts inside a signal handler, such as that of HAProxy's watchdog.
 * A process that may queue no signal gets no timer, and HAProxy then runs without the watchdog.
 */
const NO_WATCHDOG = '--sigpending=0';

export interface Requests {
  /** The directory with haproxy.cfg. */
  readonly output: string;
  readonly port: number;
  readonly host: string;
  readonly count: number;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The mean over requests on one open HTTP/1.1 connection. Each has a new path, so that no cache has its route. */
export async function instructionsPerRequest(requests: Requests): Promise<number> {
  const shipped = readFileSync(join(requests.output, 'haproxy.cfg'), 'utf8');
  const directory = directoryWith('haproxy.cfg', FIRST_SECTION + shipped + LAST_SECTION);
  const profile = join(directory, 'profile');
  const pipes = `--vgdb-prefix=${join(directory, 'vgdb')}`;
  const callgrind = ['--quiet', '--tool=callgrind', '--instr-atstart=no', `--callgrind-out-file=${profile}`, pipes];
  const haproxy = ['haproxy', '-db', '-f', join(directory, 'haproxy.cfg')];
  const proxy = spawn('prlimit', [NO_WATCHDOG, 'valgrind', ...callgrind, ...haproxy], {
    cwd: requests.output,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let said = '';
  proxy.stderr.on('data', (data: Buffer) => (said += data.toString()));
  const closed = once(proxy, 'close');
  const command = (...words: string[]): Promise<unknown> =>
    promisify(execFile)('vgdb', [pipes, `--pid=${proxy.pid}`, ...words]);
  const client = new Client(requests);
  try {
    const deadline = Date.now() + START_MS;
    while (!(await client.isAnswered())) {
      if (proxy.exitCode !== null || Date.now() > deadline) throw new Error('HAProxy does not answer');
      await setTimeout(100);
    }
    await command('instrumentation', 'on');
    await client.send(WARM_UP_REQUESTS);
    await command('zero');
    await client.send(requests.count);
    await command('dump');
    return totalIn(`${profile}.1`) / requests.count;
  } catch (error) {
    // A client notices the end of HAProxy before this process is told of it.
    await Promise.race([closed, setTimeout(EXIT_MS)]);
    const end = proxy.exitCode ?? proxy.signalCode;
    const state = end === null ? 'is still running' : `ended with ${end}`;
    throw new Error(`the instructions were not counted. HAProxy ${state}, and wrote: ${said}`, { cause: error });
  } finally {
    client.close();
    proxy.kill('SIGKILL');
    await closed;
  }
}

function totalIn(profile: string): number {
  const total = /^totals: (\d+)/m.exec(readFileSync(profile, 'utf8'))?.[1];
  if (total === undefined) throw new Error(`${profile} has no total`);
  return Number(total);
}

class Client {
  private readonly agent = new Agent({ keepAlive: true, maxSockets: 1 });
  /** All paths have the same length. */
  private serial = 100_000;

  constructor(private readonly target: Requests) {}

  async send(count: number): Promise<void> {
    const { port, host, headers } = this.target;
    for (let sent = 0; sent < count; sent++) {
      const path = `/v0/items/${this.serial++}`;
      const request = get({ host: '127.0.0.1', port, path, agent: this.agent, headers: { host, ...headers } });
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      await once(response.resume(), 'end');
      if (response.statusCode !== 200) throw new Error(`${host}${path} got the status ${response.statusCode}`);
    }
  }

  isAnswered(): Promise<boolean> {
    return this.send(1).then(
      () => true,
      () => false,
    );
  }

  close(): void {
    this.agent.destroy();
  }
}
