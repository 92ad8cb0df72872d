// A write is denied if an access rule that an object asks for is then bypassed on the way to the same Service.
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from '@jest/globals';
import { documents, rendergate } from '../cli/run-cli.js';
import { listen } from '../support/listen.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { type GatewayCluster, openCluster, whileStored } from './cluster.js';
import {
  backendRef,
  gateway,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
  prefixRule,
  referenceGrant,
} from './gateway-objects.js';
import { sharedGateway } from './listener-set-objects.js';
import { LiveSite } from './live-site.js';
import { send } from './site.js';

const HOST = 'crm.test';
const OFFICE = { 'allow-source-range': '192.0.2.0/24' };
const REGEX = { 'use-regex': 'true' };
const PREFER = { 'prefer-routes': 'true' };
const ALL = { allowedRoutes: { namespaces: { from: 'All' } } };
const SETTINGS = { sharedGateway: 'infra/edge', hostOwnership: { mode: 'none' } };

const base = [
  ...[ingressClass, gatewayClass, sharedGateway([{ ...HTTP_LISTENER, ...ALL }])],
  gateway('crm', 'tcp', [{ name: 'tcp', port: 5432, protocol: 'TCP' }]),
  ...service('crm', 'app', await listen(createServer((_, response) => response.end('app')))),
  ...service('crm', 'static', 8081),
];

const prefixed = (annotations: object): object =>
  Object.fromEntries(Object.entries(annotations).map(([key, value]) => [`rendergate.dev/${key}`, value]));
/** An empty host stands for any. */
const path = (name: string, value: string, annotations = {}, to = 'app', host = HOST): object =>
  ingress('crm', name, { rules: [rule(host || undefined, ['ImplementationSpecific', value, to])] }, annotations);
function route(name: string, rules: object[], annotations = {}, host = HOST, namespace = 'crm'): object {
  const spec = { parentRefs: [{ namespace: 'infra', name: 'edge' }], hostnames: host ? [host] : [], rules };
  return httpRoute(namespace, name, spec, { annotations: prefixed(annotations) });
}
const prefix = (value: string): object[] => [prefixRule(value, 'app')];
const matching = (match: object): object[] => [{ matches: [match], backendRefs: [backendRef('app')] }];
const expression = (value: string): object[] => matching({ path: { type: 'RegularExpression', value } });
const ofKind = (kind: string, object: object): object => ({ ...object, kind });
const older = (object): object => ({
  ...object,
  metadata: { ...object.metadata, creationTimestamp: '2020-01-01T00:00:00Z' },
});
function stream(name: string, annotations = {}): object {
  const spec = { parentRefs: [{ name: 'tcp' }], rules: [{ backendRefs: [backendRef('app')] }] };
  return ofKind('TCPRoute', httpRoute('crm', name, spec, { annotations: prefixed(annotations) }));
}

const reports = path('reports', '/v1/reports', OFFICE);
const broad = path('broad', '/v1(/|$)(.*)(.*)', REGEX);

let cluster: GatewayCluster;
beforeAll(async () => {
  cluster = await openCluster(base, SETTINGS);
});

async function denialOf(stored: object[], written: object, operation?: 'DELETE'): Promise<string> {
  let message = '';
  await whileStored(cluster, stored, async () => {
    ({ message } = await cluster.review(written, operation));
  });
  return message;
}

