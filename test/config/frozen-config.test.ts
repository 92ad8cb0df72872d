import { describe, expect, it } from '@jest/globals';
import { compileMistakes, parseCheckedObject } from '../../src/app/load.js';
import { FROZEN_SETTINGS } from '../../src/config/shipped-contract.js';
import { internalUses, describeUse } from '../../src/config/extends/internal-uses.js';
import { templatesOf } from '../../src/config/render-config.js';
import { API_VERSION, KIND } from '../../src/config/schema/schema.js';
import { Templates } from '../../src/config/code/templates.js';
import { referencesOf } from '../../src/template/references.js';

const load = (spec) =>
  parseCheckedObject({ apiVersion: API_VERSION, kind: KIND, spec: { extends: 'shipped', ...spec } });
const isFrozen = ({ components }) => components.some(({ template }) => template.file.startsWith('deploy/frozen/'));
const output = (template) => ({ outputs: { mine: { kind: 'text', template } } });
const component = (fields) => ({
  components: { mine: { source: 'services', group: 'backends', template: '', ...fields } },
});

describe('extends: shipped', () => {
  it.each([
    ['settings', { extraContext: { nbthread: 2 }, watchedResources: { gateways: { enabled: false } } }],
    ['a newer setting that its own template does not read', { extraContext: { lua: false }, ...output('lua-load') }],
    [
      'a newer setting that its own template reads, beside another',
      { extraContext: { lua: false, jsonAccessLog: true }, ...output('<%= extraContext.lua %>') },
    ],
    ['an extension point', { snippets: { 'extra-backend': { template: '  retries 1\n' } } }],
    ['a module that only it has', output("<% import 'ingress/plan' %>")],
    ['text in a shipped group', component({ template: '<% const all = [shared]; %># mine' })],
    ['the text of a shipped group', { outputs: { mine: { kind: 'map', template: "<%~ group('hosts') %>" } } }],
    [
      'parts of its own',
      {
        modules: { mine: { code: "import { sha256 } from 'rendergate'; export const a = 1;" } },
        snippets: { mine: { template: "<% import { a } from 'mine' %>snippet('cors-rules')" } },
        ...output("<%~ snippet('mine') %><% // import { x } from 'cors' %>"),
      },
    ],
  ])('is the current configuration for %s', (_name, spec) => {
    const config = load(spec);
    expect([isFrozen(config), config.warnings]).toEqual([false, undefined]);
  });

  it.each([
    ['spec.modules.cors overrides a shipped part,', { modules: { cors: { code: '' } } }],
    ['spec.snippets.backend-cors overrides a shipped part,', { snippets: { 'backend-cors': { template: '' } } }],
    ['spec.components.hosts overrides a shipped part,', { components: { hosts: { effects: ['recordEvent'] } } }],
    [
      'spec.components.canary removes a shipped part (and 1 more),',
      { components: { canary: null }, outputs: { 'canary.map': null } },
    ],
    ['spec.modules.mine imports the shipped module "cors",', { modules: { mine: { code: "import './cors.js';" } } }],
    ['spec.outputs.mine renders the shipped snippet "gateway-global",', output("<%~ snippet('gateway-global') %>")],
    ...['<%= extraContext.hsts %>', "<%= extraContext['hsts'] %>", "<% const { a, hsts = '' } = extraContext %>"].map(
      (template) => [
        'spec.extraContext.hsts is read by your templates, and has the name of a newer shipped setting but not its form,',
        { extraContext: { hsts: 'max-age=60' }, ...output(template) },
      ],
    ),
    ['spec.outputs.mine renders a snippet whose name is computed,', output('<%~ snippet(extraContext.name) %>')],
    ['spec.outputs.mine uses the cells of the shipped group "routing",', output("<%= count('routing', 'x') %>")],
    ['spec.components.mine uses the cells of the shipped group "routing",', component({ consumes: ['routing'] })],
    ['spec.components.mine uses the cells of the shipped group "backends",', component({ effects: ['publishValue'] })],
    [
      'spec.watchedResources.services.quarantineFallbacks names the shipped module "quarantine-fallbacks",',
      {
        watchedResources: {
          services: { quarantineFallbacks: { module: 'quarantine-fallbacks', function: 'noFallbacks' } },
        },
      },
    ],
  ])('is the frozen one, with a warning: %s', (cause, spec) => {
    const config = load(spec);
    expect(isFrozen(config)).toBe(true);
    expect(config.warnings).toEqual([expect.stringContaining(`${cause} so the frozen configuration`)]);
  });
});

