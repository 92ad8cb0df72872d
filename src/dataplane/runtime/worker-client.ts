import { filterMessage } from '../../check/messages/message-filter.js';
import { orTimeout } from '../../util/limited-signal.js';
import { systemErrorCode } from '../../util/system-error.js';
import { type MasterState, parseProcesses } from '../reload/master-socket.js';
import { type Command, formatCommand, ReloadRequired } from './command.js';
import { MasterSession } from './master-session.js';

/** For each command. Exceeding it leads to a reload. */
const TIMEOUT_MS = 10_000;
const CHECKPOINT = 'proc.rendergate_checkpoint';
/** Set by deploy/chart/files/start-haproxy.sh. */
const FIRST_RELEASE = 'RENDERGATE_FIRST_RELEASE';
const NO_ANSWER = "HAProxy's worker does not answer";
const SENDABLE_CHECKPOINT = /^[\w./-]{1,8000}$/;

/** Sends commands to one worker through the master socket. Every failure is a ReloadRequired. */
export class WorkerClient {
  /** The map version that was prepared last. */
  #mapVersion: string | undefined;
  #checkpoint: string | undefined;

  private constructor(
    private readonly session: MasterSession,
    private readonly master: MasterState,
    readonly identity: string,
    readonly maxconn: number,
  ) {}

  static async connect(socket: string, signal: AbortSignal): Promise<WorkerClient> {
    const session = new MasterSession(socket);
    const master = parseProcesses(await ask(session, 'show proc', signal));
    if (master?.workers.length !== 1) throw new ReloadRequired('command-failed', 'HAProxy reports no running worker');
    const { identity, maxconn } = await describeWorker(session, master.workers[0] ?? 0, signal);
    if (identity === undefined) throw new ReloadRequired('command-failed', NO_ANSWER);
    return new WorkerClient(session, master, identity, maxconn);
  }

  get pid(): number {
    return this.master.workers[0] ?? 0;
  }

  get version(): string {
    return this.master.version ?? '2.6';
  }

  /**
   * Throws unless this worker still takes the new connections. It does while the next one loads, although the master
   * lists it as old. Never ask the loading worker: the master can leak a connection when it cannot find a worker, and
   * after ten it accepts no more, not even the one on which the new worker reports that it is ready.
   */
  async assertCurrent(signal: AbortSignal): Promise<void> {
    const { pid } = this;
    const master = parseProcesses(await ask(this.session, 'show proc', signal));
    if (master === undefined) throw new ReloadRequired('command-failed', 'HAProxy reports no running worker');
    const isOld = master.oldWorkers[0] === pid;
    const now = isOld || master.workers.includes(pid) ? await describeWorker(this.session, pid, signal) : undefined;
    if (now !== undefined && now.identity === undefined && !isOld)
      throw new ReloadRequired('command-failed', NO_ANSWER);
    if (now?.identity !== this.identity || (isOld && now.isStopping))
      throw new ReloadRequired('worker-changed', 'HAProxy was restarted or reloaded by another process');
  }

  async run(command: Command, signal: AbortSignal): Promise<void> {
    const answer = await this.#send(command, signal);
    // Even a silent command answers with a newline. No answer at all means that the connection broke.
    const match = answer === '' ? null : (command.success ?? /^\s*$/).exec(answer);
    if (match === null) {
      const cause = filterMessage(answer.trim(), {
        lines: [],
        fileNamed: () => undefined,
        sensitive: true,
        foreign: false,
      });
      throw new ReloadRequired('command-failed', `${command.verb} ${command.subject} failed${cause && `: ${cause}`}`);
    }
    this.#mapVersion = match.groups?.['version'] ?? this.#mapVersion;
  }

  show(topic: string, subject: string, signal: AbortSignal): Promise<string> {
    return this.#send({ verb: `show ${topic}`, subject }, signal);
  }

