// A long list of networks is one file, whoever uses it.
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { expect, it } from '@jest/globals';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { backendRef, gateway, gatewayClass, HTTP_LISTENER, httpRoute, prefixRule } from './gateway-objects.js';
import { LiveSite } from './live-site.js';
import { send, TRUSTED_PROXY } from './site.js';

const many = (length, make) => Array.from({ length }, (_, at) => make(at));
const listWith = (...more) => [...many(2000, (at) => `10.${at >> 7}.${2 * (at % 128)}.0/24`), ...more].join(', ');
const annotated = (values) => ({
  annotations: Object.fromEntries(Object.entries(values).map(([name, value]) => [`rendergate.dev/${name}`, value])),
});
const domain = (name, annotations) =>
  ingress('shop', name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] }, annotations);
const withHeader = (at) =>
  prefixRule(`/${at}`, 'web', {
    filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name: 'x-rule', value: `r${at}` }] } }],
  });

const site = await LiveSite.create();
const [tcp, ownTcp] = await freePorts(2);
const listeners = [
  { ...HTTP_LISTENER, port: site.ports.gateway },
  ...[tcp, ownTcp].map((port) => ({ name: `tcp-${port}`, port, protocol: 'TCP' })),
];
const tcpRoute = (port, metadata) => ({
  ...httpRoute(
    'shop',
    `tcp-${port}`,
    { parentRefs: [{ name: 'edge', port }], rules: [{ backendRefs: [backendRef('web')] }] },
    metadata,
  ),
  kind: 'TCPRoute',
});
const output = await site.render(
  [
    ...[
      ingressClass,
      gatewayClass,
      ...service('shop', 'web', await listen(createServer((_, response) => response.end()))),
    ],
    gateway('shop', 'edge', listeners, {}, annotated({ 'allow-source-range': listWith('127.0.0.3', '127.0.0.4') })),
    httpRoute('shop', 'large', { hostnames: ['large.test'], rules: many(16, withHeader) }),
    httpRoute(
      'shop',
      'own',
      { hostnames: ['own.test'], rules: [withHeader(0)] },
      annotated({ 'deny-source-range': listWith('127.0.0.4') }),
    ),
    tcpRoute(tcp),
    tcpRoute(ownTcp, annotated({ 'deny-source-range': listWith('127.0.0.4') })),
    ...many(5, (at) => domain(`d${at}`, { 'request-headers': `X-Customer: c${at}` })),
    domain('wide', { 'allow-source-range': listWith('::/0', '0.0.0.0/8', '127.0.0.3') }),
    domain('limited', { 'rate-limit-rpm': '1', 'limit-exempt-source-range': listWith('127.0.0.3') }),
  ],
  {
    defaultAnnotations: { 'rendergate.dev/deny-source-range': listWith('127.0.0.5') },
    trustedProxies: [`${TRUSTED_PROXY}/32`],
  },
);
await site.start(output);

it('writes each list once, and none into haproxy.cfg', () => {
  const files = Object.keys(output).filter((name) => output[name].includes('10.7.2.0/24'));
  expect(files.map((name) => name.split('/')[0]).sort()).toEqual([...many(3, () => 'networks'), 'route-networks']);
});

it.each([
  ['d3', '127.0.0.3', 200],
  ['d3', '127.0.0.5', 403],
  ['large', '127.0.0.4', 200],
  ['large', '127.0.0.5', 403],
  ['own', '127.0.0.3', 200],
  ['own', '127.0.0.4', 403],
  ['wide', '127.0.0.3', 200],
  ['wide', '127.0.0.4', 403],
])('answers %s from %s with %i', async (name, from, status) => {
  const port = ['large', 'own'].includes(name) ? site.ports.gateway : site.ports.http;
  expect((await send({ host: `${name}.test`, path: name === 'large' ? '/15' : '/0', from }, port)).status).toBe(status);
});

it.each([
  ['10.7.2.9', 403, 403],
  ['192.0.2.1', 200, 403],
  ['2001:db8::1', 200, 200],
  ['unreadable', 200, 403],
])('judges the forwarded client %s as a short list does', async (client, ofDefault, ofWide) => {
  const statusOf = async (host) =>
    (await send({ host, from: TRUSTED_PROXY, headers: { 'x-forwarded-for': client } }, site.ports.http)).status;
  expect([await statusOf('d0.test'), await statusOf('wide.test')]).toEqual([ofDefault, ofWide]);
});

it('exempts a listed client from a rate limit, and no other', async () => {
  const statusesOf = async (from) =>
    new Set(
      await Promise.all(many(20, async () => (await send({ host: 'limited.test', from }, site.ports.http)).status)),
    );
  expect(await statusesOf('127.0.0.3')).toEqual(new Set([200]));
  expect(await statusesOf('127.0.0.4')).toContain(429);
});

it('applies the lists to connections', async () => {
  const isServed = (port, localAddress) =>
    new Promise((resolve) => {
      const socket = connect({ host: '127.0.0.1', port, localAddress });
      socket
        .on('data', () => resolve(true))
        .on('error', String)
        .on('close', () => resolve(false));
      socket.write('GET / HTTP/1.0\r\n\r\n');
    });
  const clients = ['127.0.0.3', '127.0.0.4', '127.0.0.5'];
  expect(await Promise.all(clients.map((from) => isServed(tcp, from)))).toEqual([true, true, false]);
  expect(await Promise.all(clients.map((from) => isServed(ownTcp, from)))).toEqual([true, false, false]);
});
