// A client that sends paths and header names exactly as given, on one connection.
import { once } from 'node:events';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, type SecureContext } from 'node:tls';

export type Header = readonly [name: string, value: string];

export interface Target {
  readonly address: string;
  readonly port: number;
  readonly from: string;
  readonly isHttp2: boolean;
  readonly tls?: { readonly servername: string; readonly secureContext: SecureContext } | undefined;
  /** An earlier connection whose TLS session it tries to resume. */
  readonly resumes?: Connection | undefined;
}

export interface Message {
  readonly method: string;
  readonly host: string;
  readonly path: string;
  readonly headers: readonly Header[];
}

export interface Reply {
  /** 0 if the connection ended without a response. */
  readonly status: number;
  readonly location?: string | undefined;
  readonly altSvc?: string | undefined;
  /** The name of the Pod that answered. */
  readonly pod?: string | undefined;
}

/** Only ends a request that would otherwise stall the run. */
const TIMEOUT_MS = 40_000;

export class Connection {
  /** The subject of the server's certificate. */
  peer: string | undefined;
  readonly #socket: Socket;
  readonly #ready: Promise<void>;
  readonly #closed: Promise<void>;
  #session: ClientHttp2Session | undefined;
  #tlsSession: Buffer | undefined;

  constructor({ address, port, from, isHttp2, tls, resumes }: Target) {
    const options = { host: address, port, localAddress: from, noDelay: true };
    const ALPNProtocols = [isHttp2 ? 'h2' : 'http/1.1'];
    const session = resumes && resumes.#tlsSession;
    const secure = tls && connectTls({ ...options, ...tls, ALPNProtocols, session, rejectUnauthorized: false });
    secure?.once('session', (issued) => (this.#tlsSession = issued));
    const socket = secure ?? connect(options);
    this.#socket = socket.on('error', () => socket.destroy());
    this.#closed = new Promise((resolve) => socket.once('close', () => resolve()));
    const connected = once(socket, tls ? 'secureConnect' : 'connect').then(
      () => {
        this.peer = secure?.isSessionReused() ? resumes?.peer : secure?.getPeerX509Certificate()?.subject;
        if (!isHttp2) return void socket.resume();
        this.#session = connectHttp2(`${tls ? 'https' : 'http'}://${address}`, { createConnection: () => socket });
        this.#session.on('error', () => socket.destroy());
      },
      () => undefined,
    );
    this.#ready = Promise.race([connected, this.#closed]);
  }

  get isOpen(): boolean {
    return this.#socket.writable && this.#session?.closed !== true && this.#session?.destroyed !== true;
  }

  async send(message: Message): Promise<Reply> {
    const timer = setTimeout(() => this.close(), TIMEOUT_MS);
    await this.#ready;
    const reply = this.isOpen && (this.#session ? sendHttp2(this.#session, message) : this.#sendHttp1(message));
    const result = await Promise.race([reply, this.#closed]);
    clearTimeout(timer);
    return result || { status: 0 };
  }

  close(): void {
    this.#session?.destroy();
    this.#socket.destroy();
  }

  /** Reads a body only if it has a length. After any other, the connection is closed. */
  #sendHttp1({ method, host, path, headers }: Message): Promise<Reply> {
    const lines = [`${method} ${path} HTTP/1.1`, `Host: ${host}`, ...headers.map((header) => header.join(': '))];
    this.#socket.write(`${lines.join('\r\n')}\r\n\r\n`);
    return new Promise((resolve) => {
      let received = '';
      const onData = (data: Buffer): void => {
        received += data.toString('latin1');
        const end = received.indexOf('\r\n\r\n');
        const head = received.slice(0, end);
        const field = (name: string): string | undefined => new RegExp(`^${name}: (.*)`, 'im').exec(head)?.[1];
        if (end === -1 || received.length < end + 4 + Number(field('content-length') ?? 0)) return;
        this.#socket.off('data', onData);
        resolve({
          status: Number(head.slice(9, 12)),
          location: field('location'),
          altSvc: field('alt-svc'),
          pod: field('x-pod'),
        });
        if (field('connection') === 'close' || field('transfer-encoding') !== undefined) this.close();
      };
      this.#socket.on('data', onData);
    });
  }
}

function sendHttp2(session: ClientHttp2Session, { method, host, path, headers }: Message): Promise<Reply> {
  const fields: Record<string, string[]> = {};
  for (const [name, value] of headers) (fields[name.toLowerCase()] ??= []).push(value);
  const stream = session.request(
    { ':method': method, ':authority': host, ':path': path, ...fields },
    { endStream: true },
  );
  return new Promise((resolve) => {
    let reply: Reply = { status: 0 };
    stream.on('response', (got) => {
      reply = {
        status: got[':status'] ?? 0,
        location: got.location,
        altSvc: got['alt-svc'],
        pod: got['x-pod']?.toString(),
      };
    });
    stream.on('error', () => undefined).on('close', () => resolve(reply));
    stream.resume();
  });
}
