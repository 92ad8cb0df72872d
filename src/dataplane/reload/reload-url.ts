import { request } from 'node:http';
import { orTimeout } from '../../util/limited-signal.js';
import { systemErrorCode } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';
import { ANY_PROGRAM, ReloadError, ReloadTimeoutError } from './reload-error.js';

const LOOPBACK = /^(127(\.\d+){3}|\[::1\]|localhost)$/;
const SEE_LOG = "see the program's log";

/** Throws UsageError. The message does not repeat the URL, which may hold a token. */
export function parseReloadUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === 'http:' && LOOPBACK.test(url.hostname)) return url;
  throw new UsageError(
    '--reload-url must be an http URL on loopback, such as http://127.0.0.1:9090/-/reload; use --reload-command for anything else',
  );
}

/**
 * Sends an empty POST, and rejects with a ReloadError unless the status is 2xx. It follows no redirect. The error leaves
 * out the response's body, which may quote the files.
 */
export async function reloadByUrl(url: URL, timeoutMs: number, signal: AbortSignal): Promise<void> {
  const subject = `the reload request to ${url.host}`;
  const limit = orTimeout(signal, timeoutMs);
  let status: number;
  try {
    status = await post(url, limit);
  } catch (error) {
    if (signal.aborted) throw new ReloadError(`${subject} was canceled`, SEE_LOG, 'unknown', ANY_PROGRAM);
    if (limit.aborted)
      throw new ReloadTimeoutError(`${subject} got no answer within ${timeoutMs} ms`, SEE_LOG, ANY_PROGRAM);
    const fix = 'start the program, or correct --reload-url';
    throw new ReloadError(`${subject} failed (${systemErrorCode(error)})`, fix, 'unknown', ANY_PROGRAM);
  }
  if (status >= 200 && status < 300) return;
  const fix = status >= 500 ? SEE_LOG : 'correct --reload-url, or let the program accept reloads there';
  throw new ReloadError(`${subject} got the status ${status}`, fix, 'previous', ANY_PROGRAM);
}

function post(url: URL, signal: AbortSignal): Promise<number> {
  return new Promise((resolve, reject) => {
    const sent = request(url, { method: 'POST', agent: false, signal }, (response) => {
      resolve(response.statusCode ?? 0);
      response.destroy();
    });
    sent.on('error', reject).end();
  });
}
