import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { parse, stringify } from 'yaml';
import { loadCheckedConfig, parseCheckedObject } from '../../src/app/load.js';
import { reviewScope } from '../../src/app/review-scope.js';
import { inlineDocument } from '../../src/config/inline-config.js';
import { ConfigError, type RenderConfig } from '../../src/config/render-config.js';
import { API_VERSION, KIND } from '../../src/config/schema/schema.js';
import { loadRenderConfig } from '../../src/tools/config-loader.js';
import { configFiles } from '../support/config-files.js';
import { makeScratch } from '../support/scratch.js';

const HEAD = { apiVersion: API_VERSION, kind: KIND, metadata: { name: 'test' } };
const CODE = 'export const port = 80;\n';
const scratch = makeScratch();
const file = join(scratch.path, 'rendergate.yaml');
writeFileSync(join(scratch.path, 'ports.js'), CODE);
afterAll(() => scratch.remove());

function documentOf(modules: object, code = "import { port } from 'ports'"): Record<string, unknown> {
  const outputs = { 'haproxy.cfg': { kind: 'text', template: `\n<% ${code} %>` } };
  return { ...HEAD, spec: { watchedResources: {}, components: {}, modules, outputs } };
}

function load(document: object): RenderConfig {
  writeFileSync(file, stringify(document));
  return loadCheckedConfig(file);
}

function mistakes(document: Record<string, unknown>): string[] {
  try {
    parseCheckedObject(document);
    return [];
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error.diagnostics.map(({ field, line, message }) => `${field}:${line}: ${message.split('\n')[0]}`);
  }
}

describe('a module file', () => {
  it('is installed with the configuration, and inlined for a cluster', () => {
    const config = load(documentOf({ ports: { file: 'ports.js' } }));
    expect(configFiles(file, config).slice(1)).toEqual([{ path: 'ports.js', text: CODE }]);
    expect(parseCheckedObject(parse(inlineDocument(loadRenderConfig(file)))).modules).toMatchObject([
      { name: 'ports', source: { text: CODE, file: 'spec.modules.ports.code' } },
    ]);
  });
});

describe('with extends', () => {
  const extending = (modules: object): Record<string, unknown> => {
    const snippets = 'mine' in modules ? { 'extra-global': { template: "<% import 'mine' %>" } } : {};
    return { ...HEAD, spec: { extends: 'shipped-current', modules, snippets } };
  };
  const [first] = load(extending({})).modules ?? [];
  if (first === undefined) throw new Error('the shipped configuration has no module');
  const { name, source } = first;

  it('an added module can import a shipped one, and other Ingress classes still bypass the webhook', () => {
    const config = load(extending({ mine: { code: `import * as all from '${name}';` } }));
    expect(configFiles(file, config).map(({ path }) => path)).toEqual(['rendergate.yaml']);
    expect(reviewScope(config).families.map(({ canBypass }) => canBypass)).toEqual([true, true]);
  });

  it('code replaces an inherited file, and then no Ingress bypasses the webhook', () => {
    const code = `${source.text}export const added = 1;`;
    const config = parseCheckedObject(extending({ [name]: { code, language: source.language } }));
    expect(config.modules?.[0]?.source.text).toBe(code);
    expect(reviewScope(config).families.map(({ canBypass }) => canBypass)).toEqual([false, false]);
  });

  it('removing a module breaks the shipped imports when it loads', () => {
    const message = `"${name}" is not in spec.modules`;
    expect(mistakes(extending({ [name]: null }))).toContainEqual(expect.stringContaining(message));
  });

  it('a replacement inherits the exports that it lacks, and no others', () => {
    expect(mistakes(extending({ [name]: { code: '' } }))).toEqual([]);
    const importing = extending({ [name]: { code: '' }, mine: { code: `import { other } from '${name}';` } });
    expect(mistakes(importing)).toContainEqual(expect.stringContaining(`"${name}" does not export "other"`));
  });
});

describe('mistakes', () => {
  it.each([
    ["import { port } from 'prots'", 'module "prots" is not in spec.modules; did you mean "ports"?'],
    ["import { prot } from 'ports'", 'module "ports" does not export "prot"; did you mean "port"?'],
    ["import { item } from 'rendergate'", 'pass it from the template as an argument'],
    ["import port from 'ports'", "write import { port } from 'ports'"],
    ["if (item) { import { port } from 'ports' }", 'an import must be outside any block'],
    ["import { port } from 'ports'; const port = 1", 'has already been declared'],
  ])('in a template: %s', (code, message) => {
    const found = mistakes(documentOf({ ports: { code: CODE } }, code));
    expect(found).toEqual([expect.stringContaining(message)]);
    expect(found[0]).toContain('.template:2: ');
  });

  it.each([
    [{ ports: {} }, 'needs either code'],
    [{ ports: { file: 'ports.js' } }, 'put the text into code'],
    [{ ports: { code: '\nconst = 1' } }, 'spec.modules.ports.code:2: the module does not compile'],
    [{ ports: { code: 'export default 1' } }, 'only named exports'],
    [{ ports: { code: "export { text } from 'rendergate'" } }, 'import the names, then export them'],
    [{ ports: { code: `${CODE}import 'ports'` } }, 'import cycle: ports -> ports'],
    [{ ports: { code: CODE }, rendergate: { code: CODE } }, 'reserved'],
  ])('in a module are reported once: %j', (modules, message) => {
    expect(mistakes(documentOf(modules))).toEqual([expect.stringContaining(message)]);
  });

  it('name each member of a cycle', () => {
    const modules = { a: { code: "import './b.js'" }, b: { code: "import 'a'" }, c: { code: "import 'a'" } };
    expect(mistakes(documentOf(modules, "import 'c'"))).toEqual([
      expect.stringContaining('spec.modules.a.code:1: import cycle: a -> b -> a'),
      expect.stringContaining('spec.modules.b.code:1: import cycle: b -> a -> b'),
    ]);
  });

  it('in inline code have the line of the document', () => {
    const document = documentOf({ ports: { code: `${CODE}let count;\n` } });
    const line =
      stringify(document)
        .split('\n')
        .findIndex((text) => text.includes('let count')) + 1;
    expect(() => load(document)).toThrow(`${file}:${line}:9: spec.modules.ports.code:`);
  });
});
