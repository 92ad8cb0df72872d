import { setMaxListeners } from 'node:events';
import type { Readable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import type { Dispatcher } from 'undici';
import { within } from '../../util/limited-signal.js';
import { apiDispatcher } from './api-dispatcher.js';
import { apiError } from './api-error.js';
import { APPLY_PATCH, applyBody } from './apply-body.js';
import { CredentialSource, type TlsSettings } from './credentials.js';
import { type KubeconfigOptions, loadKubeconfig } from './kubeconfig.js';

export interface ApiCall {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  readonly contentType?: string;
  /** Default: JSON. */
  readonly accept?: string;
  readonly signal?: AbortSignal;
}

export interface ApiClientOptions extends KubeconfigOptions {
  /** A call whose answer has not come, or not gone on, for so long has failed; default 30 s. */
  readonly answerMs?: number | undefined;
}

const JSON_TYPE = 'application/json';
const ANSWER_MS = 30_000;
const CONNECT_MS = 10_000;
/** Bookmarks, where the server sends them, come once a minute: by default a watch may say nothing for two and a half. */
const WATCHED_TIMES = 5;

/** Calls of the API server over one pool of kept connections (client-node opens a TLS connection for each call). */
export class ApiClient {
  readonly #credentials: CredentialSource;
  readonly #proxyUrl: string | undefined;
  readonly server: string;
  /** A watch that has sent nothing for so long may well have no server any more. */
  readonly silenceMs: number;
  readonly #answerMs: number;
  #pool: { readonly dispatcher: Dispatcher; readonly tls: TlsSettings } | undefined;

  /** Throws when there is no kubeconfig, or none that can be read, or no such context. */
  constructor({ answerMs = ANSWER_MS, ...source }: ApiClientOptions = {}) {
    this.#answerMs = answerMs;
    this.silenceMs = answerMs * WATCHED_TIMES;
    const { cluster, user } = loadKubeconfig(source);
    this.#credentials = new CredentialSource({ cluster, user });
    this.#proxyUrl = cluster['proxy-url'];
    this.server = cluster.server.replace(/\/+$/, '');
  }

  /** The parsed answer. Throws ApiError for an answer that is no success, and what undici throws when there is none. */
  async json<T>(call: ApiCall): Promise<T> {
    return (await this.answer<T>(call)).value;
  }

  /** The same with the answer's status: of an apply 201 when it has created the object. */
  async answer<T>(call: ApiCall): Promise<{ readonly status: number; readonly value: T }> {
    const { statusCode: status, headers, body } = await this.#send(call, this.#answerMs);
    const text = await body.text();
    if (status >= 400) throw this.#refused(call, status, text, headers);
    return { status, value: JSON.parse(text) as T };
  }

  /** The answer's body while it comes. After `silenceMs` without a byte it ends with an error. */
  async stream(call: ApiCall, silenceMs: number): Promise<Readable> {
    const { statusCode, headers, body } = await this.#send(call, silenceMs);
    if (statusCode >= 400) throw this.#refused(call, statusCode, await body.text(), headers);
    return body;
  }

  async close(): Promise<void> {
    this.#credentials.close();
    await this.#pool?.dispatcher.destroy();
  }

  /** undici tells a request of its signal only once it is connected, which may take `CONNECT_MS`. */
  #send(call: ApiCall, bodyTimeout: number): Promise<Dispatcher.ResponseData> {
    if (call.signal === undefined) return this.#request(call, bodyTimeout);
    setMaxListeners(0, call.signal);
    return within(call.signal, this.#request(call, bodyTimeout));
  }

  async #request(call: ApiCall, bodyTimeout: number): Promise<Dispatcher.ResponseData> {
    const credentials = await this.#credentials.get();
    const { method = 'GET', path, query, body, contentType = JSON_TYPE, accept = JSON_TYPE, signal } = call;
    const base = new URL(this.server);
    const response = await this.#dispatcher(credentials.tls).request({
      origin: base.origin,
      path: base.pathname.replace(/\/$/, '') + path,
      method,
      ...(query === undefined ? {} : { query }),
      ...(body === undefined ? {} : { body: bodyText(call) }),
      ...(signal === undefined ? {} : { signal }),
      headers: {
        ...credentials.headers,
        accept,
        'user-agent': 'rendergate',
        ...(body === undefined ? {} : { 'content-type': contentType }),
      },
      headersTimeout: this.#answerMs,
      bodyTimeout,
    });
    if (response.statusCode === 401) this.#credentials.rejected(credentials);
    return response;
  }

  #refused(call: ApiCall, status: number, text: string, headers: Record<string, string | string[] | undefined>): Error {
    const { 'retry-after': after } = headers;
    return apiError(`${call.method ?? 'GET'} ${call.path}`, status, text, Array.isArray(after) ? after[0] : after);
  }

  #dispatcher(tls: TlsSettings): Dispatcher {
    if (this.#pool === undefined || !isDeepStrictEqual(tls, this.#pool.tls)) {
      // Calls that are under way end on the old connections.
      this.#pool?.dispatcher.close().catch(() => undefined);
      this.#pool = { tls, dispatcher: apiDispatcher(tls, this.#proxyUrl, Math.min(CONNECT_MS, this.#answerMs)) };
    }
    return this.#pool.dispatcher;
  }
}

function bodyText({ body, contentType }: ApiCall): string {
  return contentType === APPLY_PATCH ? applyBody(body) : JSON.stringify(body);
}
