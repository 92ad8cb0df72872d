import { type ClientRequest, type IncomingMessage, request as httpRequest } from 'node:http';
import type { Logger } from 'pino';
import type { CheckSettings } from '../config/render-config.js';
import { decodeHello, type Hello, MOST_HELLO_BYTES } from './check-protocol.js';
import { errorCode } from './run-program.js';

/** Between two looks for a checker that is away, milliseconds: it is on this machine, and asking costs little. */
const RETRY_MS = { first: 50, most: 1_000 };
const HELLO_WITHIN_MS = 5_000;
const LINE_END = 0x0a;

/**
 * Keeps one connection open to the checker, so that its end is known at once: another one that comes up may be of another
 * version, and no verdict of the former may stand for it.
 */
export class RemoteWatch {
  #hello: Hello | undefined;
  /** Identity of the checker that is connected, as its newest answer gives it. */
  #identity: string | undefined;
  #away = 0;
  #problem: string | undefined = 'not connected yet';
  #retryMs = RETRY_MS.first;
  #timer: NodeJS.Timeout | undefined;
  #request: ClientRequest | undefined;
  #isClosed = false;
  /** One for all who wait: every check asks. */
  #asked: { readonly version: Promise<string | undefined>; tell(version: string | undefined): void } | undefined;

  constructor(
    private readonly socket: string,
    private readonly settings: CheckSettings,
    private readonly log: Pick<Logger, 'info' | 'warn'>,
  ) {
    this.#connect();
  }

  /** While it is away no verdict is found or kept under a name that comes again. */
  get identity(): string {
    return this.#identity ?? `away ${this.#away}`;
  }

  get problem(): string | undefined {
    return this.#problem;
  }

  /** An answer tells the newest identity: a program can be replaced under a checker that goes on. */
  heard(identity: string): void {
    if (this.#hello !== undefined) this.#identity = `remote ${identity}`;
  }

  /** Of the checker that is connected; waits for one. Undefined if it does not say, or after `close`. */
  version(): Promise<string | undefined> {
    if (this.#hello !== undefined || this.#isClosed) return Promise.resolve(this.#hello?.version);
    if (this.#asked === undefined) {
      let tell: (version: string | undefined) => void = () => undefined;
      const version = new Promise<string | undefined>((resolve) => (tell = resolve));
      this.#asked = { version, tell };
    }
    return this.#asked.version;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#request?.destroy();
    this.#tell(undefined);
  }

  #connect(): void {
    const req = httpRequest({ socketPath: this.socket, path: '/watch', agent: false });
    this.#request = req;
    const late = setTimeout(() => req.destroy(new Error('it does not respond')), HELLO_WITHIN_MS);
    let reason = 'the connection ended';
    req.on('response', (res) =>
      readHello(res, (hello) => {
        clearTimeout(late);
        if (hello !== undefined) return this.#connected(hello);
        reason = 'its response is invalid; both containers must run the same version of rendergate';
        req.destroy();
      }),
    );
    req.on('error', (error: NodeJS.ErrnoException) => {
      reason = error.code === undefined ? error.message : errorCode(error);
    });
    req.on('close', () => {
      clearTimeout(late);
      this.#lost(reason);
    });
    req.end();
    // Nobody waits for the checker to be found before the process may end.
    req.on('socket', (socket) => socket.unref());
  }

  #connected(hello: Hello): void {
    this.#hello = hello;
    this.#problem = undefined;
    this.#retryMs = RETRY_MS.first;
    this.heard(hello.identity);
    this.log.info({ socket: this.socket, version: hello.version ?? 'unknown' }, 'checker connected');
    this.#compareSettings(hello);
    this.#tell(hello.version);
  }

  #lost(reason: string): void {
    if (this.#isClosed) return;
    const wasThere = this.#hello !== undefined || this.#away === 0;
    this.#hello = undefined;
    this.#identity = undefined;
    this.#away += 1;
    this.#problem = `the checker is unavailable (${reason}): nothing is judged until it is back`;
    if (wasThere)
      this.log.warn(
        {
          socket: this.socket,
          reason,
          effect: 'nothing is judged or published until it is back; rendergate reconnects automatically',
          fix: 'if it persists, check the log and restart count of the checker container',
        },
        'checker unavailable',
      );
    this.#timer = setTimeout(() => this.#connect(), this.#retryMs).unref();
    this.#retryMs = Math.min(this.#retryMs * 2, RETRY_MS.most);
  }

  /** The checker runs what its own configuration says, never what somebody asks it to run. */
  #compareSettings({ command, timeoutMs }: Hello): void {
    const same = JSON.stringify(command) === JSON.stringify(this.settings.command);
    if (same && timeoutMs === this.settings.timeoutMs) return;
    this.log.warn(
      {
        effect: 'the checker uses its own check settings',
        fix: 'start `rendergate checker` with the same configuration as `serve`',
      },
      "the checker's command or timeout differs from spec.check",
    );
  }

  #tell(version: string | undefined): void {
    this.#asked?.tell(version);
    this.#asked = undefined;
  }
}

/** Told once, when the first line has come or cannot come any more. */
function readHello(res: IncomingMessage, told: (hello: Hello | undefined) => void): void {
  let line: Buffer | undefined = Buffer.alloc(0);
  res.on('error', () => undefined);
  res.on('data', (chunk: Buffer) => {
    // What follows the first line has no meaning.
    if (line === undefined) return;
    line = Buffer.concat([line, chunk]);
    const end = line.indexOf(LINE_END);
    if (end < 0 && line.length <= MOST_HELLO_BYTES) return;
    const hello = end < 0 || res.statusCode !== 200 ? undefined : decodeHello(line.subarray(0, end));
    line = undefined;
    told(hello);
  });
}
