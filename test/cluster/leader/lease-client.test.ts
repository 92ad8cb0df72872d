import { createServer } from 'node:https';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ApiClient } from '../../../src/cluster/client/api-client.js';
import { LeaseClient } from '../../../src/cluster/leader/lease-client.js';
import { KubeconfigFixture } from '../client/kubeconfig-fixture.js';

const NEVER = new AbortController().signal;
const fixture = new KubeconfigFixture();
beforeAll(() => fixture.start());
afterAll(() => fixture.stop());

test('a watch does not take the idle connection of the Lease', async () => {
  const clientPorts: unknown[] = [];
  const server = createServer(fixture.pair, (request, response) => {
    clientPorts.push(request.socket.remotePort);
    if (request.url === '/watch') response.flushHeaders();
    else response.end('{"metadata":{}}');
  });
  const config = fixture.config({}, { server: `https://127.0.0.1:${await fixture.listen(server)}` });
  const client = new ApiClient({ kubeconfig: fixture.write('config', config) });
  try {
    await new LeaseClient({ client, namespace: 'own', name: 'rendergate' }, 60_000).read(NEVER);
    // undici returns a connection to its pool in the next turn.
    await nextTurn();
    const watch = await client.stream({ path: '/watch' }, 60_000);
    watch.on('error', () => undefined);
    expect(new Set(clientPorts).size).toBe(2);
  } finally {
    await client.close();
  }
});
