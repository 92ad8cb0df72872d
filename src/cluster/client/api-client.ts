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
  /** Only calls with the same pool share connections. */
  readonly pool?: string;
}

interface ConnectionPool {
  readonly dispatcher: Dispatcher;
  readonly tls: TlsSettings;
}

export interface ApiClientOptions extends KubeconfigOptions {
  /** The timeout for the response headers, and for a pause in the body. The default is 30 s. */
  readonly answerMs?: number | undefined;
  /** Replaces the impersonation of the kubeconfig. */
  readonly impersonate?: { readonly user: string; readonly groups?: readonly string[] | undefined } | undefined;
  /** Gets each error of `json`, also one that its caller tolerates. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

const JSON_TYPE = 'application/json';
const ANSWER_MS = 30_000;
const CONNECT_MS = 10_000;
/** An idle connection may have gone silent, so it is closed after this long. A shorter timeout shortens it in proportion. */
const IDLE_MS = 4_000;

/** Calls the API server over a keep-alive pool. client-node would open a TLS connection for each call. */
export class ApiClient {
  readonly #credentials: CredentialSource;
  readonly #proxyUrl: string | undefined;
  readonly server: string;
  /** The default namespace of the kubeconfig's context. */
  readonly namespace: string;
  /** About how long each watch request should last. */
  readonly watchMs: number;
  readonly #answerMs: number;
  readonly #onError: ApiClientOptions['onError'];
  readonly #pools = new Map<string, ConnectionPool>();

  /** Throws if the kubeconfig is missing or unreadable, or lacks the context. */
  constructor({ answerMs = ANSWER_MS, impersonate, onError, ...source }: ApiClientOptions = {}) {
    this.#onError = onError;
    this.#answerMs = answerMs;
    this.watchMs = answerMs === 0 ? ANSWER_MS : answerMs;
    const { cluster, user, namespace = 'default' } = loadKubeconfig(source);
    this.namespace = namespace;
    this.#credentials = new CredentialSource({
      cluster,
      user: impersonate ? { ...user, as: impersonate.user, 'as-groups': [...(impersonate.groups ?? [])] } : user,
    });
    this.#proxyUrl = cluster['proxy-url'];
    this.server = cluster.server.replace(/\/+$/, '');
  }

  /** The parsed response. Throws ApiError for an error status, and undici's error if there is no response. */
  async json<T>(call: ApiCall): Promise<T> {
    try {
      return (await this.answer<T>(call)).value;
    } catch (error) {
      this.#onError?.(error);
      throw error;
    }
  }

  /** Like `json`, with the status code. An apply returns 201 if it created the object. */
  async answer<T>(call: ApiCall): Promise<{ readonly status: number; readonly value: T }> {
    const { statusCode: status, headers, body } = await this.#send(call, this.#answerMs);
    const text = await body.text();
    if (status >= 400) throw this.#toError(call, status, text, headers);
    return { status, value: JSON.parse(text) as T };
  }

  /** The response of a Pod behind the API server's proxy, which may report with status 500. */
  async text(call: ApiCall): Promise<string> {
    const { statusCode: status, headers, body } = await this.#send({ accept: '*/*', ...call }, this.#answerMs);
    const text = await body.text();
    const isOfPod = status === 500 && headers['content-type']?.includes('text/plain') === true;
    if (status >= 400 && !isOfPod) throw this.#toError(call, status, text, headers);
    return text;
  }

  /** The response body as a stream. It fails after `silenceMs` without data. */
  async stream(call: ApiCall, silenceMs: number): Promise<Readable> {
    const { statusCode, headers, body } = await this.#send(call, silenceMs);
    if (statusCode >= 400) throw this.#toError(call, statusCode, await body.text(), headers);
    return body;
  }

  async close(): Promise<void> {
    this.#credentials.close();
    await Promise.all([...this.#pools.values()].map(({ dispatcher }) => dispatcher.destroy()));
  }

  /** undici ignores the signal while it connects, which can take `CONNECT_MS`. */
  #send(call: ApiCall, bodyTimeout: number): Promise<Dispatcher.ResponseData> {
    if (call.signal === undefined) return this.#request(call, bodyTimeout);
    setMaxListeners(0, call.signal);
    return within(call.signal, this.#request(call, bodyTimeout));
  }

  async #request(call: ApiCall, bodyTimeout: number): Promise<Dispatcher.ResponseData> {
    const credentials = await this.#credentials.get();
    const { method = 'GET', path, query, body, contentType = JSON_TYPE, accept = JSON_TYPE, signal } = call;
    const base = new URL(this.server);
    const response = await this.#dispatcher(credentials.tls, call.pool).request({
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

  #toError(call: ApiCall, status: number, text: string, headers: Record<string, string | string[] | undefined>): Error {
    const { 'retry-after': after } = headers;
    return apiError(`${call.method ?? 'GET'} ${call.path}`, status, text, Array.isArray(after) ? after[0] : after);
  }

  #dispatcher(tls: TlsSettings, name = 'default'): Dispatcher {
    const pool = this.#pools.get(name);
    if (pool !== undefined && isDeepStrictEqual(tls, pool.tls)) return pool.dispatcher;
    // Requests in flight finish on the old connections.
    pool?.dispatcher.close().catch(() => undefined);
    const connectMs = Math.min(CONNECT_MS, this.#answerMs);
    const idleMs = Math.ceil(IDLE_MS * Math.min(1, this.watchMs / ANSWER_MS));
    const dispatcher = apiDispatcher(this.server, tls, this.#proxyUrl, { connectMs, idleMs });
    this.#pools.set(name, { tls, dispatcher });
    return dispatcher;
  }
}

function bodyText({ body, contentType }: ApiCall): string {
  return contentType === APPLY_PATCH ? applyBody(body) : JSON.stringify(body);
}
