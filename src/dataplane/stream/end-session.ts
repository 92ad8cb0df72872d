import type { Http2Session } from 'node:http2';
import { setImmediate } from 'node:timers/promises';

/**
 * Destroys a session in a later turn of the event loop. Code that awaits a stream resumes inside nghttp2's callback for
 * that stream's end. To destroy the session there sends the stream's unsent data, and Node.js never returns from that
 * (https://github.com/nodejs/node/issues/52952).
 */
export async function endSession(session: Http2Session | undefined): Promise<void> {
  await setImmediate();
  session?.destroy();
}
