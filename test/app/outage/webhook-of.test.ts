import { describe, expect, it } from '@jest/globals';
import type { AdmissionRequest } from '../../../src/admission/decode-review.js';
import { isIgnored } from '../../../src/app/outage/failure-policies.js';
import { Owners } from '../../../src/app/outage/owners.js';
import { loadConfig } from '../../../src/config/load-config.js';
import { webhookOf } from '../../../src/install/webhook-rules.js';
import { SHIPPED_CONFIG } from '../../support/project.js';

const CORE = '';
const NETWORKING = 'networking.k8s.io';
const GATEWAY = 'gateway.networking.k8s.io';
const config = loadConfig(SHIPPED_CONFIG);

const change = (alias: string, namespace: string, name: string, spec: object) =>
  ({ alias, namespace, name, text: JSON.stringify({ spec }) }) as const;

function shopOwners(): Owners {
  const owners = new Owners(config);
  owners.changed([
    change('ingressclasses', '', 'ours', { controller: 'rendergate.dev/haproxy' }),
    change('ingressclasses', '', 'other', { controller: 'example.org/other' }),
    change('gatewayclasses', '', 'ours', { controllerName: 'rendergate.dev/haproxy' }),
    change('gateways', 'shop', 'edge', { gatewayClassName: 'ours' }),
    change('gateways', 'blog', 'edge', { gatewayClassName: 'other' }),
  ]);
  return owners;
}

const OWN = shopOwners().names;

function webhook(group: string, resource: string, fields: Partial<AdmissionRequest>, own = OWN): string {
  const operation = fields.oldObject === undefined ? 'CREATE' : 'UPDATE';
  const request = { group, resource, operation, namespace: 'shop', ...fields } as AdmissionRequest;
  return webhookOf(request, 'gate', own).replace('.rendergate.dev', '');
}

const withSpec = (spec: object): Pick<AdmissionRequest, 'object'> => ({ object: { spec } });
const OURS = withSpec({ ingressClassName: 'ours' });
const OTHER = withSpec({ ingressClassName: 'other' });
const DYING = { ...OURS.object, metadata: { deletionTimestamp: 'now', finalizers: ['a'] } };
const FINALIZED = { ...DYING, metadata: { deletionTimestamp: 'now' } };

describe('the webhook that matches a request', () => {
  it.each<[string, string, string, Partial<AdmissionRequest>]>([
    ['dependencies', CORE, 'services', {}],
    ['dependencies', CORE, 'secrets', {}],
    ['validate', CORE, 'configmaps', {}],
    ['renderconfigs', CORE, 'configmaps', { namespace: 'gate' }],
    ['validate', NETWORKING, 'ingresses', OURS],
    ['best-effort', NETWORKING, 'ingresses', withSpec({})],
    ['validate', NETWORKING, 'ingresses', { ...OTHER, oldObject: OURS.object }],
    ['best-effort', NETWORKING, 'ingresses', OTHER],
    ['best-effort', NETWORKING, 'ingresses', { ...OURS, namespace: 'gate' }],
    ['best-effort', NETWORKING, 'ingresses', { object: FINALIZED, oldObject: DYING }],
    ['validate', NETWORKING, 'ingresses', { object: { ...FINALIZED, spec: {} }, oldObject: DYING }],
    ['validate', NETWORKING, 'ingressclasses', withSpec({})],
    ['best-effort', NETWORKING, 'ingressclasses', { object: {}, oldObject: {} }],
    ['best-effort', GATEWAY, 'referencegrants', {}],
    ['validate', GATEWAY, 'gateways', withSpec({ gatewayClassName: 'ours' })],
    ['best-effort', GATEWAY, 'gateways', withSpec({ gatewayClassName: 'other' })],
    ['validate', GATEWAY, 'httproutes', withSpec({ parentRefs: [{ name: 'other' }, { name: 'edge' }] })],
    ['best-effort', GATEWAY, 'httproutes', withSpec({ parentRefs: [{ name: 'edge', namespace: 'blog' }] })],
  ])('is %s for %s/%s %j', (expected, group, resource, fields) => {
    expect(webhook(group, resource, fields)).toBe(expected);
  });

  it('is the blocking one for an Ingress without a class only while a class of ours is the default', () => {
    const owners = shopOwners();
    const afterMarking = (name: string, controller: string, isDefault: string): string => {
      const metadata = { annotations: { 'ingressclass.kubernetes.io/is-default-class': isDefault } };
      const text = JSON.stringify({ metadata, spec: { controller } });
      owners.changed([{ alias: 'ingressclasses', namespace: '', name, text }]);
      return webhook(NETWORKING, 'ingresses', withSpec({}), owners.names);
    };

    expect(afterMarking('other', 'example.org/other', 'true')).toBe('best-effort');
    expect(afterMarking('ours', 'rendergate.dev/haproxy', 'true')).toBe('validate');
    expect(afterMarking('ours', 'rendergate.dev/haproxy', 'false')).toBe('best-effort');
  });

  it('is the blocking one while ownership is unknown, or there are too many Gateways to name', () => {
    expect(webhook(NETWORKING, 'ingresses', OTHER, {})).toBe('validate');
    expect(webhook(GATEWAY, 'httproutes', withSpec({}), {})).toBe('validate');
    const owners = shopOwners();
    owners.changed(
      Array.from({ length: 249 }, (_, at) => change('gateways', 'shop', `${at}`, { gatewayClassName: 'ours' })),
    );
    const route = withSpec({ parentRefs: [{ name: 'unknown' }] });
    expect(webhook(GATEWAY, 'httproutes', route, owners.names)).toBe('best-effort');
    owners.changed([change('gateways', 'shop', 'last', { gatewayClassName: 'ours' })]);
    expect(webhook(GATEWAY, 'httproutes', route, owners.names)).toBe('validate');
  });
});

it('takes failure policies from the registration, and assumes Fail without one', () => {
  const registered = (policies: Record<string, string>): Parameters<typeof isIgnored>[0] => ({
    metadata: { name: 'rendergate', uid: '', resourceVersion: '' },
    webhooks: Object.entries(policies).map(([name, failurePolicy]) => ({
      name: `${name}.rendergate.dev`,
      failurePolicy,
    })),
  });
  const registrations = [
    registered({ validate: 'Fail', dependencies: 'Ignore', 'best-effort': 'Ignore' }),
    registered({ validate: 'Fail', dependencies: 'Fail', 'best-effort': 'Ignore' }),
    registered({ validate: 'Fail' }),
    undefined,
  ];
  expect(registrations.map((one) => isIgnored(one, 'dependencies.rendergate.dev'))).toEqual([
    true,
    false,
    false,
    false,
  ]);
});

it('follows which classes and Gateways are ours', () => {
  const owners = shopOwners();
  expect(owners.names).toMatchObject({
    ingressclasses: { own: ['ours'], foreign: ['other'] },
    gatewayclasses: { own: ['ours'], foreign: [] },
    gateways: { own: ['shop/edge'], foreign: [] },
  });
  owners.changed([change('gatewayclasses', '', 'other', { controllerName: 'example.org/other' })]);
  expect(owners.names['gateways']).toMatchObject({ own: ['shop/edge'], foreign: ['blog/edge'] });
  owners.listed({ alias: 'gateways', namespace: 'shop' }, []);
  expect(owners.names['gateways']).toMatchObject({ own: [], foreign: ['blog/edge'] });
  owners.changed([{ alias: 'gatewayclasses', namespace: '', name: 'other', text: undefined }]);
  expect(owners.names['gateways']).toMatchObject({ own: [], foreign: [] });
});
