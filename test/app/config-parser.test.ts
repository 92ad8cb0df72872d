import { describe, expect, it } from '@jest/globals';
import { ConfigParser } from '../../src/app/accepted/config-parser.js';
import { ConfigError } from '../../src/config/render-config.js';
import { memoryReader } from '../../src/config/source/read-files.js';

const DOCUMENT = `apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata: { name: small }
spec:
  watchedResources:
    ingresses: { apiVersion: networking.k8s.io/v1, kind: Ingress, resource: ingresses, review: true }
  modules: { lib: { directory: lib } }
  components:
    lines: { sources: [ingresses], group: lines, kind: text, template: x }
  outputs:
    haproxy.cfg: { kind: text, templateFile: main.eta }
`;
const FILES = {
  'main.eta': "<%~ group('lines') %>",
  'lib/a.js': 'export const a = 1;',
  'lib/b.js': 'export const b = 2;',
};

/** The configuration or the error. A file with the text `undefined` is missing. */
function outcomeOf(parser, { text = DOCUMENT, file = 'rendergate.yaml', files = {} } = {}) {
  const texts = Object.entries({ ...FILES, ...files }).filter(([, content]) => content !== undefined);
  try {
    return parser.parse(text, file, memoryReader(texts, 'is not there')).config;
  } catch (error) {
    return error;
  }
}

const CHANGES = [
  ['another document', { text: DOCUMENT.replace('small', 'other') }],
  ['another template', { files: { 'main.eta': "defaults <%~ group('lines') %>" } }],
  ['a missing template', { files: { 'main.eta': undefined } }],
  ['a template that does not compile', { files: { 'main.eta': '<% if ( { %>' } }],
  ['another module', { files: { 'lib/a.js': 'export const a = 3;' } }],
  ['an added module', { files: { 'lib/c.js': 'export const c = 3;' } }],
  ['a removed module', { files: { 'lib/b.js': undefined } }],
];

describe('ConfigParser', () => {
  it.each(CHANGES)('answers as a new parser does after %s, and after the change is undone', (_, change) => {
    const parser = new ConfigParser();
    const original = outcomeOf(parser);
    expect(original).toMatchObject({ name: 'small' });
    const changed = outcomeOf(parser, change);
    expect(changed).not.toEqual(original);
    expect(changed).toEqual(outcomeOf(new ConfigParser(), change));
    expect(outcomeOf(parser)).toEqual(original);
  });

  it.each(CHANGES)('parses %s only once', (_, change) => {
    const parser = new ConfigParser();
    expect(outcomeOf(parser, change)).toBe(outcomeOf(parser, change));
  });

  it('names the new path of a document with a mistake', () => {
    const parser = new ConfigParser();
    const text = `${DOCUMENT}  unknown: 1\n`;
    expect(outcomeOf(parser, { text })).toBeInstanceOf(ConfigError);
    expect(outcomeOf(parser, { text, file: 'moved.yaml' }).message).toContain('moved.yaml:12:');
  });
});
