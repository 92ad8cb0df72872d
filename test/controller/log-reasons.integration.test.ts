import { connect } from 'node:net';
import { expect, it } from '@jest/globals';
import { freePorts } from '../support/free-ports.js';
import { ingress, ingressClass, rule, secret, service } from '../support/objects.js';
import { until } from '../support/until.js';
import { backendRef, gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { startOrigin } from './origin.js';
import { send } from './site.js';
import { tcpListener, tcpRoute } from './streams/objects.js';

const [site, origin, [deadPort, ...ports]] = await Promise.all([LiveSite.create(), startOrigin('web'), freePorts(10)]);
const TCP_ROUTES = ['served', 'empty', 'absent', 'closed', 'unrouted'];
const TCP_SERVICES = ['web', 'down', 'gone'];
const portOf = Object.fromEntries([...TCP_ROUTES, ...TCP_SERVICES].map((name, at) => [name, ports[at]]));
const named = (name, annotations = {}, target = 'web') =>
  ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', target])] }, annotations);
const route = (name, more) =>
  httpRoute('shop', name, { hostnames: [`${name}.test`], rules: [prefixRule('/', name, more)] });
const OPEN = { 'allow-source-range': '127.0.0.0/8', 'body-size-max': '10' };
const closed = tcpRoute('closed', { on: ['closed'], to: ['web'] });
const objects = [
  ingressClass,
  ...service('shop', 'web', origin.port),
  ...service('shop', 'down'),
  ...service('shop', 'dead', deadPort),
  // Not a crypt(3) hash: HAProxy warns if loading one takes 10 ms, which any does on a busy machine.
  secret('shop/users', { auth: 'ann:$apr1$s$bHQMM1UunWFj8XWEuTGlW.' }),
  named('open', OPEN),
  named('empty', OPEN, 'down'),
  named('missing', OPEN, 'gone'),
  named('dead', OPEN, 'dead'),
  named('allow', { 'allow-source-range': '192.0.2.0/24', 'deny-source-range': '192.0.2.1' }),
  named('deny', { ...OPEN, 'deny-source-range': '127.0.0.1' }),
  named('basic', { ...OPEN, 'auth-secret': 'users' }),
  named('https', { 'ssl-redirect': 'true' }),
  named('moved', { 'permanent-redirect': 'https://example.com/' }),
  gatewayClass,
  gateway('shop', 'edge', [
    { ...HTTP_LISTENER, port: site.ports.gateway },
    ...TCP_ROUTES.map((name) => tcpListener(name, portOf[name])),
  ]),
  route('down'),
  route('gone'),
  route('foreign', { backendRefs: [backendRef('web', { kind: 'Bucket' })] }),
  tcpRoute('served', { on: ['served'], to: ['web'] }),
  tcpRoute('empty', { on: ['empty'], to: ['down'] }),
  tcpRoute('absent', { on: ['absent'], to: ['gone'] }),
  { ...closed, metadata: { ...closed.metadata, annotations: { 'rendergate.dev/allow-source-range': '192.0.2.0/24' } } },
];
const settings = {
  jsonAccessLog: true,
  tcpServices: Object.fromEntries(TCP_SERVICES.map((name) => [portOf[name], `shop/${name}:80`])),
};
const spec = { snippets: { 'extra-frontend': { template: '  http-request return status 404 if { path /own }' } } };
await site.start(await site.render(objects, settings, spec));

async function logged(action) {
  const lines = () => site.master.printed().split('\n').slice(0, -1);
  const { length } = lines();
  await action();
  await until(() => lines().length > length, 30_000, 'a log line');
  return JSON.parse(lines()[length]);
}

it.each([
  ['open', {}, 200, ''],
  ['open', { method: 'POST', body: 'more than ten bytes' }, 413, 'body-limit'],
  ['open', { path: '/a/../b' }, 400, 'bad-request'],
  ['open', { path: '/own' }, 404, 'custom-rule'],
  ['unknown', {}, 404, 'no-route'],
  ['empty', {}, 503, 'no-endpoints'],
  ['missing', {}, 503, 'service-missing'],
  ['allow', {}, 403, 'allow-list'],
  ['deny', {}, 403, 'deny-list'],
  ['basic', {}, 401, 'basic-auth'],
  ['https', {}, 308, 'https-redirect'],
  ['moved', {}, 301, 'redirect'],
])('logs the answer of the Ingress %s to %j', async (name, request, status, reason) => {
  const line = await logged(() => send({ host: `${name}.test`, ...request }, site.ports.http));
  expect(line).toMatchObject({ status, reason });
});

it('logs that an endpoint did not answer', async () => {
  const isOld = /Version: 2\.[0-8]\./.test(await site.ask('@1 show info'));
  const line = await logged(() => send({ host: 'dead.test' }, site.ports.http));
  expect(line).toMatchObject({ status: 503, reason: isOld ? '' : 'endpoint-failed' });
});

it.each([
  ['down', 503, 'no-endpoints'],
  ['gone', 500, 'service-missing'],
  ['foreign', 500, 'invalid-route'],
  ['unknown', 404, 'no-route'],
])('logs the answer of the HTTPRoute %s', async (name, status, reason) => {
  expect(await logged(() => send({ host: `${name}.test` }, site.ports.gateway))).toMatchObject({ status, reason });
});

it.each([
  ['served', ''],
  ['empty', 'no-endpoints'],
  ['absent', 'invalid-route'],
  ['closed', 'allow-list'],
  ['unrouted', 'no-route'],
  ['web', ''],
  ['down', 'no-endpoints'],
  ['gone', 'service-missing'],
])('logs the end of a connection to the port %s', async (name, reason) => {
  const socket = () => connect(portOf[name], '127.0.0.1').on('error', () => undefined);
  const line = await logged(() => new Promise((resolve) => socket().on('close', resolve).resume().end()));
  expect(line.reason).toBe(reason);
});

it('follows a Service that is created without a reload, and loads without warnings', async () => {
  const withoutPort = { ...settings, tcpServices: {} };
  await site.deploy(await site.render(objects, withoutPort, spec));
  const ingresses = objects.filter(({ kind }) => !kind.endsWith('Route'));
  await site.deploy(await site.render(ingresses, withoutPort, spec));
  expect(await site.publish(await site.render([...ingresses, ...service('shop', 'gone')], withoutPort, spec))).toBe(
    false,
  );
  expect(await logged(() => send({ host: 'missing.test' }, site.ports.http))).toMatchObject({ reason: 'no-endpoints' });
  expect(site.master.said()).not.toMatch(/WARNING.*config :(?!.*takes \d+ milliseconds to verify)/);
});
