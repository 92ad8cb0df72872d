import { type ClientRequest, type IncomingMessage, request as httpRequest } from 'node:http';
import type { Logger } from 'pino';
import type { CheckSettings } from '../../config/render-config.js';
import { Backoff } from '../../util/backoff.js';
import { decodeHello, type Hello, MOST_HELLO_BYTES } from './check-protocol.js';
import { RemotePing } from './remote-ping.js';
import { errorCode } from '../local/run-program.js';

/** The checker is on this machine, so frequent attempts are cheap. */
const RECONNECT = { firstMs: 50, maxMs: 1_000 };
const HELLO_WITHIN_MS = 5_000;
/** The kubelet starts the server without waiting for the checker to listen. */
const START_MS = 15_000;
const LINE_END = 0x0a;

/**
 * Keeps a connection to the checker open, to notice a restart at once. The new checker may be another version, for
 * which the cached verdicts do not hold.
 */
export class RemoteWatch {
  #hello: Hello | undefined;
  /** Identity of the checker that is connected, as its newest answer gives it. */
  #identity: string | undefined;
  #disconnections = 0;
  /** From when on a missing socket is logged. Infinity once this disconnection has been. */
  #warnsAt = performance.now() + START_MS;
  #problem: string | undefined = 'not connected yet';
  readonly #backoff = new Backoff(RECONNECT);
  #timer: NodeJS.Timeout | undefined;
  #request: ClientRequest | undefined;
  #ping: RemotePing | undefined;
  #isClosed = false;
  /** One promise for all callers, because every check asks for the version. */
  #pendingVersion: PromiseWithResolvers<string | undefined> | undefined;

  constructor(
    private readonly socket: string,
    private readonly settings: CheckSettings,
    private readonly log: Pick<Logger, 'info' | 'warn'>,
  ) {
    this.#connect();
  }

  /** Each disconnection has its own identity, so no cached verdict matches it. */
  get identity(): string {
    return this.#identity ?? `away ${this.#disconnections}`;
  }

  get problem(): string | undefined {
    return this.#problem ?? (this.#ping?.isSilent === true ? unavailable('it does not respond') : undefined);
  }

  /** Takes the identity from an answer, because the program can be replaced while the checker runs. */
  heard(identity: string): void {
    if (this.#hello !== undefined) this.#identity = `remote ${identity}`;
  }

  /** Waits for a connection. Undefined if the checker reports no version, or after `close`. */
  version(): Promise<string | undefined> {
    if (this.#hello !== undefined || this.#isClosed) return Promise.resolve(this.#hello?.version);
    this.#pendingVersion ??= Promise.withResolvers();
    return this.#pendingVersion.promise;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#request?.destroy();
    this.#resolveVersion(undefined);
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
    // The connection must not keep the process alive.
    req.on('socket', (socket) => socket.unref());
  }

  #connected(hello: Hello): void {
    this.#hello = hello;
    this.#ping = new RemotePing(this.socket);
    this.#problem = undefined;
    this.#warnsAt = 0;
    this.#backoff.reset();
    this.heard(hello.identity);
    this.log.info({ socket: this.socket, version: hello.version ?? 'unknown' }, 'checker connected');
    this.#compareSettings(hello);
    this.#resolveVersion(hello.version);
  }

  #lost(reason: string): void {
    this.#ping?.close();
    if (this.#isClosed) return;
    const mayBeStarting = /^(ENOENT|ECONNREFUSED)$/.test(reason) && performance.now() < this.#warnsAt;
    const warns = this.#warnsAt !== Infinity && !mayBeStarting;
    if (warns) this.#warnsAt = Infinity;
    this.#hello = undefined;
    this.#identity = undefined;
    this.#disconnections += 1;
    this.#problem = unavailable(reason);
    if (warns)
      this.log.warn(
        {
          socket: this.socket,
          reason,
          effect: 'nothing is judged or published until it is back; rendergate reconnects automatically',
          fix: 'if it persists, check the log and restart count of the checker container',
        },
        'checker unavailable',
      );
    this.#timer = setTimeout(() => this.#connect(), this.#backoff.next()).unref();
  }

  /** The checker uses its own settings, never those of a caller. */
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

  #resolveVersion(version: string | undefined): void {
    this.#pendingVersion?.resolve(version);
    this.#pendingVersion = undefined;
  }
}

function unavailable(reason: string): string {
  return `the checker is unavailable (${reason}): nothing is judged until it is back`;
}

/** Calls back once, when the first line is complete or too long. */
function readHello(res: IncomingMessage, onHello: (hello: Hello | undefined) => void): void {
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
    onHello(hello);
  });
}
