import { connect, type Socket } from 'node:net';
import { CANARY_BACKEND, HANDOVER_BACKEND, HTTP_FRONTEND, MAIN_LAST_RESORT } from '../../config/shipped-contract.js';

/** HAProxy's counters of responses, in the order of the columns `hrsp_*`. */
export const STATUS_CLASSES = ['1xx', '2xx', '3xx', '4xx', '5xx', 'other'] as const;

export interface WorkerInfo {
  /** Differs between two workers, also if a restarted container reuses the process id. */
  readonly identity: string;
  readonly pid: number;
  readonly uptimeMs: number;
  /** A reload has replaced the worker, or HAProxy is shutting down. */
  readonly isStopping: boolean;
  readonly connections: number;
  readonly maxConnections: number;
  readonly maxSockets: number;
  /** What its buffers, streams and table entries take now. */
  readonly poolBytes: number;
}

export interface Counters {
  readonly backend: string;
  /** Undefined for the counters of the whole backend. */
  readonly server: string | undefined;
  /** Can change if the backend is deleted and added again. HAProxy reuses the highest id. */
  readonly id: string;
  /** By status class. */
  readonly responses: readonly number[];
}

const PROMPT = '\n> ';
const TIMEOUT_MS = 5_000;

/**
 * An interactive connection to the stats socket of one HAProxy worker. A replaced worker does not exit while it is open,
 * so its final counters can be read. Ask one thing at a time. Every failure closes the connection.
 */
export class WorkerConnection {
  readonly #socket: Socket;
  #received: string[] = [];
  #tail = '';
  #promptsDue = 0;
  #waiting: { resolve(answer: string): void; reject(error: Error): void } | undefined;

  private constructor(path: string) {
    this.#socket = connect({ path }).setEncoding('latin1');
    this.#socket.on('data', (text: string) => this.#receive(text));
    this.#socket.on('error', (error) => this.#waiting?.reject(error));
    this.#socket.on('close', () => this.#waiting?.reject(new Error('the worker closed the connection')));
    this.#socket.on('timeout', () => this.#socket.destroy(new Error('the worker does not answer')));
  }

  static async open(path: string): Promise<WorkerConnection> {
    const connection = new WorkerConnection(path);
    await connection.ask('prompt');
    return connection;
  }

  async info(): Promise<WorkerInfo> {
    const answer = await this.ask('show info float');
    const field = (name: string): number => Number(new RegExp(`^${name}: (\\S+)`, 'm').exec(answer)?.[1]);
    return {
      identity: `${field('Pid')} ${field('Start_time_sec')}`,
      pid: field('Pid'),
      uptimeMs: 1000 * field('Uptime_sec'),
      isStopping: field('Stopping') === 1,
      connections: field('CurrConns'),
      maxConnections: field('Maxconn'),
      maxSockets: field('Maxsock'),
      poolBytes: field('PoolUsed_bytes'),
    };
  }

  /** The HTTP backends that have sent a response, after the servers through which a canary uses the main Service. */
  async counters(): Promise<Map<string, Counters>> {
    const backends = countersIn(await this.ask('show stat -1 2 -1'));
    const canaries = backends.filter(({ backend }) => CANARY_BACKEND.test(backend));
    const commands = canaries.map(({ backend }) => `show stat ${backend} 4 -1`);
    const servers = commands.length > 0 ? countersIn(await this.askAll(commands)) : [];
    const lastResorts = servers.filter(({ server = '' }) => MAIN_LAST_RESORT.test(server));
    return new Map([...lastResorts, ...backends].map((one) => [`${one.backend}/${one.server ?? ''}`, one]));
  }

  /** All responses to clients, by status class. Those that the new worker has given for this one count only there. */
  async responses(): Promise<number[]> {
    const all = countersIn(await this.askAll(['show stat -1 1 -1', `show stat ${HANDOVER_BACKEND} 4 -1`]));
    const rows = all.filter(({ backend }) => backend === HANDOVER_BACKEND || HTTP_FRONTEND.test(backend));
    const signOf = ({ backend }: Counters): number => (backend === HANDOVER_BACKEND ? -1 : 1);
    return STATUS_CLASSES.map((_, at) => rows.reduce((sum, row) => sum + signOf(row) * (row.responses[at] ?? 0), 0));
  }

  close(): void {
    this.#socket.destroy();
  }

  ask(command: string): Promise<string> {
    return this.askAll([command]);
  }

  /** Sends the commands at once, and returns all their answers as one text. */
  askAll(commands: readonly string[]): Promise<string> {
    return new Promise((resolve, reject) => {
      if (!this.#socket.writable) return reject(new Error('the worker closed the connection'));
      this.#waiting = { resolve, reject };
      this.#promptsDue = commands.length;
      this.#socket.setTimeout(TIMEOUT_MS).write(`${commands.join('\n')}\n`);
    });
  }

  #receive(text: string): void {
    this.#received.push(text);
    // A prompt can be split between two reads.
    const unread = this.#tail + text;
    this.#promptsDue -= unread.split(PROMPT).length - 1;
    this.#tail = unread.slice(1 - PROMPT.length);
    if (this.#promptsDue > 0) return;
    this.#socket.setTimeout(0);
    this.#waiting?.resolve(this.#received.join(''));
    this.#received = [];
    this.#tail = '';
  }
}

/** The rows with a response in one or more answers to `show stat`. */
function countersIn(answers: string): Counters[] {
  const header = /# pxname,.*/.exec(answers)?.[0].split(',') ?? [];
  const [id = 0, first = 0] = ['iid', 'hrsp_1xx'].map((name) => header.indexOf(name));
  return answers.split('\n').flatMap((row) => {
    const columns = row.split(',', first + STATUS_CLASSES.length);
    const responses = columns.slice(first).map(Number);
    if (!responses.some((count) => count > 0)) return [];
    const [backend = '', server] = columns;
    return [{ backend, server: server === 'BACKEND' ? undefined : server, id: columns[id] ?? '', responses }];
  });
}
