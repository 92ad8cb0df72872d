// Sends requests, and records each one that the proxy refuses or cuts.
import { Agent, request } from 'node:http';
import { type ClientHttp2Session, connect } from 'node:http2';
import { setTimeout as delay } from 'node:timers/promises';
import type { Site } from './site.js';

export interface Failure {
  readonly namespace: string;
  readonly workload: string;
  /** A refusal comes before the application has the request. */
  readonly kind: 'refused' | 'cut';
  readonly detail: string;
  readonly at: number;
}

export interface Call {
  readonly path: string;
  readonly ingress?: string;
  readonly method?: string;
  readonly headers?: object;
  /** Without it, the call has an HTTP/1.1 connection of its own. */
  readonly session?: ClientHttp2Session;
  readonly keepsAlive?: boolean;
  readonly send?: (stream) => void;
  readonly receive?: (stream) => void;
}

/** The clients of one workload. */
export class Clients {
  readonly failures: Failure[] = [];
  served = 0;
  isRunning = true;
  readonly #open: { destroy(): void }[] = [];

  constructor(
    private readonly site: Site,
    private readonly namespace: string,
    private readonly workload: string,
  ) {}

  http2(ingress = 'web'): ClientHttp2Session {
    const options = { servername: this.#host(ingress), rejectUnauthorized: false, maxSessionMemory: 100 };
    const session = connect(`https://127.0.0.1:${this.site.https}`, options).on('error', String);
    this.#open.push(session);
    return session;
  }

  /** Resolves when the exchange has ended. */
  call(call: Call): Promise<void> {
    const { path, method = 'GET', headers, session, send = (stream) => stream.end() } = call;
    const host = this.#host(call.ingress ?? 'web');
    return new Promise((resolve) => {
      let hasEnded = false;
      const end = (kind?: Failure['kind'], detail = ''): void => {
        const { namespace, workload } = this;
        if (kind && !hasEnded && this.isRunning)
          this.failures.push({ namespace, workload, kind, detail, at: performance.now() });
        hasEnded = true;
        resolve();
      };
      const onResponse = (status: number, body, isComplete: () => boolean): void => {
        body.on('error', String).on('close', () => end(isComplete() ? undefined : 'cut', 'in its response'));
        if (status !== 200) return void body.once('data', (text) => end('refused', `${status} ${text}`.slice(0, 40)));
        this.served++;
        if (call.receive) call.receive(body);
        else body.resume();
      };
      if (session) {
        const stream = session.request({ ':method': method, ':path': path, ':authority': host, ...headers });
        const onClose = () => end('cut', `reset ${stream.rstCode}`);
        stream.on('error', String).on('close', onClose);
        stream.on('response', (head) =>
          onResponse(head[':status'], stream.off('close', onClose), () => !stream.rstCode),
        );
        return send(stream);
      }
      const agent = new Agent({ keepAlive: call.keepsAlive === true });
      this.#open.push(agent);
      const sent = request({
        host: '127.0.0.1',
        port: this.site.http,
        path,
        method,
        headers: { host, ...headers },
        agent,
      });
      sent.on('response', (response) => onResponse(response.statusCode, response, () => response.complete));
      send(sent.on('error', (error) => end('cut', error.message)));
    });
  }

  /** Starts `count` loops, each of which repeats the work while the clients run. */
  repeat(count: number, work: () => Promise<unknown>, pauseMs = 100): void {
    const loop = async (): Promise<void> => {
      while (this.isRunning) await work().then(() => delay(pauseMs));
    };
    for (let started = 0; started < count; started++) void loop();
  }

  stop(): void {
    this.isRunning = false;
    for (const connection of this.#open) connection.destroy();
  }

  #host(ingress: string): string {
    return `${ingress}.${this.namespace}.test`;
  }
}
