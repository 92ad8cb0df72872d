import { createServer } from 'node:http';
import { disablePodServers } from '../../src/dataplane/follow/without-pod-addresses.js';
import { freePorts } from '../support/free-ports.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, serviceWithPods } from '../support/objects.js';
import { eventually } from '../support/until.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';

const pod = (name, health = 200) =>
  listen(createServer(({ url }, reply) => reply.writeHead(url === '/healthz' ? health : 200).end(name)));
const MAIN = [await pod('main-1'), await pod('main-2')];
const NEXT = [await pod('next-1'), await pod('next-2')];
const sick = await pod('sick', 500);
const shell = await pod('shell');
const [dead] = await freePorts(1);
const site = await LiveSite.create();

const toPath = (name, path, service, annotations) =>
  ingress('shop', name, { rules: [rule('web.test', ['Prefix', path, service])] }, annotations);

function version({ main = {}, canary = {}, pods = MAIN, next = NEXT, path = '/', others = [], settings = {} }) {
  const objects = [
    ...[ingressClass, ...serviceWithPods('shop', 'main', pods), ...serviceWithPods('shop', 'next', next)],
    toPath('main', path, 'main', main),
    toPath('canary', path, 'next', { canary: 'true', 'canary-weight': '50', ...canary }),
    ...others,
  ];
  return site.render(objects, settings);
}

async function ask(request = {}) {
  const { status, text, headers } = await send({ host: 'web.test', ...request }, site.ports.http);
  return { answer: status === 200 ? text : status, cookie: headers['set-cookie']?.[0].split(';')[0] };
}

/** The different answers to 40 requests. */
async function answers(request) {
  const found = new Set();
  for (let i = 0; i < 40; i++) found.add((await ask(request)).answer);
  return [...found].sort();
}

/** The cookie of a visitor whom this Pod answered first. */
async function sessionOn(name, request) {
  for (let i = 0; i < 200; i++) {
    const { answer, cookie } = await ask(request);
    if (answer === name) return cookie;
  }
  throw new Error(`no request reached ${name}`);
}

const ALL = { 'canary-weight': '100' };
const AFFINITY = { affinity: 'cookie' };

beforeAll(async () => site.start(await version({})));

describe('a session', () => {
  test.each([true, false])('keeps its Pod on either Service (profiles: %s)', async (backendProfiles) => {
    const sticky = (canary) => version({ main: AFFINITY, canary, settings: { backendProfiles } });
    await site.deploy(await sticky({}));
    const sessions = { 'main-2': await sessionOn('main-2'), 'next-1': await sessionOn('next-1') };
    for (const weight of ['50', '0', '100']) {
      expect(await site.publish(await sticky({ 'canary-weight': weight }))).toBe(false);
      for (const [name, cookie] of Object.entries(sessions))
        expect(await answers({ headers: { cookie: `a=b; ${cookie}; c=d` } })).toEqual([name]);
    }
  });

  test('gets its cookie once', async () => {
    await site.deploy(await version({ main: AFFINITY }));
    expect(await ask({ headers: { cookie: await sessionOn('next-2') } })).toEqual({ answer: 'next-2' });
  });

  test('from release 0.3 stays on the main Service', async () => {
    await site.deploy(await version({ main: AFFINITY }));
    const [cookie] = (await sessionOn('main-1')).split('|');
    expect(await answers({ headers: { cookie } })).toEqual(['main-1']);
  });

  test('moves when its Service has no Pods', async () => {
    await site.deploy(await version({ main: AFFINITY }));
    const onMain = await sessionOn('main-1');
    const onNext = await sessionOn('next-1');
    await site.deploy(await version({ main: AFFINITY, canary: ALL, pods: [] }));
    expect(await answers({ headers: { cookie: onMain } })).toEqual([expect.stringMatching(/^next-/)]);
    await site.deploy(await version({ main: AFFINITY, canary: ALL, next: [] }));
    expect(await answers({ headers: { cookie: onNext } })).toEqual([expect.stringMatching(/^main-/)]);
  });

  test('of another path does not keep a visitor from the canary', async () => {
    const others = [...serviceWithPods('shop', 'shell', [shell]), toPath('shell', '/', 'shell', AFFINITY)];
    await site.deploy(await version({ main: AFFINITY, canary: ALL, path: '/api', others }));
    const cookie = await sessionOn('shell');
    expect(await answers({ path: '/api', headers: { cookie } })).toEqual([expect.stringMatching(/^next-/)]);
  });
});

describe("a canary's Pods", () => {
  test('are chosen by the hash', async () => {
    await site.deploy(await version({ main: { 'upstream-hash-by': '$request_uri' }, canary: ALL }));
    expect(await answers({ path: '/cart' })).toEqual([expect.stringMatching(/^next-/)]);
  });

  test('take over from one that is down, without a main Pod', async () => {
    await site.deploy(await version({ canary: ALL, pods: [], next: [dead, ...NEXT] }));
    expect(await answers()).toEqual(['next-1', 'next-2']);
  });

  test('are probed', async () => {
    const main = { 'health-check-path': '/healthz', 'health-check-interval': '1s' };
    await site.deploy(await version({ main, canary: ALL, next: [sick, NEXT[0]] }));
    await eventually(async () => expect(await answers()).toEqual(['next-1']));
  });

  test('have the limits of the main Ingress', async () => {
    await site.deploy(await version({ main: { 'endpoint-max-connections': '7' } }));
    const [names, ...rows] = (await site.ask('@1 show stat -1 4 -1')).split('\n').map((line) => line.split(','));
    const row = rows.find(([, server]) => server === `127.0.0.1:${NEXT[0]}`);
    expect(row[names.indexOf('slim')]).toBe('7');
  });

  test('are disabled while unconfirmed, with a last resort that repeats a main Pod', async () => {
    const servers = disablePodServers((await version({}))['haproxy.cfg']).match(/^ *server \S*127\.0\.0\.1.*/gm);
    expect(servers).toEqual(Array(6).fill(expect.stringMatching(/ disabled$/)));
  });
});

