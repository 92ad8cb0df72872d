import { Agent } from 'node:http';

import { planBetween } from '../../src/dataplane/runtime/plan-update.js';
import { type Files, RunningProxy } from '../dataplane/runtime/running-proxy.js';
import { withoutPrivateSockets } from '../support/haproxy.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';
import { backendRef, deleted, gateway, gatewayClass, httpRoute, openCluster, prefixRule } from './gateway-support.js';
import { service } from '../support/objects.js';
import { startOrigin } from './origin.js';

const CHANGES = Number(process.env['RUNTIME_CHANGES'] ?? 100);
const THREADS = Number(process.env['RUNTIME_THREADS'] ?? 2);

const headers = [{ name: 'version', value: '2' }];
/** Each matches the test's request, by another lookup. */
const MATCHES = [
  { path: { value: '/a' } },
  { path: { value: '/a' }, headers },
  { path: { type: 'Exact', value: '/a/b' } },
  { path: { value: '/a/b' } },
  { method: 'GET' },
  { path: { type: 'Exact', value: '/a/b' }, queryParams: [{ name: 'q', value: '1' }] },
  {},
];
const HOSTNAMES = [['a.test'], ['a.test'], [], ['*.test']];

function revision(at: number): object {
  const backendRefs = [backendRef('blue', { weight: at % 3 }), backendRef('green', { weight: (at + 1) % 3 })];
  const rules = [{ matches: [MATCHES[at % MATCHES.length]], backendRefs }];
  return httpRoute('shop', 'web', { hostnames: HOSTNAMES[at % HOSTNAMES.length], rules });
}

function routeWith(name: string, matches: object[], metadata: object = {}): object {
  return httpRoute('shop', name, { hostnames: ['b.test'], rules: [prefixRule('/', 'blue', { matches })] }, metadata);
}

let lastCheck: object;
const checker = new ScriptedChecker(async ({ lane, plan, files }) => {
  const lines = (await files()).map(({ text }) => text.split('\n').length);
  if (lane === 'admission') lastCheck = { scope: plan?.scope, lines };
  return PASSED;
});

const origin = await startOrigin('web');
const services = ['blue', 'green'].flatMap((name) => service('shop', name, origin.port));
const settings = { nbthread: THREADS, global: { maxconn: 200, log: false } };
const cluster = await openCluster([gatewayClass, gateway('shop', 'edge'), ...services, revision(0)], settings, checker);

/** Moves the Gateway to the proxy's `http.sock`, and the other frontends to sockets next to it. */
function onUnixSockets(files: ReadonlyMap<string, string>, proxy: RunningProxy): Files {
  const config = (files.get('haproxy.cfg') ?? '').replace(
    /bind \S+:(\d+)\S*( name(?! https?\b))?/g,
    (_, port: string, name = '') => `bind ${proxy.path(name ? 'http.sock' : `${port}.sock`)}${name}`,
  );
  return { ...Object.fromEntries(files), 'haproxy.cfg': withoutPrivateSockets(config) };
}

test('changes of paths, matches, hostnames and weights need no reload and fail no request', async () => {
  const outputs = [await cluster.files()];
  for (let at = 1; at < MATCHES.length * HOSTNAMES.length; at++) {
    const before = await cluster.files();
    await cluster.store(revision(at));
    const after = await cluster.files();
    const { reload, commands } = planBetween(before, after);
    expect(reload).toBeUndefined();
    const hasPatterns = [before, after].some((files) => /^\^\S/m.test(files.get('httproutes.map') ?? ''));
    const verbs = hasPatterns ? ['prepare map', 'add map', 'commit map'] : ['add map', 'del map'];
    expect(commands.map(({ verb }) => verb)).toEqual(verbs);
    outputs.push(after);
  }

  const proxy = new RunningProxy();
  const filesAt = (at: number): Files => onUnixSockets(outputs[at % outputs.length] ?? new Map(), proxy);
  await proxy.start(filesAt(0));
  const request = { agent: new Agent({ keepAlive: true }), headers: { host: 'a.test', version: '2' } };
  const statuses: unknown[] = [];
  let isChanging = true;
  const clients = Array.from({ length: 8 }, async () => {
    while (isChanging) statuses.push(await proxy.get('/a/b?q=1', request).then(({ status }) => status, String));
  });
  try {
    for (let at = 1; at <= CHANGES; at++)
      expect(await proxy.publish(filesAt(at))).toMatchObject({ reloadReason: undefined });
  } finally {
    isChanging = false;
    await Promise.all(clients);
    request.agent.destroy();
    await proxy.stop();
  }
  expect(statuses.filter((status) => status !== 200)).toEqual([]);
  expect(statuses.length).toBeGreaterThan(CHANGES);
}, 120_000);

test('a review costs the same however many routes share its hostname and path', async () => {
  const tenant = (name: string, creationTimestamp = '2024-01-01T00:00:00Z'): object =>
    routeWith(name, [{ path: { value: `/${name}` } }, { headers: [{ name: 'tenant', value: name }] }], {
      creationTimestamp,
    });
  const costAmong = async (routes: number): Promise<object> => {
    await cluster.store(...Array.from({ length: routes }, (_, at) => tenant(`t${at}`)));
    const { allowed, executed } = await cluster.review(tenant(`new${routes}`, '2025-01-01T00:00:00Z'));
    return { allowed, executed, ...lastCheck };
  };
  // From 17 on, they share a backend.
  const few = await costAmong(20);
  // The route's instances, and the Gateway's status, which counts attached routes.
  expect(few).toMatchObject({ allowed: true, executed: 8, scope: 'change' });
  expect(await costAmong(100)).toEqual(few);
});

test('an identical match gets a warning, and is served when the older route is deleted', async () => {
  const matches = [{ path: { value: '/same' } }, { path: { value: '/same/' }, method: 'GET', headers }];
  const older = routeWith('older', matches, { creationTimestamp: '2024-01-01T00:00:00Z' });
  const newer = routeWith('newer', matches, { creationTimestamp: '2025-01-01T00:00:00Z' });
  const owners = async (): Promise<unknown> => (await cluster.files()).get('httproutes.map')?.match(/older|newer/g);
  await cluster.store(older);
  const { allowed, warnings } = await cluster.review(newer);
  expect(allowed).toBe(true);
  const rest = 'is already served by shop/older (older); change one of the matches';
  expect(warnings.toSorted()).toEqual([
    expect.stringContaining(`spec.rules[0]: GET b.test/same with version ${rest}`),
    expect.stringContaining(`spec.rules[0]: b.test/same ${rest}`),
  ]);
  await cluster.store(newer);
  // The match with conditions is in a pattern and in its marker's list.
  expect(await owners()).toEqual(['older', 'older', 'older']);
  await cluster.store(deleted(older));
  expect(await owners()).toEqual(['newer', 'newer', 'newer']);
});

test('matches that do not fit in the map are denied', async () => {
  const queryParams = ['a', 'b'].map((name) => ({ name, value: 'x'.repeat(1024) }));
  const long = await cluster.review(routeWith('long', [{ queryParams }]));
  expect(long).toMatchObject({ allowed: false, message: expect.stringContaining('b.test/ with a, b is too long') });
  const matches = Array.from({ length: 64 }, (_, at) => ({
    queryParams: [{ name: `q${at}`, value: 'x'.repeat(1024) }],
  }));
  const many = await cluster.review(routeWith('many', matches));
  expect(many).toMatchObject({ allowed: false, message: expect.stringContaining('split the route') });
});
