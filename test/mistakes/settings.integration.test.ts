import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { loadModule } from '../../scripts/generate/load-module.js';
import { shippedSettings } from '../../src/config/extends/base-config.js';
import { describeMistake, settingMistakes } from '../../src/config/settings/setting-mistakes.js';
import { missingSwitches, switchRules } from '../../src/config/settings/switches.js';
import { jsonSchemaOf } from '../../src/install/default-values.js';
import { merge } from '../../src/config/extends/merge.js';
import { parseConfigObject } from '../../src/config/parse-config.js';
import { documentOfValues } from '../../src/install/installed-config.js';
import { misplacedValueWarnings } from '../../src/install/misplaced-values.js';
import { valuesSchema } from '../../src/install/values-schema.js';
import { parseValues } from '../../src/install/values.js';
import { ConfigError } from '../../src/config/render-config.js';
import { renderCluster, shippedWith } from '../controller/cluster.js';
import { gateway, gatewayClass } from '../controller/gateway-objects.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { DELIBERATE, DOUBT, DOUBTFUL } from './doubtful-values.js';
import { fieldMistakes, switchMistakes } from './field-mistakes.js';
import { warningsOfValues } from './value-warnings.js';

const KINDS = ['typing error', 'another case', 'wrong level', 'wrong type'];
const AS_INSTALLED = { gateway: { service: { selector: { app: 'haproxy' } } } };

function isExplained({ name, intended }, said: string): boolean {
  return said.includes(name) && (intended === undefined || new RegExp(`did you mean.*${intended}`).test(said));
}

describe('each setting', () => {
  const schema = shippedSettings();
  const mistakes = fieldMistakes(schema).map((one) => ({ ...one, found: settingMistakes(one.document, schema) }));

  it.each(KINDS)('is named, with the right name, for the mistake: %s', (kind) => {
    const ofKind = mistakes.filter((one) => one.kind === kind);
    expect(ofKind.length).toBeGreaterThan(50);
    expect(ofKind.filter((one) => !isExplained(one, one.found.map(describeMistake).join('\n')))).toEqual([]);
  });

  it('has a valid default and valid examples', () => {
    const check = (field) => {
      for (const value of [field.default, field['x-implied'], ...(field.examples ?? [])]) {
        expect(settingMistakes({ value: value ?? null }, { properties: { value: field } })).toEqual([]);
      }
      Object.values({ ...field.properties, ...field.additionalProperties?.properties }).forEach(check);
    };
    check(schema);
  });

  it('renders, and quarantines nothing, with a wrong value that is only warned about', async () => {
    const web = ingress('shop', 'web', { rules: [rule('shop.test', ['Prefix', '/', 'web'])] });
    const objects = [ingressClass, gatewayClass, gateway('shop', 'edge'), ...service('shop', 'web', 8001), web];
    const tolerated = mistakes.filter(({ intended, found }) => !intended && !found.some(({ isError }) => isError));
    expect(tolerated.length).toBeGreaterThan(100);
    const rendered = tolerated.filter(({ name, document }) => {
      const refusal = authRefusal(document);
      if (refusal !== undefined) expect(refusal).toContain(`extraContext.externalAuth.global.${name} is `);
      return refusal === undefined;
    });
    for (const extraContext of batches(rendered)) {
      const files = await renderCluster(objects, merge(AS_INSTALLED, extraContext));
      expect(files.get('hosts.map')).toContain('shop.test');
    }
  }, 120_000);

  it.each([
    [{ gateway: { staticAddress: 'none' } }, 'gateway.staticAddress is unknown; did you mean "staticAddresses"?'],
    [{ requireGrants: true }, 'did you mean extraContext.destinations.requireGrants?'],
    [{ gateway: { hostOwnership: { mode: 'first' } } }, 'did you mean extraContext.hostOwnership?'],
    [{ 'hsts.enabled': true }, 'did you mean extraContext.hsts.enabled?'],
    [{ publishedAddresses: ['192.0.2.1'] }, 'give a mapping with some of the fields ip, hostname'],
    [{ trustedProxies: '' }, 'give a list'],
    [{ configBackend: 'true' }, 'set true or false'],
  ])('still renders %j, as 0.4 did, with a warning', async (extraContext, warning) => {
    expect(shippedWith(extraContext).warnings).toEqual([expect.stringContaining(warning)]);
    expect(await renderCluster([ingressClass], extraContext)).toEqual(await renderCluster([ingressClass]));
  });
});

const { authSettings } = loadModule('features/external-auth/settings');

/** The parsers of annotations judge the values of externalAuth.global. */
function authRefusal(extraContext): string | undefined {
  try {
    authSettings(extraContext);
    return undefined;
  } catch (error) {
    // A value that gets as far as writing text needs a render.
    return error.message.startsWith('extraContext.') ? error.message : undefined;
  }
}

