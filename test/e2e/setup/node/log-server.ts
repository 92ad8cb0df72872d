// The kubelet's endpoint for container logs, which the API server calls for `kubectl logs`.
import { once } from 'node:events';
import { createReadStream, existsSync, readdirSync, statSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { generate } from 'selfsigned';
import { NODE_IP } from './network.js';

export const KUBELET_PORT = 10250;
const SAMPLE_MS = 500;

/** Containers write to their files directly, so `sinceTime` uses the sizes that the files had at that time. */
export async function startLogServer(directory: string): Promise<void> {
  const sizes = new Map<string, { time: number; size: number }[]>();
  setInterval(() => {
    for (const name of readdirSync(directory)) {
      const samples = sizes.get(name) ?? [];
      const { size } = statSync(join(directory, name));
      if (size !== samples.at(-1)?.size) sizes.set(name, [...samples, { time: Date.now(), size }]);
    }
  }, SAMPLE_MS);

  const { cert, private: key } = await generate([{ name: 'commonName', value: 'kubelet' }], { keyType: 'ec' });
  const server = createServer({ cert, key }, (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://kubelet');
    const [, endpoint, ...container] = pathname.split('/');
    const name = `${container.join('_')}.log`;
    if (endpoint !== 'containerLogs' || !existsSync(join(directory, name))) return void response.writeHead(404).end();
    const since = Date.parse(searchParams.get('sinceTime') ?? '');
    const start = sizes.get(name)?.findLast(({ time }) => time < since)?.size ?? 0;
    createReadStream(join(directory, name), { start }).pipe(response);
  });
  await once(server.listen(KUBELET_PORT, NODE_IP), 'listening');
}
