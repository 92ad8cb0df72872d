import { expect, it } from '@jest/globals';
import type { AdmissionRequest } from '../../src/admission/decode-review.js';
import { Owners } from '../../src/app/outage/owners.js';
import { loadConfig } from '../../src/config/load-config.js';
import { webhookMatches, webhookOf } from '../../src/install/webhook-rules.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { SHIPPED_CONFIG } from '../support/project.js';
import { CONTROLLER, GATEWAY_GROUP } from './gateway-objects.js';

const config = loadConfig(SHIPPED_CONFIG);
const routeKinds = config.watchedResources.filter(({ kind }) => kind.endsWith('Route'));

function change(alias: string, key: string, spec: object): ObjectChange {
  const [namespace = '', name = ''] = key.split('/');
  return { alias, namespace, name, text: JSON.stringify({ spec }) };
}

const set = (name: string, gateway: string): ObjectChange =>
  change('listenersets', `shop/${name}`, { parentRef: { namespace: 'infra', name: gateway } });

function ownersWith(sets: ObjectChange[]): Owners {
  const owners = new Owners(config);
  owners.changed([
    change('gatewayclasses', '/ours', { controllerName: CONTROLLER }),
    change('gatewayclasses', '/other', { controllerName: 'example.org/other' }),
    ...['ours', 'other'].map((name) => change('gateways', `infra/${name}`, { gatewayClassName: name })),
    ...sets,
  ]);
  return owners;
}

function isBlocking({ names }: Owners, resource: string, spec: object): boolean {
  const request = { group: GATEWAY_GROUP, resource, operation: 'CREATE', namespace: 'shop', object: { spec } };
  return webhookOf(request as unknown as AdmissionRequest, 'gate', names).startsWith('validate');
}

it('follows every kind of route to its ListenerSet, Gateway and class', () => {
  const owners = ownersWith([set('a', 'ours'), set('b', 'other'), set('c', 'missing')]);
  expect(owners.names['listenersets']).toMatchObject({ own: ['shop/a'], foreign: ['shop/b'] });
  expect(isBlocking(owners, 'listenersets', { parentRef: { namespace: 'infra', name: 'ours' } })).toBe(true);
  expect(isBlocking(owners, 'listenersets', { parentRef: { namespace: 'infra', name: 'other' } })).toBe(false);
  for (const { resource } of routeKinds) {
    const blocks = (parent: object): boolean => isBlocking(owners, resource, { parentRefs: [parent] });
    expect([resource, ...['a', 'b'].map((name) => blocks({ kind: 'ListenerSet', name }))]).toEqual([
      resource,
      true,
      false,
    ]);
    expect(blocks({ name: 'a' })).toBe(false);
  }
});

it.each([
  ['many', 1000, ''],
  ['long-named', 200, 'x'.repeat(240)],
])('keeps the conditions short for %s sets, and the routes of unknown Gateways open', (_, length, prefix) => {
  const sets = Array.from({ length }, (_, at) => [set(`${prefix}${at}`, 'ours'), set(`${prefix}f${at}`, 'other')]);
  const owners = ownersWith(sets.flat());
  expect(isBlocking(owners, 'httproutes', { parentRefs: [{ kind: 'ListenerSet', name: `${prefix}199` }] })).toBe(true);
  expect(isBlocking(owners, 'httproutes', { parentRefs: [{ name: 'unknown' }] })).toBe(false);
  const matches = webhookMatches(config.watchedResources, 'gate', { names: owners.names, absent: [] });
  const conditions = [...matches.values()].flatMap(({ matchConditions = [] }) => matchConditions);
  expect(Math.max(...conditions.map(({ expression }) => expression.length))).toBeLessThan(20_000);
});

it('has the same names after each change as an index that gets all changes at once', () => {
  const [controller] = ownersWith([]).names['ingresses'].controllers;
  const ingress = (name, ingressClassName) => change('ingresses', `shop/${name}`, { ingressClassName });
  const changes = [
    change('ingressclasses', '/ours', { controller }),
    change('ingressclasses', '/other', { controller: 'example.org/other' }),
    ...[ingress('m', 'ours'), ingress('z', 'ours'), ingress('a', 'ours'), ingress('k', 'other'), ingress('n', 'new')],
    ...[ingress('m', 'other'), { ...ingress('z', 'ours'), text: undefined }, ingress('k', 'new')],
    change('ingressclasses', '/new', { controller }),
  ];
  const owners = ownersWith([]);
  for (const [at, next] of changes.entries()) {
    owners.changed([next]);
    expect(owners.names).toEqual(ownersWith(changes.slice(0, at + 1)).names);
  }
  expect(owners.names['ingresses']).toMatchObject({ own: ['shop/a', 'shop/k', 'shop/n'], foreign: ['shop/m'] });
});
