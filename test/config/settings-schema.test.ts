import { describe, expect, it } from '@jest/globals';
import { SettingReferences } from '../../src/app/iterations/setting-references.js';
import { configOf } from '../differential/workload.js';

const limits = {
  type: 'object',
  default: {},
  additionalProperties: false,
  properties: { rate: { type: 'integer', minimum: 1, default: 5 }, token: { type: 'string', writeOnly: true } },
};
const extending = (extraContext, spec = {}) => configOf({ extends: 'shipped', extraContext, ...spec });
const ALONE = {
  watchedResources: { maps: { apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' } },
  components: { names: { source: 'maps', group: 'names', template: '' } },
  outputs: { 'haproxy.cfg': { kind: 'haproxy', template: "<%~ group('names') %>" } },
};

describe.each([
  ['extends the shipped one', { extends: 'shipped' }],
  ['stands alone', ALONE],
])('the schema of a configuration that %s', (_kind, spec) => {
  const load = (extraContext, properties = { limits }) =>
    configOf({ ...spec, extraContextSchema: { properties }, extraContext });

  it('fills in defaults', () => {
    expect(load({}).extraContext.limits).toEqual({ rate: 5 });
    expect(load({ limits: { rate: null, token: 'a' } }).extraContext.limits).toEqual({ rate: 5, token: 'a' });
  });

  it('refuses or warns with the field and the fix', () => {
    expect(() => load({ limits: { rate: 0 } })).toThrow('limits.rate: is 0; set a whole number of at least 1');
    expect(() => load({ limits: { rtae: 1 } })).toThrow('limits.rtae: is unknown; did you mean "rate"?');
    expect(load({ token: 'a' }).warnings).toEqual([
      'extraContext.token is unknown; did you mean extraContext.limits.token?',
    ]);
  });

  it('warns of a field without its switch, but not of a default or beside a written false', () => {
    const properties = { enabled: { type: 'boolean', default: false }, wait: { type: 'integer', default: 5 } };
    const warnings = (pause) => load({ pause }, { pause: { type: 'object', default: {}, properties } }).warnings;
    expect(warnings({ wait: 9 })).toEqual([
      expect.stringContaining('wait has no effect unless extraContext.pause.enabled'),
    ]);
    expect(warnings({ wait: 5 })).toBeUndefined();
    expect(warnings({ wait: 9, enabled: false })).toBeUndefined();
  });

  it('shows no credential, also if the mistake is around it', () => {
    expect(() => load({ limits: { token: ['hunter2'] } })).toThrow(/^(?!.*hunter2).*token: is not valid/s);
    expect(() => load({ limits: [{ token: 'hunter2' }] })).toThrow(/^(?!.*hunter2).*limits: is not valid/s);
  });

  it.each([
    [{ tpye: 'string' }, 'properties.own.tpye: there is no such field; did you mean "type"?'],
    [{ type: 'strng' }, /own.type: "strng" is not one of .*did you mean "string"/],
    [{ pattern: '(' }, 'own.pattern: is not a valid regular expression'],
    [{ 'x-needs': ['mode'] }, 'own.x-needs: is not the name of a field'],
    [{ 'x-entry-formats': { duration: '(' } }, 'duration: is not a valid regular expression'],
    ['string', 'own: "string" is not a mapping'],
  ])('is refused for %j', (own, message) => {
    expect(() => load({}, { own })).toThrow(message);
  });
});

it('refuses defaults that multiply', () => {
  let own = { default: 'text' };
  for (let level = 0; level < 12; level++) own = { default: Array(10).fill(null), items: own };
  expect(() => extending({}, { extraContextSchema: { properties: { own } } })).toThrow('larger than 1 MiB');
});

it('stops a pattern that backtracks without end', () => {
  const extraContextSchema = { properties: { own: { pattern: '^(a+)+$' } } };
  expect(() => extending({ own: `${'a'.repeat(60)}b` }, { extraContextSchema })).toThrow('simplify its patterns');
});

it('allows the keys that own templates name, and any key without a schema', () => {
  const snippets = { 'extra-global': { template: '# <%= extraContext.site %> <%= extraContext.gateway.tier %>' } };
  expect(extending({ site: 'a', gateway: { tier: 'b' } }, { snippets }).warnings).toBeUndefined();
  expect(configOf({ ...ALONE, extraContext: { hsts: 7 } }).warnings).toBeUndefined();
});

it('only warns about a setting whose templates are not in use', () => {
  const gateway = { useListenerPorts: 'yes' };
  expect(() => extending({ gateway })).toThrow('set true or false');
  const { warnings } = extending({ gateway }, { watchedResources: { gateways: { enabled: false } } });
  expect(warnings).toEqual([expect.stringContaining('set true or false')]);
});

it('suggests extraContext for a setting beside it', () => {
  expect(() => extending({}, { hostOwnership: {} })).toThrow('did you mean spec.extraContext.hostOwnership?');
});

it.each([
  [{ defaultCertificate: 'edge/one' }, 'secrets', 'defaultCertificate names the Secret edge/one'],
  [{ errorPageService: 'edge/one' }, 'services', 'errorPageService names the Service edge/one'],
  [{ tcpServices: { 5432: 'edge/one:5432' } }, 'services', 'tcpServices["5432"] names the Service edge/one'],
  [{ publishService: 'one' }, 'controller.services', 'publishService names the Service one'],
])('warns while the object of %j is missing', (extraContext, alias, warning) => {
  const references = new SettingReferences(extending(extraContext));
  const object = { alias, namespace: 'edge', name: 'one', text: '{}' };
  references.listed({ alias }, [{ ...object, name: 'other' }]);
  expect(references.warnings).toEqual([expect.stringContaining(warning)]);
  references.changed([object]);
  expect(references.warnings).toEqual([]);
  references.listed({ alias }, []);
  expect(references.warnings).toHaveLength(1);
});
