import type { IncomingMessage, ServerResponse } from 'node:http';

/**
 * The time for a refused client to read the response. Closing a socket with unread data resets it, and the reset can
 * overtake the response. Go's net/http also waits 500 ms.
 */
const LINGER_MS = 500;

const REASONS: ReadonlyMap<number, string> = new Map([
  [400, 'BadRequest'],
  [401, 'Unauthorized'],
  [403, 'Forbidden'],
  [404, 'NotFound'],
  [405, 'MethodNotAllowed'],
  [411, 'LengthRequired'],
  [413, 'RequestEntityTooLarge'],
  [415, 'UnsupportedMediaType'],
  [500, 'InternalError'],
  [503, 'ServiceUnavailable'],
]);

/** A `metav1.Status` document: the API server shows its message when a webhook call fails. */
export function statusDocument(code: number, message: string): string {
  const reason = REASONS.get(code) ?? 'Unknown';
  return JSON.stringify({ kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code });
}

/** Writes a complete response with exactly this content type. Express would add a charset. */
export function sendText(res: ServerResponse, code: number, type: string, text: string): void {
  if (res.headersSent || res.destroyed) return;
  writeHead(res, code, type, text);
  res.end(text);
}

/**
 * Responds without reading the rest of the request body. If some is left, the connection is closed after `LINGER_MS`.
 */
export function refuse(req: IncomingMessage, res: ServerResponse, code: number, message: string): void {
  const text = statusDocument(code, message);
  if (req.complete || !announcesBody(req)) return sendText(res, code, 'application/json', text);
  if (res.headersSent || res.destroyed) return;
  req.pause();
  res.setHeader('Connection', 'close');
  writeHead(res, code, 'application/json', text);
  res.write(text);
  const timer = setTimeout(() => res.end(), LINGER_MS);
  res.once('close', () => clearTimeout(timer));
}

function writeHead(res: ServerResponse, code: number, type: string, text: string): void {
  res.statusCode = code;
  res.setHeader('Content-Type', type);
  res.setHeader('X-Content-Type-Options', 'nosniff');
  res.setHeader('Content-Length', Buffer.byteLength(text));
}

function announcesBody(req: IncomingMessage): boolean {
  return req.headers['transfer-encoding'] !== undefined || Number(req.headers['content-length'] ?? 0) > 0;
}