  /** Empty if there is none. */
  async readCheckpoint(signal: AbortSignal): Promise<string> {
    return /value=<(.*)>/.exec(await this.#send({ verb: 'get var', subject: CHECKPOINT }, signal))?.[1] ?? '';
  }

  /** The name of the release that HAProxy was started with. Empty if that is unknown, or if it has reloaded since. */
  async firstRelease(signal: AbortSignal): Promise<string> {
    if (this.master.reloads > 0) return '';
    const answer = await this.show('env', FIRST_RELEASE, signal);
    return new RegExp(`^${FIRST_RELEASE}=(.*)`).exec(answer)?.[1] ?? '';
  }

  /** Stores a text for a later rendergate process. An empty one removes it. */
  async writeCheckpoint(text: string, signal: AbortSignal): Promise<void> {
    const value = SENDABLE_CHECKPOINT.test(text) ? text : '-';
    if (value === this.#checkpoint) return;
    await ask(this.session, 'experimental-mode on', signal);
    const answer = await this.#send({ verb: 'set var', subject: CHECKPOINT, words: [`str(${value})`] }, signal);
    // The mode would lengthen each later command.
    await ask(this.session, 'experimental-mode off', signal);
    if (!/^\s+$/.test(answer)) throw new ReloadRequired('command-failed', `set var ${CHECKPOINT} failed`);
    this.#checkpoint = value;
  }

  /** Deletes those of the servers that have no connection left, and returns their names. */
  async deleteUnused(backend: string, servers: readonly string[], signal: AbortSignal): Promise<string[]> {
    // `del server` in HAProxy 2.6 counts requests and pooled connections, but not those that a client session holds.
    const table = await this.#send({ verb: 'show servers conn', subject: backend }, signal);
    const [header = [], ...rows] = table.split('\n').map((row) => row.replace(/^# /, '').split(' '));
    const used = header.indexOf('used_cur');
    const unused = new Set(rows.filter((row) => row[used] === '0').map(([subject]) => subject));
    const deleted: string[] = [];
    for (const name of servers) {
      const subject = `${backend}/${name}`;
      if (unused.has(subject) && /Server deleted/.test(await this.#send({ verb: 'del server', subject }, signal)))
        deleted.push(name);
    }
    return deleted;
  }

  /** Whether no request or tunnel is attached to the backend. */
  async isIdle(backend: string, signal: AbortSignal): Promise<boolean> {
    const table = await this.#send({ verb: 'show stat', subject: backend, words: ['2', '-1'] }, signal);
    const [header = [], row = []] = table.split('\n').map((line) => line.split(','));
    return row[header.indexOf('scur')] === '0';
  }

  /** False if HAProxy refuses, because something still refers to the backend. */
  async deleteBackend(backend: string, signal: AbortSignal): Promise<boolean> {
    // The answer consists of earlier log messages, which can crowd out the confirmation.
    await this.#send({ verb: 'del backend', subject: backend }, signal);
    return /^Can't find backend/.test(await this.#send({ verb: 'show servers conn', subject: backend }, signal));
  }

  #send(command: Command, signal: AbortSignal): Promise<string> {
    return ask(this.session, `@!${this.pid} ${formatCommand(command, this.#mapVersion)}`, signal);
  }
}

/** The identity is undefined if the worker does not answer, as when it has just exited. */
async function describeWorker(
  session: MasterSession,
  pid: number,
  signal: AbortSignal,
): Promise<{ identity: string | undefined; isStopping: boolean; maxconn: number }> {
  const info = await ask(session, `@!${pid} show info float`, signal);
  // A restarted container has the same process ids, so the start time is part of the identity.
  const started = /^Start_time_sec: (\S+)/m.exec(info)?.[1];
  return {
    identity: started && `${pid} ${started}`,
    isStopping: /^Stopping: 1/m.test(info),
    maxconn: Number(/^Hard_maxconn: (\d+)/m.exec(info)?.[1] ?? 0),
  };
}

async function ask(session: MasterSession, command: string, signal: AbortSignal): Promise<string> {
  const limit = orTimeout(signal, TIMEOUT_MS);
  try {
    return await session.ask(command, limit);
  } catch (error) {
    if (signal.aborted) throw new ReloadRequired('command-failed', 'a runtime update was canceled');
    const cause = limit.aborted ? `no answer within ${TIMEOUT_MS} ms` : systemErrorCode(error);
    throw new ReloadRequired('command-failed', `the master socket ${session.path} is unavailable (${cause})`);
  }
}