/** Mistakes share a render, unless the field of one holds that of another. */
function batches(mistakes): object[] {
  const overlap = (one, other) => one.field.startsWith(other.field) || other.field.startsWith(one.field);
  const all = [];
  for (const mistake of mistakes) {
    const shared = all.find((batch) => !batch.some((other) => overlap(mistake, other)));
    if (shared) shared.push(mistake);
    else all.push([mistake]);
  }
  return all.map((batch) => batch.reduce((merged, { document }) => merge(merged, document), {}));
}

describe('each chart value', () => {
  const mistakes = fieldMistakes(jsonSchemaOf(valuesSchema));
  const refusal = (document): string => {
    try {
      const parsed = parseValues([{ name: 'values.yaml', text: JSON.stringify(document) }]);
      const { warnings = [] } = parseConfigObject(
        documentOfValues(parsed, { fullname: 'rendergate', namespace: 'edge' }),
      );
      return [...warnings, ...misplacedValueWarnings(parsed.values)].join('\n');
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return error.message;
    }
  };

  it.each(KINDS)(
    'is named for the mistake: %s',
    (kind) => {
      const ofKind = mistakes.filter((one) => one.kind === kind);
      expect(ofKind.length).toBeGreaterThan(50);
      const unnamed = ofKind.filter(({ name, document }) => !refusal(document).includes(name));
      // Both are valid as they stand: an ordinary label, and a value of a parent chart.
      const valid = [{ serviceMonitor: { labels: { interval: '30s' } } }, { global: { enabled: true } }];
      expect(unnamed.map(({ document }) => document)).toEqual(kind === 'wrong level' ? valid : []);
    },
    120_000,
  );

  it('suggests the place of a setting or a value', () => {
    expect(refusal({ hostOwnership: {} })).toContain('did you mean extraContext.hostOwnership?');
    expect(refusal({ hostNetwork: true })).toContain('did you mean server.hostNetwork or haproxy.hostNetwork?');
  });
});

describe.each([
  ['setting', shippedSettings()],
  ['chart value', jsonSchemaOf(valuesSchema)],
])('each %s with a switch', (_kind, schema) => {
  const rules = switchRules(schema, []);
  const mistakes = switchMistakes(schema);
  const said = (document) =>
    missingSwitches(document, rules).map(({ path, message }) => `${path.join('.')} ${message}`);

  it('is named with its switch, until that is on', () => {
    expect(mistakes.length).toBeGreaterThan(20);
    for (const mistake of mistakes) {
      expect(said(mistake.document)).toEqual([expect.stringMatching(`^${mistake.field} .* ${mistake.switch}[ ;]`)]);
      expect(said(mistake.corrected)).toEqual([]);
    }
  });

  it('is deliberate beside a written false', () => {
    const withEnabled = mistakes.filter((mistake) => mistake.switch.endsWith('.enabled'));
    expect(withEnabled.length).toBeGreaterThan(5);
    const turnedOff = ({ corrected }) =>
      JSON.parse(JSON.stringify(corrected).replace('"enabled":true', '"enabled":false'));
    expect(withEnabled.map(turnedOff).flatMap(said)).toEqual([]);
  });
});

describe('valid values', () => {
  it('get a warning if they are probably wrong', () => {
    const expected = DOUBTFUL.warnings.toSorted().map((start) => expect.stringContaining(start));
    expect(warningsOfValues(DOUBTFUL.values).sort()).toEqual(expected);
  });

  it('get none if they are deliberate', () => {
    expect(warningsOfValues(DELIBERATE)).toEqual([]);
  });

  it('get a warning for an IPv6 network with host bits', () => {
    const realIpProxies = ['2001:db8::/32', '2001:db8::1/128', '2001:db8::1/64'];
    expect(warningsOfValues({ extraContext: { realIpProxies } })).toEqual([expect.stringContaining('2001:db8::1/64')]);
  });

  it("get none in the providers' files, and only a true one in those of the chart's tests", () => {
    const files = ['deploy/chart/providers', 'test/install/values'].flatMap((folder) =>
      readdirSync(join(PROJECT_ROOT, folder)).map((name) => join(PROJECT_ROOT, folder, name)),
    );
    const warnings = files.flatMap((file) => warningsOfValues(readFileSync(file, 'utf8')));
    expect(warnings.filter((warning) => DOUBT.test(warning))).toEqual([
      expect.stringContaining('certManager.issuerRef has no effect'),
    ]);
  });
});

it("points ingress-nginx's values to migrate", () => {
  expect(() => warningsOfValues({ controller: { replicaCount: 2 }, rbac: {} })).toThrow(
    /^[^\n]*rendergate migrate[^\n]*$/,
  );
  expect(() => warningsOfValues({ controller: 'example.com/own' })).toThrow('did you mean extraContext.controller?');
});

it('begins an error in a setting with its field', () => {
  expect(() => warningsOfValues({ extraContext: { hsts: { maxAge: -1 } } })).toThrow(
    /^spec.extraContext.hsts.maxAge: is/,
  );
});
