// With default settings, any namespace can open a wildcard for itself. That must not give it the hosts of others.
import { createServer } from 'node:http';
import { describe, expect, it } from '@jest/globals';
import { freePorts } from '../../support/free-ports.js';
import { listen } from '../../support/listen.js';
import { ingressClass, service, tlsSecret } from '../../support/objects.js';
import { openCluster } from '../cluster.js';
import { gatewayClass } from '../gateway-objects.js';
import { http, https, listenerSet, sharedGateway } from '../listener-set-objects.js';
import { LiveSite } from '../live-site.js';
import { send } from '../site.js';
import { issue } from '../tls-objects.js';
import { visit } from '../tls-visit.js';
import { delegating, EDGE, route, site } from './objects.js';

const [plain, secure] = await freePorts(2);
const everyone = (listener) => ({ ...listener, allowedRoutes: { namespaces: { from: 'All' } } });
const secured = (...hosts) => ({ tls: [{ hosts, secretName: 'tls' }] });
const onSet = (namespace) => ({ parentRefs: [{ kind: 'ListenerSet', namespace, name: 'wide' }] });
const onPlain = { parentRefs: [{ ...EDGE, sectionName: 'plain' }] };

async function team(name) {
  const pair = await issue(name, ['*.old.test', '*.new.test', '*.listed.test']);
  return [
    tlsSecret(`${name}/tls`, pair),
    ...service(name, 'web', await listen(createServer((_, reply) => reply.end(name)))),
  ];
}

const wildcardOf = (namespace, wildcard, created) => [
  site(`${namespace}/wide`, created, [wildcard], {}, secured(wildcard)),
  route(`${namespace}/wide`, created, [wildcard], '/', onPlain),
  listenerSet(`${namespace}/wide`, [everyone(https('https', wildcard, 'tls', secure))], created),
  route(`${namespace}/set`, created, [], '/', onSet(namespace)),
];
const before = [
  ...[ingressClass, gatewayClass, ...(await Promise.all(['infra', 'shop', 'platform', 'guest'].map(team))).flat()],
  sharedGateway([http('plain', undefined, plain), https('secure', undefined, 'tls', secure)].map(everyone)),
  site('shop/web', 1, ['web.old.test', 'web.new.test', 'web.listed.test']),
  route('shop/api', 1, ['api.old.test', 'api.new.test'], '/v1'),
  ...wildcardOf('platform', '*.old.test', 2),
];
const added = [
  ...wildcardOf('guest', '*.new.test', 9).map((object) => delegating(object, '*.new.test=*')),
  site('guest/listing', 9, ['own.listed.test'], {}, secured('*.listed.test')),
];

const settings = { defaultCertificate: 'infra/tls' };
const cluster = await openCluster(before, settings);
const records = await cluster.readBack();
await cluster.store(...added);
const proxy = await LiveSite.create();
await proxy.start(await proxy.render([...before, ...records, ...added], settings));

describe('on a Gateway', () => {
  it.each([
    ['a new wildcard serves free hosts', 'free.new.test', '/', 'guest'],
    ["a new wildcard lacks the unmatched paths of another's host", 'api.new.test', '/login', 'no route'],
    ['the owner keeps its paths', 'api.new.test', '/v1', 'shop'],
    ['an adopted wildcard keeps the unmatched paths', 'api.old.test', '/login', 'platform'],
  ])('%s', async (_, host, path, expected) => {
    expect((await send({ host, path }, plain)).text).toBe(expected);
    const request = { scheme: 'http', host, port: plain, method: 'GET', target: path, headers: [] };
    const traces = await cluster.world.runtime.host.request('traceRequest', request);
    expect(traces.some(({ entryPoint, answer }) => answer && entryPoint !== 'Ingress')).toBe(expected !== 'no route');
  });

  it.each([
    ['a new wildcard listener has the handshakes of free hosts', 'free.new.test', 'guest'],
    ["a new wildcard listener lacks those of another's host", 'api.new.test', 'infra'],
    ['an adopted one keeps them', 'api.old.test', 'platform'],
  ])('%s', async (_, servername, commonName) => {
    expect(await visit(secure, { servername })).toMatchObject({ commonName });
  });
});

describe('for an Ingress without a certificate', () => {
  it.each([
    ['a new wildcard does not replace the default certificate', 'web.new.test', 'infra', 'shop'],
    ['nor does one that is only listed', 'web.listed.test', 'infra', 'shop'],
    ["the namespace's own host gets its certificate", 'own.listed.test', 'guest', 'guest'],
    ['an adopted wildcard keeps its reach', 'web.old.test', 'platform', 'shop'],
  ])('%s', async (_, servername, commonName, body) => {
    expect(await visit(proxy.ports.https, { servername })).toMatchObject({ commonName, body });
  });
});
