import { type Agent, type IncomingMessage, request } from 'node:http';
import { request as tlsRequest } from 'node:https';
import { text } from 'node:stream/consumers';
import type { SecureContext, TLSSocket } from 'node:tls';
import { messageOf } from '../../src/util/system-error.js';
import { PATH } from './objects.js';

export interface Call {
  readonly address: string;
  readonly port: number;
  readonly host: string;
  /** By default `PATH`. */
  readonly path?: string | undefined;
  /** The client's address. */
  readonly from: string;
  /** Makes it an HTTPS request. */
  readonly secureContext?: SecureContext | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  /** Without one, the request gets a new connection. */
  readonly agent?: Agent | undefined;
}

export interface Answer {
  /** 0 if the connection failed. */
  readonly status: number;
  /** The name of the Pod, or the error. */
  readonly body: string;
  /** The fingerprint of the server's certificate. */
  readonly certificate?: string | undefined;
}

/** Like a browser, it repeats a request on a kept connection that is closed without an answer, or redirected to itself. */
export async function send(call: Call): Promise<Answer> {
  const { address, port, host, path = PATH, from, secureContext, headers, agent = false } = call;
  const options = { host: address, port, path, localAddress: from, headers: { host, ...headers }, agent };
  const tls = { servername: host, rejectUnauthorized: false, secureContext };
  const sent = secureContext === undefined ? request(options) : tlsRequest({ ...options, ...tls });
  let response: IncomingMessage | undefined;
  try {
    response = await new Promise<IncomingMessage>((resolve, reject) => {
      sent.on('response', resolve).on('error', reject).end();
    });
    if (sent.reusedSocket && response.statusCode === 307 && response.headers.location?.endsWith(path) === true) {
      response.resume();
      return await send(call);
    }
    const certificate = secureContext && (response.socket as TLSSocket).getPeerX509Certificate()?.fingerprint256;
    return { status: response.statusCode ?? 0, body: await text(response), certificate };
  } catch (error) {
    return sent.reusedSocket && response === undefined ? send(call) : { status: 0, body: messageOf(error) };
  }
}
