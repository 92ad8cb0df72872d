import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, get, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

const agent = new Agent({ keepAlive: true });

/** The Pod port of the only Gateway in this output. */
export function gatewayPort(output: string): number {
  const port = /^\s*bind \S*:(\d+) .*\bname (?!https?\b)/m.exec(readFileSync(join(output, 'haproxy.cfg'), 'utf8'))?.[1];
  if (port === undefined) throw new Error('the output has no bind line for a Gateway');
  return Number(port);
}

/** The number of the application whose Pod answered, or undefined if the request failed. */
export async function answeringApplication(
  port: number,
  { host, path }: { readonly host: string; readonly path: string },
  headers: Readonly<Record<string, string>> = {},
): Promise<number | undefined> {
  try {
    const request = get({
      host: '127.0.0.1',
      port,
      path,
      agent,
      headers: { host, ...headers },
      signal: AbortSignal.timeout(30_000),
    });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    // A Pod answers with its address, whose middle bytes are that number.
    const [, high, low] = (await text(response)).split('.');
    return response.statusCode === 200 ? Number(high) * 256 + Number(low) : undefined;
  } catch {
    return undefined;
  }
}
