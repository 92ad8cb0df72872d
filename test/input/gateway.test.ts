import { describe, expect, it } from '@jest/globals';
import { routeCluster } from '../../src/tools/bench/generate/routes.js';
import { loadConfig } from '../../src/config/load-config.js';
import { assumedListeners } from '../../src/input/gateway/assumed-listeners.js';
import { Gateways } from '../../src/input/gateway/gateways.js';
import { OfflineCluster } from '../../src/input/offline-cluster.js';
import type { InputObject } from '../../src/input/read-input.js';
import { fieldErrors, typeError } from '../../src/input/validate.js';
import { acceptsOf } from '../../src/manifests/embedded-cluster.js';
import { placesOf } from '../../src/manifests/manifest-set.js';
import { parseManifests } from '../../src/manifests/manifest.js';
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

describe('validation', () => {
  it.each([
    [
      'a.yaml:6: HTTPRoute shop/web: spec.hostname: unknown field; did you mean "hostnames"?',
      ROUTE.replace('hostnames', 'hostname'),
    ],
    ['port: must be a number, not a string', ROUTE.replace('80', '"80"').replace('/v1', '/v1beta1')],
    ['port: is required for a Service', ROUTE.replace(', port: 80', '')],
    ['path.type: unsupported value', ROUTE.replace('PathPrefix', 'Prefix')],
    ['path.value: must start with "/"', ROUTE.replace('/cart', 'cart')],
    ['request: must be a duration', `${ROUTE}      timeouts: { request: 30 }`],
    ['urlRewrite: is required for type URLRewrite', withFilter('{ type: URLRewrite }')],
    ['filters[0]: is required', withFilter('null')],
    ['backendRefs: cannot be combined', withFilter('{ type: RequestRedirect, requestRedirect: {} }')],
    ['did you mean "HTTPRoute"?', ROUTE.replace('HTTPRoute', 'HttpRoute')],
    ['use gateway.networking.k8s.io/v1', ROUTE.replace('/v1', '/v1alpha2')],
    ['use gateway.networking.k8s.io/v1', GATEWAY.replace('gateway.networking', 'networking')],
    ['listeners: must not repeat a name', `${GATEWAY}    - { name: web, port: 81, protocol: HTTP }`],
    ['controllerName: is required', GATEWAY_CLASS.replace('controllerName', 'controller')],
  ])('reports %s', (message, text) => expect(errorsOf(text)).toContain(message));

  it('accepts valid objects, experimental fields and kinds with similar names', () => {
    const texts = [
      ...[ROUTE, GATEWAY, GATEWAY_CLASS].flatMap((text) => [text, text.replace('/v1', '/v1beta1')]),
      ...routeCluster(10).map((object) => JSON.stringify(object)),
      `${ROUTE}      retry: { attempts: 2 }\n      timeouts:\nstatus: { parents: [] }`,
      ...['GRPCRoute', 'TCPRoute', 'TLSRoute', 'UDPRoute'].map((kind) => ROUTE.replace('HTTPRoute', kind)),
      ...['networking.istio.io', 'gateway.solo.io'].map(
        (group) => `{ apiVersion: ${group}/v1, kind: Gateway, metadata: { name: a }, spec: { servers: [] } }`,
      ),
    ];
    expect(texts.map(errorsOf).filter(Boolean)).toEqual([]);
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