describe('a shipped setting that an own template reads', () => {
  const reading = (key: string, value: unknown) => ({
    extraContext: { [key]: value },
    ...output(`<%= toJson(extraContext.${key}) %>`),
  });
  const OLD_PART = { modules: { cors: { code: '' } } };
  const PROTECTIONS: [string, unknown][] = [
    ['hostOwnership', { mode: 'first' }],
    ['destinations', { requireGrants: true }],
    ['externalAuth', { global: { url: 'http://login.auth.svc.cluster.local/check' } }],
    ['defaultAnnotations', { 'rendergate.dev/allow-source-range': '10.0.0.0/8' }],
    ['hsts', { enabled: true }],
  ];

  it.each([...PROTECTIONS, ['jsonAccessLog', true], ['tlsProfile', {}]])('stays in force: %s', (key, value) => {
    const config = load(reading(key, value));
    expect([isFrozen(config), config.warnings]).toEqual([false, undefined]);
  });

  it.each([{ mode: 'frist' }, { mod: 'first' }, 'first'])('has its mistake reported: %j', (value) => {
    expect(() => load(reading('hostOwnership', value))).toThrow('extraContext.hostOwnership');
  });

  it.each(PROTECTIONS)('is refused with the templates of 0.1, which would not enforce it: %s', (key, value) => {
    for (const cause of [OLD_PART, { extends: 'shipped-0.1' }])
      expect(() => load({ ...reading(key, value), ...cause })).toThrow(`spec.extraContext.${key}: has no effect`);
  });

  it('is left to a configuration of 0.1 if it protects nothing, or has other fields', () => {
    expect(isFrozen(load({ ...reading('jsonAccessLog', true), ...OLD_PART }))).toBe(true);
    expect(isFrozen(load(reading('destinations', { europe: 'eu.example.com' })))).toBe(true);
  });
});

describe('a copy of a current template', () => {
  const { snippets, components, outputs } = load({});
  const textsOf = (parts) => Object.fromEntries(parts.map(({ name, template }) => [name, { template: template.text }]));
  const files = textsOf(outputs.flatMap(({ name, content }) => ('template' in content ? { name, ...content } : [])));
  const edited = { 'haproxy.cfg': { template: `${files['haproxy.cfg'].template}# mine\n` } };

  it.each([
    ['snippets', { snippets: textsOf(snippets) }],
    ['components', { components: textsOf(components) }],
    ['an edited haproxy.cfg', { outputs: edited }],
    ['it and a snippet that it renders', { outputs: edited, snippets: { 'lua-global': { template: '' } } }],
  ])('overrides the current one: %s', (_name, spec) => {
    const config = load(spec);
    expect([isFrozen(config), config.snippets.length]).toEqual([false, snippets.length]);
  });

  it('does not vouch for another part, which may be written for 0.1', () => {
    expect(() => load({ outputs: edited, snippets: { 'backend-auth': { template: '' } } })).toThrow(
      'because spec.snippets.backend-auth overrides a shipped part',
    );
  });
});

describe('an explicit release', () => {
  it.each(['shipped-current', 'shipped-0.2'])('is followed without a warning: %s', (name) => {
    const frozen = load({ extends: 'shipped-0.1' });
    const current = load({ extends: name, components: { hosts: { template: '' } } });
    expect([frozen, current].map((config) => [isFrozen(config), config.warnings])).toEqual([
      [true, undefined],
      [false, undefined],
    ]);
  });

  it('has one text for each file name, which the playground relies on', () => {
    const sources = templatesOf(load({ extends: 'shipped-0.1' }));
    const texts = new Map(sources.map(({ file, text }) => [file, text]));
    expect(sources.filter(({ file, text }) => texts.get(file) !== text)).toEqual([]);
  });

  it('drops the watches of later kinds, and changes no other watch, setting or applied kind', () => {
    const rest = ({ watchedResources, extraContext, apply, check }) => ({
      watches: watchedResources.map((watch) => ({ ...watch, quarantineFallbacks: 'quarantineFallbacks' in watch })),
      extraContext,
      apply,
      check,
    });
    const later = ['backendtlspolicies', 'grpcroutes', 'listenersets', 'tcproutes', 'tlsroutes'];
    const watchedResources = Object.fromEntries(later.map((alias) => [alias, { enabled: false }]));
    expect(rest(load({ extends: 'shipped-0.1' }))).toEqual(rest(load({ watchedResources })));
  });
});

