import { describe, expect, it } from '@jest/globals';
import { parseCheckedObject } from '../../src/app/load.js';
import type { RenderConfig } from '../../src/config/render-config.js';
import { API_VERSION, KIND } from '../../src/config/schema/schema.js';

const load = (spec: object): RenderConfig =>
  parseCheckedObject({ apiVersion: API_VERSION, kind: KIND, spec: { extends: 'shipped', ...spec } });
const output = (template: string): object => ({ outputs: { mine: { kind: 'text', template } } });
const component = (fields: object): object => ({
  components: { mine: { source: 'services', group: 'backends', template: '', ...fields } },
});

describe('extends: shipped', () => {
  it.each([
    ['settings', { extraContext: { nbthread: 2 }, watchedResources: { gateways: { enabled: false } } }],
    ['an extension point', { snippets: { 'extra-backend': { template: '  retries 1\n' } } }],
    ['a part of an extension point', { snippets: { 'extra-backend/mine': { template: '  retries 1\n' } } }],
    ['an extension point that it renders', output("<%~ snippet('extra-global') %>")],
    ['text in a shipped group', component({ template: '# mine' })],
    ['the text of a shipped group', { outputs: { mine: { kind: 'map', template: "<%~ group('hosts') %>" } } }],
    ['a method with the name of an accessor', output("<%= toJson(Object.values('hosts', 1)) %>")],
    [
      'the cells of its own group',
      { ...component({ group: 'mine', effects: ['publishValue'] }), ...output("<%= count('mine', 'a') %>") },
    ],
  ])('accepts %s', (_name, spec) => {
    expect(load(spec).warnings).toBeUndefined();
  });

  it.each([
    [
      'spec.snippets.frontend-headers: is the name of an internal shipped snippet; rename yours, or',
      { snippets: { 'frontend-headers': { template: '' } } },
    ],
    ['adds to an internal shipped snippet; add to one of', { snippets: { 'frontend-headers/mine': { template: '' } } }],
    ['is the name of an internal shipped module', { modules: { 'ingress/plan': { code: '' } } }],
    ['spec.components.hosts: is the name of an', { components: { hosts: { effects: ['recordEvent'] } } }],
    ['is the name of an internal shipped output', { outputs: { 'hosts.map': { kind: 'map', template: '' } } }],
    ['spec.components.certificates: removes an', { components: { certificates: null }, outputs: { 'certs/': null } }],
    ['spec.outputs.mine: renders the snippet "frontend-headers"', output("<%~ snippet('frontend-headers') %>")],
    ['spec.outputs.mine: uses the cells of the shipped group "routing"', output("<%= count('routing', 'x') %>")],
    ['spec.components.mine: uses the cells of the shipped group "routing"', component({ consumes: ['routing'] })],
    ['spec.components.mine: uses the cells of the shipped group "backends"', component({ effects: ['publishValue'] })],
  ])('refuses what shipped-current accepts: %s', (message, spec) => {
    expect(() => load(spec)).toThrow(message);
    expect(() => load(spec)).toThrow('set spec.extends to shipped-current');
    for (const name of ['shipped-current', 'shipped-0.2'])
      expect(load({ ...spec, extends: name }).warnings).toBeUndefined();
  });

  it('refuses a snippet that does not exist, which would fail for every object', () => {
    expect(() => load(component({ template: "<%~ snippet('cors-rules') %>" }))).toThrow(
      'spec.components.mine: renders the snippet "cors-rules", which is not yours',
    );
  });

  it('refuses the name of every shipped part but the extension points', () => {
    const { modules = [], snippets, components, outputs } = load({});
    const accepted = Object.entries({ modules, snippets, components, outputs }).flatMap(([section, parts]) =>
      parts.flatMap(({ name }) => {
        try {
          load({ [section]: { [name]: {} } });
        } catch (error) {
          if (String(error).includes('is the name of an internal shipped')) return [];
        }
        return name;
      }),
    );
    expect(accepted).toEqual(['extra-backend', 'extra-frontend', 'extra-global']);
  });
});

it('refuses the templates of 0.1 with the upgrade step', () => {
  expect(() => load({ extends: 'shipped-0.1' })).toThrow(
    /^spec.extends: .* on release 0.7.0, set it to shipped-current and correct your overrides, then upgrade$/,
  );
});
