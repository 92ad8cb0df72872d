import { describe, expect, it } from '@jest/globals';
import type { ApplySettings } from '../../../src/config/render-config.js';
import { readDocuments, ResourceFault } from '../../../src/render/output/resource-documents.js';
import { interpolate } from '../../../src/template/interpolate.js';

const ALLOWED: ApplySettings = {
  kinds: [
    { apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' },
    { apiVersion: 'v1', kind: 'Secret', resource: 'secrets' },
    { apiVersion: 'example.com/v1', kind: 'Route', resource: 'routes' },
  ],
  namespaces: ['edge'],
  conflicts: 'report',
  resyncMs: 1_000,
};

const head = (name = 'a', more = ''): string =>
  `---\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${more}`;
const fault = (text: string): { line: number; reason: string } => {
  try {
    readDocuments(text, ALLOWED);
  } catch (error) {
    if (error instanceof ResourceFault) return { line: error.line, reason: error.reason };
    throw error;
  }
  return { line: -1, reason: 'none' };
};

describe('the documents of a text', () => {
  it('are read with their identity, in order; empty ones are passed over', () => {
    const text = `# of one site\n${head('a', '  namespace: edge\ndata: { k: "1" }\n')}---\n# nothing\n${head('b')}`;
    expect(readDocuments(text, ALLOWED)).toEqual([
      expect.objectContaining({ resource: 'configmaps', namespace: 'edge', name: 'a' }),
      expect.objectContaining({ namespace: undefined, name: 'b', text: expect.stringContaining('"kind":"ConfigMap"') }),
    ]);
  });

  it.each([
    ['a text that would go on in the document before', 'apiVersion: v1\n', 0, /begins without ---/],
    ['what is not valid YAML', `${head()}data: [\n`, 6, /not valid YAML/],
    ['a field that is there twice', `${head()}kind: ConfigMap\n`, 5, /duplicated mapping key/],
    ['no object', '---\n- a\n', 1, /not an object/],
    ['no apiVersion', '---\nkind: ConfigMap\n', 1, /no apiVersion/],
    ['no kind', '---\napiVersion: v1\n', 1, /no kind/],
    ['no metadata', '---\napiVersion: v1\nkind: ConfigMap\n', 1, /no metadata/],
    ['no name', '---\napiVersion: v1\nkind: ConfigMap\nmetadata: {}\n', 1, /no metadata.name/],
    [
      'another kind',
      head().replace('ConfigMap', 'Role'),
      2,
      /"Role" of "v1" is not among spec.apply.kinds \(ConfigMap/,
    ],
    ['another namespace', head('a', '  namespace: kube-system\n'), 5, /"kube-system" is not among/],
    ['a name that is a path', head('a/b'), 4, /is not a valid name/],
    ['a name of our own', head('rendergate-applied'), 4, /reserved for rendergate/],
    ['the uid of another object', head('a', '  uid: x\n'), 5, /metadata."uid" can't be set/],
    ['our own label', head('a', '  labels: { rendergate.dev/applied-by: x }\n'), 1, /reserved for rendergate/],
    ['an alias that multiplies', head('a', `x: &x [${'"y",'.repeat(999)}]\nz: [${'*x,'.repeat(999)}]\n`), 0, /MiB/],
  ])('refuse %s, and say where', (_, text, line, reason) => {
    const found = fault(text);
    expect(found).toEqual({ line, reason: expect.stringMatching(reason) });
  });

  const MIB = 1024 * 1024;
  const base64 = (bytes: number): string => Buffer.alloc(bytes, 'x').toString('base64');
  const object = (apiVersion: string, kind: string, fields: object): string =>
    `---\n${JSON.stringify({ apiVersion, kind, metadata: { name: 'a' }, ...fields })}\n`;

  it.each([
    [
      'a ConfigMap',
      (bytes: number) => object('v1', 'ConfigMap', { data: { k: 'ä'.repeat(8), l: 'x'.repeat(bytes - 16) } }),
    ],
    [
      'a ConfigMap of bytes',
      (bytes: number) => object('v1', 'ConfigMap', { data: { k: 'x' }, binaryData: { l: base64(bytes - 1) } }),
    ],
    ['a Secret', (bytes: number) => object('v1', 'Secret', { data: { k: base64(bytes - 9), l: base64(9) } })],
    [
      'a Secret with text',
      (bytes: number) =>
        object('v1', 'Secret', { data: { k: base64(99), l: base64(bytes - 1) }, stringData: { k: 'x' } }),
    ],
  ])('may be %s whose values take 1 MiB when they are decoded, and no byte more', (_, of) => {
    expect(readDocuments(of(MIB), ALLOWED)).toHaveLength(1);
    expect(fault(of(MIB + 1))).toEqual({
      line: 0,
      reason: expect.stringMatching(/^the values of the \w+ take more than 1 MiB/),
    });
  });

  it('may be another object of up to 1.5 MiB as JSON', () => {
    const route = (bytes: number): string => object('example.com/v1', 'Route', { spec: 'x'.repeat(bytes) });
    const frame = JSON.stringify(JSON.parse(route(0).slice(4))).length;
    expect(readDocuments(route(1.5 * MIB - frame), ALLOWED)).toHaveLength(1);
    expect(fault(route(1.5 * MIB - frame + 1)).reason).toMatch(/more than 1.5 MiB as JSON/);
  });
});

describe('safe interpolation into resources', () => {
  const HOSTILE = [
    'plain', '', ' ', '---', '\n---\nkind: Role', 'a: b', 'a #b', '# c', ': x', ', evil: 1, b: ', '"', "'", "', evil: 1, b: '",
    '", "evil": "1', '} , {', '[1]', '&a *a !!x', '\u0085evil: 1', '\u2028evil: 1', 'https://example.com:443/a', '\ttab', 'x:',
    '*', '|', '> ', '%YAML', '\ufeff', '\u0000', '{{x}}', 'null', 'true', '1e3', '\\', '\\"', '\\u0022', '? x', '- y',
  ]; // prettier-ignore
  const around = (place: string): string => head('a', `data:\n${place}\n  last: end\n`);

  it.each([
    ['after a key', '  k: %', (value: string) => ({ k: value })],
    ['in a flow', '  k: { a: %, b: [%] }', (value: string) => ({ k: { a: value, b: [value] } })],
    ['as a list item', '  k:\n    - %\n    - x', (value: string) => ({ k: [value, 'x'] })],
    ['as a key', '  %: v', (value: string) => ({ [value]: 'v' })],
  ])('writes the very value %s', (_, place, expected) => {
    for (const value of HOSTILE.filter((one) => one !== 'last')) {
      const [document] = readDocuments(around(place.replaceAll('%', interpolate(value, 'resources'))), ALLOWED);
      expect(JSON.parse(document?.text ?? '')).toMatchObject({ data: { ...expected(value), last: 'end' } });
    }
  });

  it.each([
    ['double quotes', '  k: "p-%"'],
    ['single quotes', "  k: 'p-%'"],
    ['plain text', '  k: p-%'],
    ['double quotes in a flow', '  k: {a: "p-%", b: ["p-%"]}'],
    ['single quotes in a flow', "  k: {a: 'p-%', b: ['p-%']}"],
    ['plain text in a flow', '  k: {a: p-%, b: [p-%]}'],
    ['a literal block', '  k: |\n    % and\n    %'],
    ['a comment', '  k: x # %'],
  ])('opens no field and no document where the template puts it into %s', (_, place) => {
    const shape = (value: unknown): unknown => {
      if (typeof value !== 'object' || value === null) return typeof value;
      return Object.entries(value).map(([key, below]) => [key, shape(below)]);
    };
    const [plain] = readDocuments(around(place.replaceAll('%', 'plain')), ALLOWED);
    for (const value of HOSTILE) {
      const text = around(place.replaceAll('%', interpolate(value, 'resources')));
      let documents;
      try {
        documents = readDocuments(text, ALLOWED);
      } catch (error) {
        expect(error).toBeInstanceOf(ResourceFault);
        continue;
      }
      expect(documents).toHaveLength(1);
      expect(shape(JSON.parse(documents[0]?.text ?? ''))).toEqual(shape(JSON.parse(plain?.text ?? '')));
    }
  });

  it('writes numbers and booleans as such, and refuses what is no scalar', () => {
    expect([80, true, 7n].map((value) => interpolate(value, 'resources'))).toEqual(['80', 'true', '7']);
    expect(interpolate('80', 'resources')).toBe('"80"');
    for (const value of [null, undefined, {}, [], Number.NaN, Number.POSITIVE_INFINITY, '\ud800'])
      expect(() => interpolate(value, 'resources')).toThrow(/value/);
  });
});
