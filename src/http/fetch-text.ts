import type { Dispatcher } from 'undici';
import { systemErrorCode } from '../util/system-error.js';
import type { HttpSettings } from '../config/render-config.js';
import { orTimeout, within } from '../util/limited-signal.js';

/** The result of a request. Only `failed` leaves the content unknown. */
export type Fetched =
  | { readonly kind: 'text'; readonly text: string; readonly validators: Validators }
  /** 404 or 410: there is nothing at this URL. */
  | { readonly kind: 'none' }
  | { readonly kind: 'unchanged' }
  | {
      readonly kind: 'failed';
      readonly why: string;
      /** The status was 401 or 403. */
      readonly isDenied?: boolean;
      /** The status was 429. */
      readonly isThrottled?: true;
      /** The pause that the origin has asked for. */
      readonly retryAfterMs?: number | undefined;
    };

/** The values for a conditional request. */
export interface Validators {
  /** The URL that they belong to, after redirects. Undefined if there are no validators. */
  readonly page?: string;
  readonly etag?: string | undefined;
  readonly lastModified?: string | undefined;
}

export interface FetchCall {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly validators: Validators;
  /** The Authorization header for an origin. Throws if its credentials cannot be read. */
  readonly authorization: (origin: string) => string | undefined;
  readonly signal: AbortSignal;
}

const MAX_REDIRECTS = 5;
export const MAX_RETRY_AFTER_MS = 300_000;
const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/**
 * Fetches a text. Each redirect must lead to an allowed origin, and gets only that origin's credentials. Never rejects,
 * and its messages contain no data of the request.
 */
export async function fetchText(agent: Dispatcher, settings: HttpSettings, call: FetchCall): Promise<Fetched> {
  const limit = orTimeout(call.signal, settings.timeoutMs);
  try {
    return await follow(agent, settings, { ...call, signal: limit });
  } catch (error) {
    const isLate = limit.aborted || systemErrorCode(error) === 'UND_ERR_CONNECT_TIMEOUT';
    return failed(isLate ? `it did not answer within ${settings.timeoutMs} ms` : causeOf(error));
  }
}

async function follow(agent: Dispatcher, settings: HttpSettings, call: FetchCall): Promise<Fetched> {
  let url = new URL(call.url);
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const origin = settings.origins[url.origin];
    if (origin === undefined) return failed(`it redirects to ${url.origin}, which is not in spec.http.origins`);
    const answer = await send(agent, url, call);
    if (answer.statusCode === 304 && call.validators.page === url.href) {
      await answer.body.dump();
      // With `no-store`, the cached text must not be reused, so fetch it in full.
      return isStorable(answer) ? { kind: 'unchanged' } : await follow(agent, settings, { ...call, validators: {} });
    }
    const { location } = answer.headers;
    if (!REDIRECTS.has(answer.statusCode) || typeof location !== 'string')
      return await read(answer, url, origin.maxBytes ?? settings.maxBytes);
    await answer.body.dump();
    if (!URL.canParse(location, url.href)) return failed('it redirects to an invalid URL');
    url = new URL(location, url);
  }
  return failed(`it redirects more than ${MAX_REDIRECTS} times`);
}

function send(agent: Dispatcher, url: URL, call: FetchCall): Promise<Dispatcher.ResponseData> {
  const authorization = call.authorization(url.origin);
  const answer = agent.request({
    origin: url.origin,
    path: url.pathname + url.search,
    method: 'GET',
    signal: call.signal,
    headers: {
      'user-agent': 'rendergate',
      ...call.headers,
      ...conditionsFor(url, call.validators),
      ...(authorization === undefined ? {} : { authorization }),
    },
  });
  return within(call.signal, answer);
}

/** A redirect may lead to another page than last time. An older page would wrongly answer 304 to these validators. */
function conditionsFor(url: URL, { page, etag, lastModified }: Validators): Readonly<Record<string, string>> {
  if (page !== url.href) return {};
  return {
    ...(etag === undefined ? {} : { 'if-none-match': etag }),
    ...(lastModified === undefined ? {} : { 'if-modified-since': lastModified }),
  };
}

async function read(answer: Dispatcher.ResponseData, url: URL, maxBytes: number): Promise<Fetched> {
  const { statusCode, headers, body } = answer;
  if (statusCode !== 200) {
    await body.dump();
    if (statusCode === 404 || statusCode === 410) return { kind: 'none' };
    const isDenied = statusCode === 401 || statusCode === 403;
    const throttled = statusCode === 429 && { isThrottled: true as const };
    return { ...failed(`it returned HTTP ${statusCode}`), isDenied, ...throttled, ...retryAfter(headers) };
  }
  const { 'content-encoding': encoding = 'identity' } = headers;
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body as AsyncIterable<Uint8Array>) {
    chunks.push(chunk);
    bytes += chunk.length;
    // Leaving the loop closes the connection.
    if (bytes > maxBytes)
      return failed(`it is longer than ${maxBytes} bytes (maxBytes of spec.http, or of this origin)`);
  }
  if (encoding !== 'identity') return failed('the response is compressed, which was not requested');
  const text = new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(chunks));
  return { kind: 'text', text, validators: isStorable(answer) ? validatorsOf(url, headers) : {} };
}

function retryAfter(headers: Dispatcher.ResponseData['headers']): { readonly retryAfterMs?: number } {
  const value = single(headers['retry-after']) ?? '';
  const delayMs = /^\d+$/.test(value) ? Number(value) * 1000 : Date.parse(value) - Date.now();
  return delayMs > 0 ? { retryAfterMs: Math.min(delayMs, MAX_RETRY_AFTER_MS) } : {};
}

function isStorable({ headers }: Dispatcher.ResponseData): boolean {
  return !/\bno-store\b/i.test(String(headers['cache-control']));
}

function validatorsOf(url: URL, headers: Dispatcher.ResponseData['headers']): Validators {
  return { page: url.href, etag: single(headers.etag), lastModified: single(headers['last-modified']) };
}

function single(value: string | string[] | undefined): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

function failed(why: string): Fetched & { readonly kind: 'failed' } {
  return { kind: 'failed', why };
}

function causeOf(error: unknown): string {
  if (error instanceof FetchError) return error.message;
  const { code } = error as { readonly code?: unknown };
  if (code === 'ERR_ENCODING_INVALID_ENCODED_DATA') return 'it is not UTF-8 text';
  return typeof code === 'string' ? `the connection failed (${code})` : 'the connection failed';
}

/** A request could not be sent. The message is for the log, and never contains credentials. */
export class FetchError extends Error {
  override readonly name = 'FetchError';
  readonly code = 'HTTP_NOT_SENT';
}