describe('a write is denied', () => {
  const grpc = (name: string, annotations = {}): object =>
    ofKind('GRPCRoute', route(name, matching({ method: { service: 'crm.Reports' } }), annotations));
  const byName = {
    ...rule(HOST),
    http: {
      paths: [
        { path: '/v1/reports', pathType: 'Prefix', backend: { service: { name: 'app', port: { name: 'http' } } } },
      ],
    },
  };
  const two = ingress(
    'crm',
    'reports',
    { rules: [rule(HOST, ['Prefix', '/v1/reports', 'app'], ['Prefix', '/www', 'app'])] },
    OFFICE,
  );

  it.each([
    ['for a broader expression', [reports], broad],
    ['for a protected path below a stored expression', [broad], reports],
    ['for an expression that takes some of the requests', [reports], path('php', '/v1/.*/export\\.php$', REGEX)],
    ['for a rule that is added below an expression', [broad, path('reports', '/v1/reports')], reports],
    ['if the expression loses the rule', [reports, path('broad', '/v1(/|$)(.*)(.*)', { ...REGEX, ...OFFICE })], broad],
    [
      'if the expression has a wider list',
      [reports],
      path('broad', '/v1(/|$)(.*)(.*)', { ...REGEX, 'allow-source-range': '192.0.0.0/8' }),
    ],
    ['if the expression changes to the Service', [reports, path('broad', '/v1(/|$)(.*)(.*)', REGEX, 'static')], broad],
    [
      'for a canary that leads the expression to the Service',
      [reports, path('broad', '/v1(/|$)(.*)(.*)', REGEX, 'static')],
      path('canary', '/v1(/|$)(.*)(.*)', { ...REGEX, canary: 'true', 'canary-weight': '1' }),
    ],
    [
      'if an older Ingress has the path, and names the port',
      [older(ingress('crm', 'old', { rules: [byName] }))],
      reports,
    ],
    [
      'for a further path that an older Ingress has',
      [
        older(ingress('crm', 'old', { rules: [rule(HOST, ['Prefix', '/www', 'app'])] })),
        ingress('crm', 'reports', { rules: [rule(HOST, ['Prefix', '/v1/reports', 'app'])] }, OFFICE),
      ],
      two,
    ],
    ['for a route whose host an Ingress serves', [path('web', '/')], route('reports', prefix('/v1/reports'), OFFICE)],
    [
      'for the same without a host',
      [path('web', '/', {}, 'app', '')],
      route('reports', prefix('/v1/reports'), OFFICE, ''),
    ],
    [
      'for an Ingress that takes the host of a route',
      [route('reports', prefix('/v1/reports'), OFFICE)],
      path('web', '/'),
    ],
    [
      'for an alias that takes the host of a route',
      [route('reports', prefix('/v1/reports'), OFFICE)],
      path('web', '/', { 'server-alias': HOST }, 'app', 'www.test'),
    ],
    [
      'for a move to a route without the rule',
      [reports, route('web', prefix('/'))],
      path('reports', '/v1/reports', { ...OFFICE, ...PREFER }),
    ],
    [
      "for a move by another of the host's Ingresses",
      [
        path('reports', '/v1/reports', { ...OFFICE, ...PREFER }),
        path('css', '/css', {}, 'static'),
        route('web', prefix('/')),
      ],
      path('css', '/css', PREFER, 'static'),
    ],
    [
      "for a route's broader expression",
      [route('reports', prefix('/v1/reports'), OFFICE)],
      route('broad', expression('/v1/.*')),
    ],
    ['if an older GRPCRoute has the match', [older(grpc('old'))], grpc('reports', OFFICE)],
    ['if an older TCPRoute has the listener', [older(stream('old'))], stream('reports', OFFICE)],
  ])('%s', async (_, stored, written) => {
    expect(await denialOf(stored, written)).toMatch(
      /would reach Service crm\/app through .*, without the allow list of \w+ crm\/reports/,
    );
  });
});

describe('a write is admitted', () => {
  const elsewhere = [prefixRule('/v1/reports', 'app', { backendRefs: [backendRef('app', { namespace: 'crm' })] })];
  const grant = referenceGrant('crm', 'partner', { kind: 'HTTPRoute', namespace: 'partner' }, { kind: 'Service' });
  const longer = path('reports', '/v1/reports(/|$)(.*)(.*)', { ...OFFICE, ...REGEX });

  it.each([
    ['for a more specific path', [reports], path('health', '/v1/reports/health')],
    ['for a more specific expression', [reports], path('css', '/v1/reports/.*\\.css$', REGEX)],
    [
      'for a more specific match',
      [route('reports', prefix('/v1'), OFFICE)],
      route('get', matching({ path: { type: 'PathPrefix', value: '/v1' }, method: 'GET' })),
    ],
    [
      'for a more specific host',
      [path('previews', '/', OFFICE, 'app', '*.crm.test')],
      path('www', '/', {}, 'app', 'www.crm.test'),
    ],
    ['for a broader prefix', [reports], path('web', '/')],
    ['for an expression that leaves the path out', [reports], path('rest', '/v1/(?!reports)(.*)(.*)', REGEX)],
    ['for an expression with another Service', [reports], path('broad', '/v1(/|$)(.*)(.*)', REGEX, 'static')],
    [
      'for an expression with a stricter list',
      [reports],
      path('broad', '/v1(/|$)(.*)(.*)', { ...REGEX, 'allow-source-range': '192.0.2.8' }),
    ],
    ['if the protected Ingress has a longer expression', [longer], broad],
    [
      'for a new label beside a stored bypass',
      [reports, broad],
      path('broad', '/v1(/|$)(.*)(.*)', { ...REGEX, 'timeout-server': '5s' }),
    ],
    [
      'for other networks in a stored bypass',
      [reports, broad],
      path('reports', '/v1/reports', { 'allow-source-range': '198.51.100.0/24' }),
    ],
    ['for a neighbour of a stored bypass', [reports, broad], path('web', '/')],
    ['for the removal of a bypassed rule', [reports, broad], path('reports', '/v1/reports')],
    [
      "although another namespace's rule is bypassed",
      [grant, route('partner', elsewhere, OFFICE, HOST, 'partner')],
      route('broad', expression('/v1/.*')),
    ],
    [
      "although another namespace's route bypasses the rule",
      [grant, older(route('partner', elsewhere, {}, HOST, 'partner'))],
      route('reports', prefix('/v1/reports'), OFFICE),
    ],
    [
      'for a Service that a stored bypass lacks',
      [
        route('a', [prefixRule('/v1/a', 'late')], OFFICE),
        route('b', [{ ...expression('/v1/.*')[0], backendRefs: [backendRef('late')] }]),
      ],
      service('crm', 'late')[0],
    ],
  ])('%s', async (_, stored, written) => expect(await denialOf(stored, written)).toBe(''));

  it('for a deletion', async () => {
    const keeper = path('css', '/css', {}, 'static');
    const stored = [path('reports', '/v1/reports', { ...OFFICE, ...PREFER }), keeper, route('web', prefix('/'))];
    expect(await denialOf(stored, keeper, 'DELETE')).toBe('');
  });

  it('for each step of a move to a route and back', async () => {
    const next = route('reports', prefix('/v1/reports'), OFFICE);
    const moved = path('reports', '/v1/reports', { ...OFFICE, ...PREFER });
    expect(await denialOf([reports], next)).toBe('');
    expect(await denialOf([reports, next], moved)).toBe('');
    expect(await denialOf([moved, next], reports)).toBe('');
  });
});

