import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { OfflineCluster } from '../../src/manifests/offline-cluster.js';
import { routeCluster } from '../../src/tools/bench/generate/routes.js';
import { loadConfig } from '../../src/config/load-config.js';
import { assumedListeners } from '../../src/input/gateway/assumed-listeners.js';
import { compileRule, gatewayCrds } from '../../src/input/gateway/crds.js';
import { Gateways } from '../../src/input/gateway/gateways.js';
import { referencedBy } from '../../src/input/gateway/references.js';
import type { InputObject } from '../../src/input/read-input.js';
import { fieldErrors, typeError } from '../../src/input/validate.js';
import { acceptsOf } from '../../src/manifests/embedded-cluster.js';
import { gatewayKindOf } from '../../src/manifests/gateway-kinds.js';
import { placesOf } from '../../src/manifests/manifest-set.js';
import { parseManifests } from '../../src/manifests/manifest.js';
import { packageRoot } from '../../src/util/package-root.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { GATEWAY, GATEWAY_CLASS, NAMESPACE, ROUTE } from './repository.js';

const config = loadConfig(SHIPPED_CONFIG);

function parse(text: string): InputObject {
  const [object] = parseManifests(text, 'a.yaml', { offline: true }).objects;
  if (object === undefined) throw new Error(`cannot parse ${text}`);
  return { ...object, file: 'a.yaml' };
}

function errorsOf(text: string): string {
  return typeError(parse(text), config.watchedResources) ?? fieldErrors(parse(text)).join('\n');
}

const withFilter = (filter: string): string => `${ROUTE}      filters: [${filter}]\n`;

const manifest = (kind: string, spec: string, version = 'v1'): string =>
  `{ apiVersion: gateway.networking.k8s.io/${version}, kind: ${kind}, metadata: { name: a, namespace: shop }, spec: { ${spec} } }`;

const BACKEND = 'backendRefs: [{ name: web, port: 80 }]';
const PARENT = 'parentRefs: [{ name: public, namespace: infra }]';
const VALID = {
  GRPCRoute: `${PARENT}, rules: [{ matches: [{ method: { service: shop.Cart, method: Add } }], ${BACKEND} }]`,
  TLSRoute: `${PARENT}, hostnames: ['*.example.com'], rules: [{ ${BACKEND} }]`,
  TCPRoute: `${PARENT}, rules: [{ ${BACKEND} }]`,
  UDPRoute: `${PARENT}, rules: [{ ${BACKEND} }]`,
  ListenerSet: 'parentRef: { name: public, namespace: infra }, listeners: [{ name: a, port: 80, protocol: HTTP }]',
  BackendTLSPolicy:
    "targetRefs: [{ group: '', kind: Service, name: web }], validation: { hostname: web, caCertificateRefs: [{ group: '', kind: ConfigMap, name: ca }] }",
};
const edited = (kind: keyof typeof VALID, from = '', to = ''): string => manifest(kind, VALID[kind].replace(from, to));

