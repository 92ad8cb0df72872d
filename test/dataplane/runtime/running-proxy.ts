import { execFileSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { type IncomingHttpHeaders, request, type RequestOptions } from 'node:http';
import { dirname, join } from 'node:path';
import { connect, createSecureContext } from 'node:tls';
import { pino } from 'pino';
import { askMaster } from '../../../src/dataplane/reload/master-socket.js';
import { reloadBySocket } from '../../../src/dataplane/reload/reload-socket.js';
import { featuresOf } from '../../../src/dataplane/runtime/features.js';
import { RuntimeUpdater, type UpdateResult } from '../../../src/dataplane/runtime/runtime-updater.js';
import { findHaproxy } from '../../cases/checker-shim.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { makeCa } from '../../support/client-pairs.js';
import { type Haproxy, startHaproxy } from '../../support/haproxy.js';
import { makeScratch } from '../../support/scratch.js';

export type Files = Readonly<Record<string, string>>;

/** A drained server is deleted only when its idle connections have expired. */
export const SHORT_IDLE = 'pool-purge-delay 50ms';

export const NEVER = new AbortController().signal;

/** Whether the HAProxy under test creates backends at runtime. */
export function hasDynamicBackends(): boolean {
  return featuresOf(execFileSync(findHaproxy() ?? 'haproxy', ['-v'], { encoding: 'utf8' })).dynamicBackends;
}

const secureContext = createSecureContext({ ca: [] });

// Server commands wait for all threads, which is slow on a busy machine.
export const PREAMBLE = `global
  nbthread ${process.env['RUNTIME_THREADS'] ?? 1}
  maxconn 200
  httpclient.ssl.verify none
defaults
  mode http
  hash-type consistent
  timeout connect 20s
  timeout client 60s
  timeout server 60s
  timeout tunnel 1h
`;

/** A self-signed certificate with its key, separated by the blank line that would end a payload. */
export async function pemOf(commonName: string): Promise<string> {
  const { cert, key } = await makeCa(commonName);
  return `${cert}\n${key}\n`;
}

/** A real HAProxy with an updater. Its configuration binds `http.sock` and `tls.sock` in its directory. */
export class RunningProxy {
  readonly #scratch = makeScratch();
  readonly target = { socket: this.path('master.sock'), directory: this.#scratch.path };
  readonly logs: string[] = [];
  updater: RuntimeUpdater;
  #files: Files = {};
  #master: Haproxy | undefined;

  constructor(private readonly sweepIntervalMs = 100) {
    this.updater = this.#newUpdater();
  }

  #newUpdater(): RuntimeUpdater {
    const log = pino({ level: 'debug' }, { write: (line) => void this.logs.push(line) });
    return new RuntimeUpdater(this.target, log, { sweepIntervalMs: this.sweepIntervalMs });
  }

  /** Like a restart of rendergate. False if the new updater cannot take over the worker. */
  async replaceUpdater(): Promise<boolean> {
    this.updater.close();
    this.updater = this.#newUpdater();
    return (await this.updater.resume(NEVER)) !== undefined;
  }

  path(name: string): string {
    return join(this.#scratch.path, name);
  }

  async start(files: Files): Promise<void> {
    this.#write(files);
    await this.restart();
    await this.updater.loaded(this.target.directory);
  }

  /** Does not tell the updater. */
  async restart(): Promise<void> {
    await this.#master?.stop();
    this.#master = await startHaproxy(this.target.directory, { socket: this.target.socket });
  }

  publish(files: Files): Promise<UpdateResult> {
    const changes = this.#write(files).map((name) => ({ name, text: files[name], sensitive: false }));
    return this.updater.update(changes, NEVER);
  }

  async reload(): Promise<void> {
    await reloadBySocket(this.target, 60_000, NEVER);
    await this.updater.loaded(this.target.directory);
  }

  /** The lines of the answer, without comments. */
  async ask(command: string): Promise<string[]> {
    const answer = await askMaster(this.target.socket, `@1 ${command}`, NEVER, 1 << 24);
    return answer.toString().match(/^[^#\n].*/gm) ?? [];
  }

  get(
    path: string,
    options: RequestOptions = {},
  ): Promise<{ status: number | undefined; headers: IncomingHttpHeaders }> {
    return new Promise((resolve, reject) => {
      request({ socketPath: this.path('http.sock'), path, agent: false, ...options }, (response) => {
        response
          .on('error', reject)
          .on('end', () => resolve({ status: response.statusCode, headers: response.headers }));
        response.resume();
      })
        .on('error', reject)
        .end();
    });
  }

  /** The common name of the certificate and the negotiated protocol. */
  handshake(servername: string): Promise<string> {
    return new Promise((resolve) => {
      const options = { servername, secureContext, rejectUnauthorized: false, ALPNProtocols: ['h2', 'http/1.1'] };
      const socket = connect({ path: this.path('tls.sock'), ...options }, () => {
        resolve(`${socket.getPeerCertificate().subject.CN} ${socket.alpnProtocol}`);
        socket.destroy();
      }).on('error', () => resolve('refused'));
    });
  }

  readonly stop = closeAtEnd(async () => {
    this.updater.close();
    await this.#master?.stop();
    this.#scratch.remove();
  });

  #write(files: Files): string[] {
    const changed = Object.keys({ ...this.#files, ...files }).filter((name) => this.#files[name] !== files[name]);
    for (const name of changed) {
      const text = files[name];
      mkdirSync(dirname(this.path(name)), { recursive: true });
      if (text === undefined) rmSync(this.path(name));
      else writeFileSync(this.path(name), text);
    }
    this.#files = files;
    return changed;
  }
}
