import { afterAll, describe, expect, it } from '@jest/globals';
import { Owners } from '../../src/app/outage/owners.js';
import { reviewScope } from '../../src/app/review-scope.js';
import { webhookOf } from '../../src/install/webhook-rules.js';
import { resolveInstall } from '../../src/tools/manifests.js';
import { rendergate } from '../cli/run-cli.js';
import { GATEWAY, GATEWAY_CLASS, NAMESPACE, writeTree } from '../input/repository.js';
import { makeScratch } from '../support/scratch.js';
import { INVENTED_SPEC, OWNERS, REQUESTS, VALUES_FILE } from './invented-kinds.js';

const { config } = resolveInstall({ namespace: 'rendergate', values: [VALUES_FILE] });
const watchOf = (object) => config.watchedResources.find(({ kind }) => kind === object.kind);
const owners = new Owners(config);
owners.changed(
  OWNERS.map((object) => ({
    alias: watchOf(object).alias,
    namespace: '',
    ...object.metadata,
    text: JSON.stringify(object),
  })),
);

describe('a route kind that only the configuration declares', () => {
  const matches = (absent) => reviewScope(config).matches('rendergate', { names: owners.names, absent });
  const resources = (absent) =>
    matches(absent)
      .get('validate.rendergate.dev')
      .rules.flatMap((rule) => rule.resources);

  it('gets webhook rules and conditions', () => {
    expect(resources([])).toEqual(expect.arrayContaining(['mailroutes', 'portsets']));
    const { matchConditions } = matches([]).get('validate.rendergate.dev');
    const expressionOf = (name) => matchConditions.find((one) => one.name === name).expression;
    expect(expressionOf('no-foreign-mailroutes')).toMatch(
      /'Gateway' .* in \["shop\/theirs"].*'PortSet' .* in \["shop\/foreign"]/,
    );
    expect(expressionOf('not-best-effort')).toMatch(/'mailroutes'.* in \["shop\/edge"].* in \["shop\/ours"]/);
  });

  it('keeps its rule while one kind of parent is there', () => {
    expect(resources([]).filter((name) => !resources(['portsets']).includes(name))).toEqual(['portsets']);
    expect(resources(['gatewayclasses'])).toEqual(['authorizationpolicies', 'ingressclasses', 'ingresses']);
  });

  it.each(REQUESTS)('is blocked by an outage only under validate: %s for %j', (expected, object) => {
    const [group] = object.apiVersion.split('/');
    const request = { group, resource: watchOf(object).resource, namespace: 'shop', operation: 'CREATE', object };
    expect(webhookOf(request, 'rendergate', owners.names)).toBe(
      `${expected === 'validate' ? expected : 'best-effort'}.rendergate.dev`,
    );
  });
});

describe('its offline review', () => {
  const scratch = makeScratch('rg-invented-');
  afterAll(() => scratch.remove());
  const object = (kind, spec) =>
    JSON.stringify({ apiVersion: 'example.com/v1', kind, metadata: { namespace: 'shop', name: 'mx' }, spec });
  const parent = { name: 'public', namespace: 'infra' };
  const route = (domain, ...parentRefs) => object('MailRoute', { domain, parentRefs });
  const cwd = writeTree(scratch.path, {
    'config.yaml': JSON.stringify({
      apiVersion: 'rendergate.dev/v1alpha1',
      kind: 'RenderConfig',
      spec: { extends: 'shipped', ...INVENTED_SPEC },
    }),
    'own.yaml': [GATEWAY, GATEWAY_CLASS].join('---\n'),
    'namespace.yaml': NAMESPACE,
    'foreign.yaml': [GATEWAY, GATEWAY_CLASS.replace('rendergate.dev', 'example.com')].join('---\n'),
    'good.yaml': route('example.org', parent),
    'bad.yaml': route('', parent),
    'silent.yaml': route(undefined, parent),
    'no-parent.yaml': route('example.org'),
    'in-set.yaml': route('example.org', { group: 'example.com', kind: 'PortSet', name: 'mx' }),
    'set.yaml': object('PortSet', { parentRef: parent }),
  });

  it.each([
    ['-f good.yaml --resources own.yaml', 0, '1 judged (1 allowed)'],
    ['-f bad.yaml --gateway infra/public', 1, /spec\.domain.*is empty/],
    ['-f bad.yaml', 0, 'Gateway API objects were not checked (MailRoute shop/mx)'],
    ['-f good.yaml --gateway-class edge', 2, 'pass --gateway infra/public'],
    ['-f good.yaml --resources foreign.yaml --gateway-class mine', 0, 'GatewayClass "edge" does not belong'],
    ['-f silent.yaml --gateway infra/public', 0, 'no listener serves it: MailRoute shop/mx'],
    ['-f no-parent.yaml --gateway infra/public', 0, 'spec.parentRefs names no Gateway or PortSet'],
    ['-f in-set.yaml --gateway infra/public', 2, 'PortSet shop/mx is missing; add it to --resources\n'],
    // Parents are reviewed first, whatever the order of the files.
    ['-f in-set.yaml -f set.yaml -f own.yaml', 0, /Gateway infra.*PortSet shop.*MailRoute shop\/mx: allowed \(1 inst/s],
  ])('review %s', async (line, expectedCode, text) => {
    const args = `review --config config.yaml --resources namespace.yaml ${line}`.split(' ');
    const { code, stdout, stderr, summary } = await rendergate(args, { cwd });
    expect(stdout + stderr + summary).toMatch(text);
    expect(code).toBe(expectedCode);
  });
});
