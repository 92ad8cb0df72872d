import { StringDecoder } from 'node:string_decoder';
import type { Readable } from 'node:stream';

/** The API server limits a request to 3 MiB, so no valid event comes near this. */
const MAX_LINE = 32 * 1024 * 1024;

/** Yields the complete lines of each chunk. Throws if the stream ends in the middle of a line. */
export async function* linesOf(stream: Readable): AsyncGenerator<readonly string[], void> {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  for await (const chunk of stream) {
    const parts = (rest + decoder.write(chunk as Buffer)).split('\n');
    rest = parts.pop() ?? '';
    if (rest.length > MAX_LINE) throw new Error(`the watch sent a line of more than ${MAX_LINE} characters`);
    if (parts.length > 0) yield parts;
  }
  if (rest.trim() !== '') throw new Error('the watch ended inside an event');
}
