import { getEventListeners } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { ApiClient } from '../../../src/cluster/client/api-client.js';
import { KubeCluster } from '../../../src/cluster/watch/kube-cluster.js';
import type { WatchedResource } from '../../../src/config/render-config.js';
import { FakeApiServer, object, refusal } from '../fake-api-server.js';
import { until } from '../../support/until.js';
import { scaleBackoff } from '../../support/backoff.js';

const SECRETS: WatchedResource = {
  alias: 'secrets',
  apiVersion: 'v1',
  kind: 'Secret',
  resource: 'secrets',
  store: 'onDemand',
  indexBy: [],
  review: true,
  optional: false,
  ignoreFields: [],
};
const REF = { alias: 'secrets', namespace: 'shop', name: 'tls' };

let fake: FakeApiServer;
let client: ApiClient;
let cluster: KubeCluster;
beforeEach(async () => {
  fake = await FakeApiServer.start();
  client = new ApiClient({ kubeconfig: fake.kubeconfig });
  cluster = new KubeCluster(client, [SECRETS]);
});
afterEach(async () => {
  jest.restoreAllMocks();
  await cluster.close();
  await client.close();
  await fake.stop();
});

/** Listeners, and the signals that AbortSignal.any has made of it: Node keeps these in a set until they are collected. */
function holdersOf(signal: AbortSignal): number {
  const own = Object.getOwnPropertySymbols(signal).find(({ description }) => description === 'kDependantSignals');
  const dependants = own === undefined ? undefined : (signal as unknown as Record<symbol, Set<unknown> | null>)[own];
  return getEventListeners(signal, 'abort').length + (dependants?.size ?? 0);
}

it('leaves nothing with a long-lived signal when it has read an object', async () => {
  fake.lists.push((response) => response.end(JSON.stringify(object('tls', 1))));
  const { signal } = new AbortController();
  expect(await cluster.read([REF], signal)).toEqual([{ ...REF, text: JSON.stringify(object('tls', 1)) }]);
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  await until(() => {
    collect();
    return holdersOf(signal) === 0;
  });
});

it('reads an object until there is an answer, and says meanwhile why there is none', async () => {
  // No wait between the tries.
  scaleBackoff(0);
  let problems: readonly string[] = [];
  fake.lists.push(refusal(500), (response, query, request) => {
    problems = cluster.problems;
    refusal(404)(response, query, request);
  });
  expect(await cluster.read([REF], new AbortController().signal)).toEqual([{ ...REF, text: undefined }]);
  expect(problems).toEqual([expect.stringContaining('secrets not read: GET /api/v1/namespaces/shop/secrets/tls: 500')]);
  expect(cluster.problems).toEqual([]);
});

it('gives up a call at once that still connects', async () => {
  const closing = new AbortController();
  const sockets: Socket[] = [];
  // Takes the connection, and says nothing to the TLS client in it.
  const silent = createServer((socket) => {
    sockets.push(socket.on('error', () => undefined));
    closing.abort();
  });
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
  const { port } = silent.address() as AddressInfo;
  const text = readFileSync(fake.kubeconfig, 'utf8').replace(/http:[^"]+/, `https://127.0.0.1:${port}`);
  writeFileSync(fake.kubeconfig, text);
  const hung = new ApiClient({ kubeconfig: fake.kubeconfig });
  await expect(hung.json({ path: '/version', signal: closing.signal })).rejects.toThrow('aborted');
  expect(sockets.map(({ readyState }) => readyState)).toEqual(['open']);
  await hung.close();
  for (const socket of sockets) socket.destroy();
  await new Promise((resolve) => silent.close(resolve));
});

it('reads no more when it is closed', async () => {
  fake.lists.push(() => void cluster.close());
  expect(await cluster.read([REF], new AbortController().signal)).toBeUndefined();
});