describe('a setting that release 0.1 does not have', () => {
  const frozen = (extraContext, parts = {}) => load({ extends: 'shipped-0.1', extraContext, ...parts });
  const defaults = load({}).extraContext;
  const warned = [
    'routeMetrics',
    'routeStatuses',
    'ingressNginxMetrics',
    'latencySamplePercent',
    'tracing',
    'tcpServices',
    'ipFamiliesFrom',
  ];
  const newer = Object.keys(defaults).filter((key) => !FROZEN_SETTINGS.includes(key));

  it.each(newer.filter((key) => !warned.includes(key)))('is refused by name: %s', (key) => {
    expect(() => frozen({ [key]: { changed: true } })).toThrow(
      `spec.extraContext.${key}: has no effect in the frozen configuration of release 0.1, which is extended because`,
    );
  });

  it('only gets a warning if ignoring it opens nothing', () => {
    expect(frozen({ routeMetrics: true, tcpServices: { 5432: 'db/postgres:5432' } }).warnings).toEqual([
      expect.stringContaining('spec.extraContext.routeMetrics has no effect'),
      expect.stringContaining('spec.extraContext.tcpServices has no effect'),
    ]);
  });

  it.each([
    ['has its default', Object.fromEntries(newer.map((key) => [key, defaults[key]]))],
    ['turns a feature off', { lua: false, allowSslPassthrough: false, hsts: { enabled: false, maxAge: 60 } }],
    ["is the configuration's own", { team: 'a' }, output('<%= extraContext.team %>')],
    ['is read by its own template', { hsts: 'max-age=60' }, output('<%= extraContext.hsts %>')],
  ])('is accepted if it %s', (_name, extraContext, parts = {}) => {
    expect(frozen(extraContext, parts).warnings).toBeUndefined();
  });
});

describe('a part that only the current release has', () => {
  it.each([
    [{ modules: { cors: { code: '' } } }, 'spec.modules.cors overrides a shipped part'],
    [{ extends: 'shipped-0.1' }, 'spec.extends is shipped-0.1'],
  ])('is an error with %j', (spec, cause) => {
    expect(() => load({ ...spec, snippets: { 'extra-global': { template: '' } } })).toThrow(
      `spec.snippets.extra-global: overrides a shipped part, which release 0.1 does not have, but its frozen configuration is extended because ${cause}.`,
    );
  });

  const current = { spec: { snippets: { timeouts: {}, 'extra-global': {} }, modules: { 'ingress/plan': {} } } };
  const usesOf = (spec) => {
    const templates = new Templates(undefined, undefined, compileMistakes, undefined);
    const source = (root) => ({ root, templates, diagnostics: undefined });
    const uses = internalUses(source({ spec }), { frozen: source({}), current: source(current) });
    return [uses.frozen.map(describeUse), uses.current.map(describeUse)];
  };
  const snippet = (name) => ({ snippets: { [name]: { template: '' } } });

  it('needs that release', () => {
    expect(usesOf({ ...snippet('extra-global'), ...output("<% import 'ingress/plan' %>") })).toEqual([
      [],
      [
        'spec.snippets.extra-global overrides a shipped part',
        'spec.outputs.mine imports the shipped module "ingress/plan"',
      ],
    ]);
  });

  it('needs neither release if it is an extension point that the document renders itself', () => {
    expect(usesOf({ ...snippet('extra-global'), ...output("<%~ snippet('extra-global') %>") })).toEqual([[], []]);
  });
});

describe('the references of a template', () => {
  it.each([
    ["snippet(`a`); values('b', 'c'); shared.select('d', 'e', 'f')", ['a'], ['b', 'd']],
    ["shared.publish('a', 'b', 1); item.count(x); ({ values: 1 })", [], []],
    ['const { values, a: [count = 1] } = item; values(count); [].map((snippet) => snippet(x))', [], []],
    ['for (const count of []) count(x); function snippet(values) { values(x) } snippet(x)', [], []],
    ['{ const count = 1; } count(x)', [], [undefined]],
    ['const render = snippet; f({ shared }); f(() => values)', [undefined], [undefined, undefined]],
    ["shared['select']('a'); snippet(`a${b}`)", [undefined], [undefined]],
  ])('%s', (code, snippets, groups) => {
    const source = { name: 'a', text: `<% ${code} %>`, file: '', firstLine: 1 };
    expect(referencesOf(source)).toEqual({ modules: [], settings: [], snippets, groups });
  });
});
