// Each step against overload, on each way into the proxy. The test writes the cgroup's files, so it decides how full the proxy is.
import { spawnSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { afterEach, beforeAll, expect, it } from '@jest/globals';
import { gateway, gatewayClass, httpRoute, prefixRule } from '../controller/gateway-objects.js';
import {
  passthroughListener,
  tcpListener,
  tcpRoute,
  terminatingListener,
  tlsRoute,
} from '../controller/streams/objects.js';
import { issue } from '../controller/tls-objects.js';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { ingress, rule, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { until } from '../support/until.js';
import { readSlowly, writeEndlessly } from './application.js';
import { openSite, type Site } from './site.js';

const MEMORY = 128 << 20;
const WAIT_MS = 30_000;
const STALLED = 80;
/** So many are less than 2% of the memory, which a namespace may always keep. */
const FEW = 6;
/** More than a sixteenth of `maxconn`. */
const MANY_CLIENTS = 140;
const isOld = spawnSync('haproxy', ['-cc', 'version_atleast(3.0)']).status !== 0;

type PortName = 'http' | 'https' | 'service' | 'neighbor' | 'gatewayHttp' | 'gatewayHttps' | 'mixed' | 'tcp' | 'tls';

interface Way {
  readonly port: PortName;
  readonly host: string;
  readonly hasTls?: boolean;
  /** HAProxy forwards it as a whole. */
  readonly isConnection?: boolean;
}

const INGRESS: Way = { port: 'http', host: 'files.shop.test' };
const TCP_ROUTE: Way = { port: 'tcp', host: 'any', isConnection: true };
const WAYS: Record<string, Way> = {
  'an Ingress over HTTP': INGRESS,
  'an Ingress over HTTPS': { port: 'https', host: 'web.shop.test', hasTls: true },
  'a passthrough host': { port: 'https', host: 'passed.shop.test', hasTls: true, isConnection: true },
  'a TCP service': { port: 'service', host: 'any', isConnection: true },
  'an HTTP listener': { port: 'gatewayHttp', host: 'route.shop.test' },
  'an HTTPS listener': { port: 'gatewayHttps', host: 'route.shop.test', hasTls: true },
  'an HTTPS listener beside TLS listeners': { port: 'mixed', host: 'route.shop.test', hasTls: true },
  'a TCPRoute': TCP_ROUTE,
  'a TLSRoute that is passed through': { port: 'mixed', host: 'through.shop.test', hasTls: true, isConnection: true },
  'a TLSRoute that is terminated': { port: 'tls', host: 'ended.shop.test', hasTls: true, isConnection: true },
  'the same beside other listeners': { port: 'mixed', host: 'ended.shop.test', hasTls: true, isConnection: true },
};
const NEIGHBORS: Way[] = [
  { port: 'http', host: 'web.blog.test' },
  { port: 'neighbor', host: 'any', isConnection: true },
];

/** The transfers that the Pods still send, by their path. */
const sending = { '/files/stalled': 0, '/files/moving': 0 };
const sockets: Socket[] = [];
let site: Site;
let ports: Record<PortName, number>;
let cgroupRoot: string;

function answer({ url = '' }: IncomingMessage, response: ServerResponse): void {
  // Without a length, a response counts as a download.
  if (!(url in sending)) return void response.write('a page', () => response.end());
  sending[url]++;
  writeEndlessly(response.on('close', () => sending[url]--));
}

function write(name: string, text: string | number): void {
  writeFileSync(join(cgroupRoot, 'next'), `${text}\n`);
  renameSync(join(cgroupRoot, 'next'), join(cgroupRoot, `memory.${name}`));
}

const fill = (share: number): void => write('current', Math.round(share * MEMORY));
const isAt = async (step: string): Promise<boolean> => (await site.metric(`proxy_overload{step="${step}"}`)) === 1;

beforeAll(async () => {
  cgroupRoot = makeScratch().path;
  write('max', MEMORY);
  write('stat', 'active_file 0');
  fill(0.1);
  const [own, neighbor, gatewayHttp, gatewayHttps, mixed, tcp, tls] = await freePorts(7);
  const plainPod = await listen(createServer(answer));
  const tlsPod = await listen(createTlsServer(await issue('pod', ['*.shop.test']), answer));
  const files = ['files.shop.test', 'web.shop.test'].map((host) => rule(host, ['Prefix', '/files', 'files']));
  const passed = { rules: [rule('passed.shop.test', ['Prefix', '/', 'secure'])] };
  const objects = [
    ...[...service('shop', 'files', plainPod), ...service('shop', 'secure', tlsPod), gatewayClass],
    ingress('shop', 'files', { rules: files }),
    ingress('shop', 'passed', passed, { 'ssl-passthrough': 'true' }),
    gateway('shop', 'edge', [
      { name: 'http', protocol: 'HTTP', port: gatewayHttp },
      terminatingListener('https', gatewayHttps, 'route.shop.test', 'HTTPS'),
      terminatingListener('mixed-https', mixed, 'route.shop.test', 'HTTPS'),
      terminatingListener('mixed-tls', mixed, 'ended.shop.test'),
      passthroughListener('through', mixed, 'through.shop.test'),
      terminatingListener('tls', tls, 'ended.shop.test'),
      tcpListener('tcp', tcp),
    ]),
    httpRoute('shop', 'files', { hostnames: ['route.shop.test'], rules: [prefixRule('/', 'files')] }),
    tcpRoute('files', { on: ['tcp'], to: ['files'] }),
    tlsRoute('ended', ['ended.shop.test'], { on: ['tls', 'mixed-tls'], to: ['files'] }),
    tlsRoute('through', ['through.shop.test'], { on: ['through'], to: ['secure'] }),
  ];
  const settings = {
    tcpServices: { [own]: 'shop/files:80', [neighbor]: 'blog/web:80' },
    gateway: { bindAddresses: ['127.0.0.1'], useListenerPorts: true },
  };
  site = await openSite(['shop', 'blog'], MEMORY, { objects, settings, cgroupRoot });
  ports = { http: site.http, https: site.https, service: own, neighbor, gatewayHttp, gatewayHttps, mixed, tcp, tls };
}, 90_000);

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  write('max', MEMORY);
  fill(0.1);
  await until(() => Object.values(sending).every((count) => count === 0), WAIT_MS, 'the end of the transfers');
  await until(async () => !(await isAt('refuse')), WAIT_MS, 'the end of the refusal');
});

