import { expect, it } from '@jest/globals';
import { parseCheckedObject } from '../../src/app/load.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { API_VERSION, KIND } from '../../src/config/schema/schema.js';

const HEAD = { apiVersion: API_VERSION, kind: KIND, metadata: { name: 'test' } };
const EMPTY = { template: '' };
const CODE = { code: 'export const a = 1;' };

const load = (spec: object): RenderConfig => parseCheckedObject({ ...HEAD, spec: { extends: 'shipped', ...spec } });
const output = (template: string, fields: object = {}): object => ({
  outputs: { mine: { kind: 'text', template, ...fields } },
});

it.each([
  [
    { snippets: { 'backend-access': EMPTY } },
    /^spec.snippets.backend-access: has no effect, because no template renders it; /,
  ],
  [{ snippets: { 'extra-fronted/mine': EMPTY } }, 'which does not exist; did you mean "extra-frontend"?'],
  [{ snippets: { 'extra-fronted': EMPTY } }, 'did you mean "extra-frontend"?'],
  [{ snippets: { banner: { template: '# This snippet is mine.' } } }, "call snippet('banner') in one, or remove it"],
  [
    { modules: { cors: { code: "export const name = 'cors';" } } },
    'spec.modules.cors: has no effect, because nothing imports it; import it in a template or module, or remove it',
  ],
  [{ modules: { a: { code: "import './b.js';" }, b: CODE } }, /^spec.modules.a: has no effect[^\n]*$/],
  [{ modules: { 'lib/a': CODE } }, 'nothing imports it'],
  [{ extends: 'shipped-current', modules: { 'ingress/plna': CODE } }, 'nothing imports it'],
])('refuses %j', (spec, message) => {
  expect(() => load(spec)).toThrow(message);
});

it.each([
  ['a snippet of a snippet', { snippets: { a: EMPTY, 'extra-global': { template: '<%~ snippet("a") %>' } } }],
  ['a computed name', { snippets: { 'page-a': EMPTY }, ...output("<%~ snippet('page-' + extraContext.page) %>") }],
  ['a computed name in backticks', { snippets: { a1: EMPTY }, ...output('<%~ snippet(`a${1}`) %>') }],
  ['an accessor that is passed on', { snippets: { a: EMPTY }, ...output('<%~ [].map(snippet).join() %>') }],
  ['an accessor under another name', { snippets: { a: EMPTY }, ...output('<% const render = snippet %>') }],
  ['a module of a module', { modules: { a: { code: "import './b.js';" }, b: CODE }, ...output("<% import 'a' %>") }],
  [
    'a module of types',
    {
      modules: {
        a: { language: 'typescript', code: "import type { B } from './b.js';\nexport const a: B = 1;" },
        b: { language: 'typescript', code: 'export type B = number;' },
      },
      ...output("<% import { a } from 'a' %>"),
    },
  ],
  [
    'a helper of tests in a directory',
    { modules: { 'lib/a': CODE, 'lib/testing/objects': CODE }, ...output("<% import { a } from 'lib/a' %>") },
  ],
  [
    'a module of fallbacks',
    {
      modules: { a: { code: 'export const none = () => [];' } },
      watchedResources: { services: { quarantineFallbacks: { module: 'a', function: 'none' } } },
    },
  ],
])('accepts %s', (_name, spec) => {
  expect(load(spec).warnings).toBeUndefined();
});

it('only warns if the template that may use them is turned off', () => {
  const { warnings } = load({
    watchedResources: { gateways: { enabled: false } },
    modules: { a: CODE },
    snippets: { b: EMPTY },
    ...output("<% import 'a' %><%~ snippet('b') %>", { requires: ['gateways'] }),
  });
  expect(warnings).toEqual([expect.stringContaining('snippets.b has no'), expect.stringContaining('modules.a has no')]);
});

it('only warns of a snippet in a document that extends nothing', () => {
  const outputs = { 'haproxy.cfg': { kind: 'text', ...EMPTY } };
  const spec = { watchedResources: {}, components: {}, outputs, snippets: { a: EMPTY }, modules: { b: CODE } };
  expect(parseCheckedObject({ ...HEAD, spec }).warnings).toEqual([expect.stringContaining('snippets.a has no effect')]);
});
