import { describe, expect, it } from '@jest/globals';
import { load as readYaml } from 'js-yaml';
import { objectMistakes } from '../../src/config/mistakes/object-mistakes.js';
import { type CheckTemplate, parseConfigObject } from '../../src/config/parse-config.js';
import { ConfigError, type RenderConfig } from '../../src/config/render-config.js';
import { GOOD, load } from './documents.js';

type Fields = Record<string, unknown>;

interface Draft extends Fields {
  metadata: Fields;
  spec: {
    watchedResources: Record<string, Fields>;
    snippets: Record<string, Fields>;
    components: Record<string, Fields>;
    outputs: Record<string, Fields>;
    check: Fields;
    extraContext: Fields;
  };
}

/** The good document as the API server has it: its one template file written out. */
function object(change: (draft: Draft) => void = () => undefined): Draft {
  const draft = readYaml(GOOD.replace('templateFile: note.eta', 'template: "a note\\n"')) as Draft;
  Object.assign(draft.metadata, { namespace: 'gate', uid: '1', generation: 4 });
  draft['status'] = { conditions: [] };
  change(draft);
  return draft;
}

function mistakesOf(change: (draft: Draft) => void, check?: CheckTemplate): readonly string[] {
  try {
    parseConfigObject(object(change), check);
    return [];
  } catch (error) {
    if (error instanceof ConfigError) return objectMistakes(error.diagnostics);
    throw error;
  }
}

/** Without the places of templates, which are other ones. */
function plain(config: RenderConfig): unknown {
  return JSON.parse(
    JSON.stringify(config, (key, value: unknown) => (key === 'file' || key === 'firstLine' ? 0 : value)),
  );
}

describe('a RenderConfig object', () => {
  it('gives the same configuration as its file', () => {
    expect(plain(parseConfigObject(object()))).toEqual(plain(load(GOOD)));
  });

  it('has its fields for the places of its templates', () => {
    const { components } = parseConfigObject(object());
    const places = components.map(({ template: { file, firstLine } }) => [file, firstLine]);
    expect(places).toEqual([
      ['spec.components.lines.template', 1],
      ['spec.components.routes.template', 1],
    ]);
  });

  it('never leads to a file', () => {
    const said = mistakesOf(({ spec }) => {
      spec.snippets['note'] = { templateFile: '/etc/passwd' };
    });
    expect(said).toEqual([
      'spec.snippets.note.templateFile: "/etc/passwd" names a file, and in the cluster there is none: put the text into template (`rendergate config --inline` does it, and `--as-values` for Helm)',
    ]);
  });

  it('is told all its mistakes at once: field, what was expected, nearest name, line of the template', () => {
    const check: CheckTemplate = ({ text }) =>
      text.includes('publish') ? [{ line: 1, column: 4, message: 'no good' }] : [];
    const said = mistakesOf(({ spec }) => {
      const { routes, lines } = spec.components as { routes: Fields; lines: Fields };
      lines['consume'] = ['routes'];
      lines['optionalConsumes'] = ['rutes'];
      routes['kind'] = 'txt';
      spec.check['timeout'] = '5 parsecs';
    }, check);
    expect(said).toEqual([
      'spec.components.routes.kind: "txt" is not one of haproxy, map, crtList, text, yaml, json, resources; did you mean "text"?',
      'spec.components.lines.consume: there is no such field; did you mean "consumes"?',
      'spec.check.timeout: "5 parsecs" is not a duration from 100ms to 60s, such as 250ms, 8s or 1m',
      'spec.components.lines.optionalConsumes[0]: no component writes the group "rutes"; did you mean "routes"?',
      'spec.components.routes.template, line 1, column 4: no good',
      ">    1 | <% shared.publish('route', item.metadata.name, 1); %>",
      '     2 | ',
    ]);
  });

  it('that is wrong all over fits on one screen', () => {
    const said = mistakesOf(({ spec }) => {
      for (let at = 0; at < 100; at++) spec.components[`c${at}`] = { group: 'x', source: `nobody${at}`, template: '' };
    });
    expect(said.length).toBeLessThanOrEqual(17);
    expect(said.at(-1)).toMatch(/^and \d+ more$/);
    expect(said.join('\n').length).toBeLessThan(1_500);
  });

  it('may be no object at all', () => {
    for (const value of [{}, { spec: null }, { spec: [] }, { apiVersion: 1, kind: {}, metadata: 'x', spec: 'y' }])
      expect(() => parseConfigObject(value)).toThrow(ConfigError);
    expect(mistakesOf((draft) => Object.assign(draft.spec.extraContext, { text: 'x'.repeat(1_600_000) }))).toEqual([
      'spec: is larger than 1572864 characters',
    ]);
  });
});