test('an unconfirmed canary uses its own cluster IP, without a reload', async () => {
  const [service, ...slices] = serviceWithPods('shop', 'other', NEXT);
  const ports = [{ name: 'http', port: await pod('cluster IP of the canary') }];
  const others = [{ ...service, spec: { clusterIP: '127.0.0.1', ports } }, ...slices];
  const paths = rule('other.test', ['Prefix', '/', 'other']);
  paths.http.paths[0].backend.service.port = { name: 'http' };
  others.push(ingress('shop', 'other-canary', { rules: [paths] }, { canary: 'true', ...ALL }));
  others.push(ingress('shop', 'other', { rules: [rule('other.test', ['Prefix', '/', 'main'])] }));
  const confirmed = await version({ others });
  await site.deploy(confirmed);

  expect(await site.publish({ ...confirmed, 'haproxy.cfg': disablePodServers(confirmed['haproxy.cfg']) })).toBe(false);
  expect(await answers({ host: 'other.test' })).toEqual(['cluster IP of the canary']);
  expect(await site.publish(confirmed)).toBe(false);
  expect(await answers({ host: 'other.test' })).toEqual(['next-1', 'next-2']);
});

test.each([true, false])('both Services share a rate limit (profiles: %s)', async (backendProfiles) => {
  const limited = { main: { 'rate-limit-rpm': '2' }, canary: { 'canary-by-header': 'X-Canary' } };
  await site.deploy(await version({ ...limited, settings: { backendProfiles } }));
  const found = [];
  for (const choice of ['always', 'never', 'always', 'never'])
    found.push((await ask({ headers: { 'x-canary': choice } })).answer);
  expect(found).toEqual([expect.stringMatching(/^next-/), expect.stringMatching(/^main-/), 429, 429]);
});

describe('the choice of a canary', () => {
  test('the weight and the endpoints change while a reload is pending', async () => {
    await site.deploy(await version({ canary: { 'canary-weight': '0' } }));
    const others = [toPath('other', '/other', 'main', { 'timeout-server': '9s' })];
    expect(await site.publish(await version({ canary: ALL, next: [NEXT[1]], others }))).toBe(true);
    expect(await answers()).toEqual(['next-2']);
  });

  test('two rollouts that copy all paths each get their own', async () => {
    const copy = (name, day, web, api, annotations) => {
      const rules = [rule('two.test', ['Prefix', '/', web], ['Prefix', '/api', api])];
      return ingress('shop', name, { rules }, annotations, { creationTimestamp: `2026-01-0${day}T00:00:00Z` });
    };
    const byHeader = (name) => ({ canary: 'true', 'canary-by-header': name });
    const others = [
      ...serviceWithPods('shop', 'api', [shell]),
      ...serviceWithPods('shop', 'api-next', [sick]),
      copy('two', 1, 'main', 'api', {}),
      copy('two-web', 2, 'next', 'api', byHeader('X-Web')),
      copy('two-api', 3, 'main', 'api-next', byHeader('X-Api')),
      copy('late', 4, 'main', 'next', byHeader('X-Late')),
    ];
    await site.deploy(await version({ pods: [MAIN[0]], next: [NEXT[0]], others }));
    const onBothPaths = async (header) => {
      const request = { host: 'two.test', headers: { [header]: 'always' } };
      return [(await ask(request)).answer, (await ask({ ...request, path: '/api' })).answer];
    };
    expect(await onBothPaths('x-web')).toEqual(['next-1', 'shell']);
    expect(await onBothPaths('x-api')).toEqual(['main-1', 'sick']);
    expect(await onBothPaths('x-late')).toEqual(['main-1', 'shell']);
  });

  test('the header decides before the cookie, also among long headers', async () => {
    const selection = { 'canary-by-header': 'User-Agent', 'canary-by-header-pattern': '(?i)(iphone|android) \\d+$' };
    await site.deploy(await version({ canary: { ...ALL, ...selection, 'canary-by-cookie': 'beta' } }));
    const side = async (agent, cookie) =>
      (await ask({ headers: { 'x-other': 'cookie: beta=never;', 'user-agent': agent, cookie } })).answer.slice(0, 4);
    const padding = 'a b; '.repeat(600);
    expect([
      await side(`${padding}Android 14`, `${padding}beta=never`),
      await side('Android 14 or so', `${padding}beta=never`),
      await side('curl', 'notbeta=never; beta=nevermore'),
    ]).toEqual(['next', 'main', 'next']);
  });
});

test('a client cannot choose the canary with a header of the authentication service', async () => {
  const main = { 'auth-url': 'http://auth.shop.svc.cluster.local/', 'auth-response-headers': 'X-Group' };
  const backends = async (header) =>
    (await version({ main, canary: { 'canary-by-header': header } }))['haproxy.cfg'].match(/^backend \S+_canary-/gm);
  expect([await backends('x-group'), await backends('x-other')]).toEqual([null, ['backend shop_main_main_80_canary-']]);
});