describe('validation', () => {
  it.each([
    [
      'a.yaml:6: HTTPRoute shop/web: spec.hostname: unknown field; did you mean "hostnames"?',
      ROUTE.replace('hostnames', 'hostname'),
    ],
    ['port: must be a number, not a string', ROUTE.replace('80', '"80"').replace('/v1', '/v1beta1')],
    ['backendRefs[0]: Must have port for Service reference', ROUTE.replace(', port: 80', '')],
    ['path.type: unsupported value', ROUTE.replace('PathPrefix', 'Prefix')],
    ['path: value must be an absolute path', ROUTE.replace('/cart', 'cart')],
    ['request: must be a duration', `${ROUTE}      timeouts: { request: 30 }`],
    ['filters[0]: filter.urlRewrite must be specified', withFilter('{ type: URLRewrite }')],
    ['filters[0]: is required', withFilter('null')],
    [
      'rules[0]: RequestRedirect filter must not be used together with backendRefs',
      withFilter('{ type: RequestRedirect, requestRedirect: {} }'),
    ],
    ['did you mean "HTTPRoute"?', ROUTE.replace('HTTPRoute', 'HttpRoute')],
    ['use gateway.networking.k8s.io/v1', ROUTE.replace('/v1', '/v1alpha2')],
    ['use gateway.networking.k8s.io/v1', GATEWAY.replace('gateway.networking', 'networking')],
    ['listeners: must not repeat a name', `${GATEWAY}    - { name: web, port: 81, protocol: HTTP }`],
    ['controllerName: is required', GATEWAY_CLASS.replace('controllerName', 'controller')],
    ['method: service must only contain valid characters', edited('GRPCRoute', 'shop.Cart', 'shop/Cart')],
    ['hostnames: Hostnames cannot contain an IP', edited('TLSRoute', '*.example.com', '192.0.2.1')],
    ['spec.hostnames: unknown field', manifest('TCPRoute', VALID.TLSRoute)],
    ['listeners: tls mode must be set for protocol TLS', edited('ListenerSet', 'HTTP', 'TLS')],
    ['validation.hostname: is required', edited('BackendTLSPolicy', 'hostname: web,')],
    ['addresses[0]: value must be an IP address', `${GATEWAY}  addresses: [{ value: lb.example.com }]`],
    ['retry.codes[0]: must be between 400 and 599', `${ROUTE}      retry: { codes: [200] }`],
    ['did you mean "sessionName"?', `${ROUTE}      sessionPersistence: { sessionname: a }`],
    ['cannot be longer than request timeout', `${ROUTE}      timeouts: { request: 1m, backendRequest: 1m1ms }`],
    [
      'externalAuth: http must be specified',
      withFilter('{ type: ExternalAuth, externalAuth: { protocol: HTTP, backendRef: { name: a, port: 80 } } }'),
    ],
    [
      'exactly one PathPrefix match',
      withFilter(
        '{ type: URLRewrite, urlRewrite: { path: { type: ReplacePrefixMatch, replacePrefixMatch: / } } }',
      ).replace('PathPrefix', 'Exact'),
    ],
  ])('reports %s', (message, text) => expect(errorsOf(text)).toContain(message));

  it('accepts valid objects, experimental fields and kinds with similar names', () => {
    const texts = [
      ...[ROUTE, GATEWAY, GATEWAY_CLASS].flatMap((text) => [text, text.replace('/v1', '/v1beta1')]),
      ...routeCluster(10).map((object) => JSON.stringify(object)),
      `${ROUTE}      retry: { attempts: 2 }\n      timeouts:\nstatus: { parents: [] }`,
      ...Object.entries(VALID).map(([kind, spec]) => manifest(kind, spec)),
      manifest('BackendLBPolicy', '', 'v1alpha2'),
      // Only release 1.7 accepts these.
      `${ROUTE}      retry: { attempts: 0 }`,
      `${GATEWAY}  addresses: [{ type: IPAddress, routability: Cluster }]`,
      // Only the standard channel accepts these.
      withFilter('{ type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: a, value: "é  b" }] } }'),
      manifest('HTTPRoute', 'rules: [{ name: a }, { name: a }]'),
      // Only the experimental channel accepts these.
      manifest('TLSRoute', `rules: [{ ${BACKEND} }]`, 'v1alpha2'),
      manifest('HTTPRoute', 'parentRefs: [{ name: a, port: 80 }, { name: a, port: 81 }]'),
      manifest('HTTPRoute', 'parentRefs: [{ name: a, namespace: b }, { name: a, namespace: c }]'),
      `${GATEWAY}  infrastructure: { labels: { constructor: a, unset: null } }`,
      ...['networking.istio.io', 'gateway.solo.io'].map(
        (group) => `{ apiVersion: ${group}/v1, kind: Gateway, metadata: { name: a }, spec: { servers: [] } }`,
      ),
    ];
    expect(texts.map(errorsOf).filter(Boolean)).toEqual([]);
  });
});

describe('the generated schemas', () => {
  const { schemas, specs } = gatewayCrds();

  it('are those of the versions that the conformance suites pin', () => {
    const read = (path: string): string => readFileSync(join(packageRoot(), path), 'utf8');
    const versions = ['v1.6', '.'].map(
      (directory) => /sigs.k8s.io\/gateway-api (v\S+)/.exec(read(`test/conformance/gateway/${directory}/go.mod`))?.[1],
    );
    expect(read('src/input/gateway/crd-schemas.json')).toContain(`gateway-api ${versions.join(' and ')} (`);
  });

  it('cover every watched Gateway API kind', () => {
    const kinds = config.watchedResources.flatMap((watched) => gatewayKindOf(watched) ?? []);
    expect(Object.keys(specs)).toEqual(expect.arrayContaining(kinds.map((kind) => `v1/${kind}`)));
  });

  it('have only rules that the CEL library understands', () => {
    for (const { rule } of schemas.flatMap(({ rules = [] }) => rules)) expect(() => compileRule(rule)).not.toThrow();
  });

  it('have no pattern that backtracks exponentially', () => {
    const texts = ['a', 'a.', 'a-', '1m'].flatMap((unit) =>
      ['', 'https://'].map((start) => `${start}${unit.repeat(100)}é`),
    );
    const patterns = schemas.flatMap(({ pattern }) => (pattern?.endsWith('$') ? new RegExp(pattern) : []));
    expect(patterns.filter((pattern) => texts.some((text) => pattern.test(text)))).toEqual([]);
  });
});

