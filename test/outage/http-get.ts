import { get, type IncomingHttpHeaders, type IncomingMessage, type RequestOptions } from 'node:http';
import { text } from 'node:stream/consumers';
import { messageOf } from '../../src/util/system-error.js';

export interface Response {
  /** 0 if there was no response. The body then says why. */
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Uses a new connection, unless the options have an agent. Never rejects. */
export async function httpGet(url: string, timeoutMs: number, options: RequestOptions = {}): Promise<Response> {
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(url, { agent: false, signal: AbortSignal.timeout(timeoutMs), ...options }, resolve).on('error', reject);
    });
    return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
  } catch (error) {
    return { status: 0, headers: {}, body: messageOf(error) };
  }
}