it('denies what HAProxy would let through, and admits what it would not', async () => {
  const site = await LiveSite.create();
  const narrow = path('broad', '/v1/(?!reports)(.*)(.*)', REGEX);
  const status = async (): Promise<number> =>
    (await send({ host: HOST, path: '/v1/reports/7' }, site.ports.http)).status;
  const shared = base.filter(({ kind }) => kind !== 'Gateway');
  await site.start(await site.render([...shared, reports, broad]));
  expect([await status(), await denialOf([reports], broad)]).toEqual([200, expect.stringContaining('would reach')]);
  await site.deploy(await site.render([...shared, reports, narrow]));
  expect([await status(), await denialOf([reports], narrow)]).toEqual([403, '']);
});

it('tells the upgrade check of both objects of a stored bypass', async () => {
  const objects = [...base, reports, broad, path('health', '/v1/reports/health/of/the/app')];
  const { events } = await openCluster(objects, { ...SETTINGS, upgradeFrom: '0.7.0' });
  const named = events.filter(({ reason }) => reason === 'ChangedByUpgrade').map(({ name }) => name);
  expect(named.sort()).toEqual(['broad', 'reports']);
});

describe('the commands', () => {
  const scratch = makeScratch();
  const tree = (name: string, objects: object[]): string => {
    writeFileSync(join(scratch.folder(name), 'objects.yaml'), documents([...base, ...objects]));
    return join(scratch.path, name);
  };
  const config = join(scratch.path, 'config.yaml');
  const spec = { extends: 'shipped', extraContext: { sharedGateway: SETTINGS.sharedGateway } };
  writeFileSync(config, JSON.stringify({ apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', spec }));

  it('review and diff give the answer of the webhook', async () => {
    const [denial] = /requests for .*/.exec(await denialOf([reports], broad)) ?? [];
    const before = tree('before', [reports]);
    const review = await rendergate(['review', '--resources', before, '-f', '-'], { input: documents([broad]) });
    const diff = await rendergate(['diff', before, tree('after', [reports, broad])]);
    for (const { code, stdout } of [review, diff]) {
      expect(stdout.replace(/\s+/g, ' ')).toContain(denial);
      expect(code).toBe(1);
    }
  });

  it('routes lists a route for any host as serving only while it gets requests', async () => {
    const stored = [path('web', '/', {}, 'app', ''), route('reports', prefix('/v1/reports'), OFFICE, '')];
    const stateWith = async (name: string, ...more: object[]): Promise<string> => {
      const resources = tree(name, [...stored, ...more]);
      const { stdout } = await rendergate([
        'routes',
        '-A',
        '--resources',
        resources,
        '--config',
        config,
        '--output',
        'json',
      ]);
      return JSON.parse(stdout).routes.find(({ object }) => object.name === 'reports').state;
    };
    expect(await stateWith('alone')).toBe('shadowed');
    expect(await stateWith('covered', route('all', prefix('/')))).toBe('shadowed');
    expect(await stateWith('reached', route('some', prefix('/shop')))).toBe('serving');
  });
});