it.each([
  ['Gateway infra/public is missing', true, [GATEWAY_CLASS]],
  ['Gateway infra/public is missing', false, [GATEWAY_CLASS, GATEWAY.replace('public', 'other')]],
  ['GatewayClass edge is missing', true, [GATEWAY]],
  ['GatewayClass "edge" does not belong to rendergate', undefined, [GATEWAY, GATEWAY_CLASS.replace('rendergate', 'a')]],
  ['Namespace shop is missing', true, [GATEWAY, GATEWAY_CLASS]],
  [undefined, undefined, [GATEWAY, GATEWAY_CLASS, NAMESPACE]],
  [undefined, undefined, [GATEWAY.replace('exposed: public', 'kubernetes.io/metadata.name: shop'), GATEWAY_CLASS]],
])('finds why a route is not served: %s (error: %s)', (reason, isError, texts) => {
  const cluster = new OfflineCluster();
  cluster.apply(texts.flatMap((text) => placesOf(parse(text), acceptsOf(config.watchedResources))));
  const found = new Gateways(config, cluster).whyNotServed(parse(ROUTE));
  expect([found?.reason, found?.isError]).toEqual([reason, isError]);
});

it('assumes listeners that match every reference and do not conflict', () => {
  const references = ['sectionName: a', 'port: 80', 'sectionName: b, port: 443', 'sectionName: c, port: 443'];
  const routes = references.map((reference) => parse(ROUTE.replace('sectionName: web', reference)));
  expect(assumedListeners('infra/public', routes, config)).toMatchObject([
    { name: 'b', port: 443, hostname: undefined },
    { name: 'c', port: 443, hostname: 'shop.example.org' },
    { port: 80 },
    { name: 'a', port: 81 },
  ]);
});

it('assumes a listener for each kind of route, on ports that no ListenerSet uses', () => {
  const objects = (['GRPCRoute', 'TLSRoute', 'TCPRoute', 'ListenerSet'] as const).map((kind) => parse(edited(kind)));
  expect(assumedListeners('infra/public', objects, config)).toMatchObject([
    { protocol: 'HTTP', port: 81 },
    { protocol: 'TLS', port: 443, tls: { mode: 'Passthrough' } },
    { protocol: 'TCP', port: 9000 },
  ]);
});

describe('with ListenerSets', () => {
  const set = edited('ListenerSet');
  const route = manifest('HTTPRoute', 'parentRefs: [{ kind: ListenerSet, name: a }]');
  const allowing = (namespaces: string): string => `${GATEWAY}  allowedListeners: { namespaces: ${namespaces} }`;
  const all = allowing('{ from: All }');
  const selected = allowing('{ from: Selector, selector: { matchLabels: { a: b } } }');

  it.each([
    [undefined, undefined, [GATEWAY_CLASS, all, set]],
    ['Namespace shop is missing', true, [GATEWAY_CLASS, selected, set]],
    [undefined, undefined, [GATEWAY_CLASS, selected, set, NAMESPACE]],
    ['Gateway infra/public is missing', true, [GATEWAY_CLASS, set]],
    ['ListenerSet shop/a is missing', false, [GATEWAY_CLASS, all]],
    ['ListenerSet shop/a is missing', true, [GATEWAY_CLASS]],
  ])('finds why a route is not served: %s (error: %s)', (reason, isError, texts) => {
    const cluster = new OfflineCluster();
    cluster.apply(texts.flatMap((text) => placesOf(parse(text), acceptsOf(config.watchedResources))));
    const found = new Gateways(config, cluster).whyNotServed(parse(route));
    expect([found?.reason, found?.isError]).toEqual([reason, isError]);
  });
});

it('reads the ConfigMaps that a BackendTLSPolicy names', () => {
  const isRead = referencedBy([parse(edited('BackendTLSPolicy'))]);
  const configMap = (name: string) =>
    parse(`{ apiVersion: v1, kind: ConfigMap, metadata: { name: ${name}, namespace: shop } }`);
  expect([isRead(configMap('ca')), isRead(configMap('other'))]).toEqual([true, false]);
});
