import { Http3Connection, type QuicTarget } from '../../http3/client.js';
import type { Message, Reply } from './connection.js';

/** Like `Connection`, over HTTP/3. */
export class QuicConnection {
  /** HTTP/3 is never passed through, so no rule of the model needs the server's certificate. */
  readonly peer = undefined;
  isOpen = true;
  readonly #connection: Http3Connection;

  constructor(target: QuicTarget, resumes?: QuicConnection) {
    this.#connection = new Http3Connection(target, resumes && resumes.#connection);
  }

  async send({ method, host, path, headers }: Message): Promise<Reply> {
    const { status, headers: got } = await this.#connection.send({ method, host, path, headers });
    if (status === 0) this.close();
    return { status, location: got?.['Location']?.[0], altSvc: got?.['Alt-Svc']?.[0], pod: got?.['X-Pod']?.[0] };
  }

  close(): void {
    if (this.isOpen) void this.#connection.close();
    this.isOpen = false;
  }
}