function open({ port, host, hasTls }: Way, path: string): Socket {
  const options = { host: '127.0.0.1', port: ports[port], servername: host, rejectUnauthorized: false };
  const socket = (hasTls ? connectTls(options) : connect(options)).on('error', String);
  sockets.push(socket);
  socket.write(`GET ${path} HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
  return socket;
}

/** The start of the response on a new connection, or "closed". */
function ask(way: Way): Promise<string> {
  const socket = open(way, '/files/page');
  return new Promise((resolve) => {
    socket.once('data', (data) => resolve(String(data))).on('close', () => resolve('closed'));
  });
}

const statusOf = async (way: Way): Promise<string> => (await ask(way)).replace(/^HTTP\S+ (\d+).*/s, '$1');

async function stall(way: Way): Promise<Socket[]> {
  const stalled = Array.from({ length: STALLED }, () => open(way, '/files/stalled'));
  await until(() => sending['/files/stalled'] === STALLED, WAIT_MS, 'the transfers');
  return stalled;
}

it.each(Object.entries(WAYS))('refuses and then ends only the stalled traffic of %s', async (_, way) => {
  const refusal = way.isConnection ? 'closed' : '503';
  const unaffected = [...NEIGHBORS, way.isConnection ? INGRESS : TCP_ROUTE];
  const trims = () => site.metric('proxy_overload_steps_total{step="trim"}');
  const ended = () => site.metric('proxy_refusals_total{limit="blocked-transfers"}');
  const moving = open(way, '/files/moving');
  // HAProxy sees progress only when the kernel's buffers have emptied.
  for (let readers = 0; readers < 4; readers++) readSlowly(moving);
  const stalled = await stall(way);
  expect(await statusOf(way)).toBe('200');

  fill(0.78);
  await until(() => isAt('refuse'), WAIT_MS, 'the refusal');
  expect(await statusOf(way)).toBe(refusal);
  expect(await Promise.all(unaffected.map(statusOf))).toEqual(['200', '200', '200']);
  expect(sending['/files/stalled']).toBe(STALLED);
  const trimsBefore = await trims();
  const endedBefore = await ended();

  fill(0.85);
  await until(async () => (await ended()) - endedBefore >= STALLED - FEW, WAIT_MS, 'the next step');
  await until(async () => !(await isAt('end')), WAIT_MS, 'the end of that step');
  expect((await ended()) - endedBefore).toBeLessThanOrEqual(STALLED);
  // HAProxy closes a connection that it has ended only when the client has taken what was left. 2.6 does so for HTTP too.
  if (way.isConnection || isOld) for (const socket of stalled) socket.resume();
  await until(() => sending['/files/stalled'] <= FEW, WAIT_MS, 'the end of the stalled transfers');
  expect(await Promise.all(unaffected.map(statusOf))).toEqual(['200', '200', '200']);
  expect(sending['/files/moving']).toBe(1);

  for (const socket of sockets) socket.destroy();
  await until(async () => (await trims()) > trimsBefore, WAIT_MS, 'a trim');
  await until(async () => (await statusOf(way)) === '200', WAIT_MS, 'a page');
});

it('closes new HTTP connections after their response, and no connection that is forwarded as a whole', async () => {
  await ask(INGRESS);
  await until(async () => (await site.metric('proxy_memory_bytes')) < MEMORY / 2, WAIT_MS, 'a measurement');
  for (let count = 0; count < MANY_CLIENTS; count++) await ask(INGRESS);
  fill(0.56);
  await until(() => isAt('close-idle'), WAIT_MS, 'the step');

  for (const [name, way] of Object.entries(WAYS)) {
    const isClosed = /^connection: close/im.test(await ask(way));
    // Before HAProxy 3.0, each frontend counts only its own connections.
    const isCounted = !isOld || way.port === 'http' || way.port === 'https';
    expect({ name, isClosed }).toEqual({ name, isClosed: isCounted && !way.isConnection });
  }
});

it('serves a refused namespace again when the limit is raised in place', async () => {
  await stall(INGRESS);
  fill(0.78);
  await until(async () => (await statusOf(INGRESS)) === '503', WAIT_MS, 'the refusal');

  write('max', 4 * MEMORY);

  await until(async () => (await statusOf(INGRESS)) === '200', WAIT_MS, 'a download');
  expect(sending['/files/stalled']).toBe(STALLED);
});
