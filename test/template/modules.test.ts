import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { ModuleSpec } from '../../src/config/render-config.js';
import { RenderHost } from '../../src/render/host/render-host.js';
import type { TracedFault } from '../../src/render/protocol/messages.js';
import { compileModule } from '../../src/template/modules/compile-module.js';
import { component, renderConfig, site, snippet } from '../support/render-config.js';
import { renderReview } from '../support/rooted-host.js';
import { type CaseResult, renderCases } from './rendered-cases.js';

function moduleOf(name: string, text: string): ModuleSpec {
  return { name, source: { name: `${name} (module)`, text, file: `modules/${name}.js`, firstLine: 1 } };
}

describe('state that freezing cannot reach does not compile', () => {
  it.each([
    ['let n = 0;', 'let'],
    ['export var n = 0;', 'var'],
    ['{ var n = 0; }', 'a statement'],
    ['const next = ((n) => () => n++)(0);', 'the result of a call'],
    ['const table = { a: [true ? null ?? counter()?.next : 0] };', 'the result of a call'],
    ['const copy = { ...counter() };', 'the result of a call'],
    ['const next = counter``;', 'a tagged template'],
    ['const next = (0, counter());', 'this expression'],
    ['const { next = counter() } = {};', 'destructuring'],
    ['const next = { get a() { return counter(); } }.a;', 'a getter or setter'],
    ['const all = [...{ [Symbol.iterator]: counters }];', 'a computed key'],
    ['const child = { "__proto__": { n: 0 } };', '__proto__'],
    ['const cache = new Map();', 'an object created with new'],
    ['const word = /a/g;', 'a regular expression with the g or y flag'],
    ['const words = [/a/y];', 'a regular expression with the g or y flag'],
    ['export class A { static n = 0; }', 'a class'],
    ['const A = class { static #n = 0; };', 'a class'],
    ['function* numbers() {}', 'a generator'],
    ['const f = async () => 1;', 'an async function'],
    ['const f = () => import.meta;', 'a meta property'],
  ])('%s', (code, what) => {
    const compile = (): unknown => compileModule(moduleOf('m', `// first\n${code}`).source);
    expect(compile).toThrow(`: ${what} is not allowed`);
    expect(compile).toThrow('modules/m.js:2:');
  });

  it('a name of the generated code', () => {
    expect(() => compileModule(moduleOf('m', 'function f() { \\u005f_module_f = 1; }').source)).toThrow('reserved');
  });
});

/** Each module exports `run`. */
const MUTATIONS = {
  'nested-object': 'const a = { b: [{ n: 0 }] }; export const run = () => a.b[0].n++;',
  array: 'const a = []; export const run = () => a.push(1);',
  'function-property': 'export function run() { return run.n = 1; }',
  'method-property': 'const a = { f() {} }; export const run = () => a.f.n = 1;',
  'function-prototype': 'function f() {} export const run = () => f.prototype.n = 1;',
  'function-name': 'function f() {} export const run = () => f = 1;',
  'imported-name': "import { text } from 'rendergate'; export const run = () => text = 1;",
  'helper-property': "import { text } from 'rendergate'; export const run = () => text.n = 1;",
  namespace: "import * as all from 'words'; export const run = () => all.n = 1;",
  'global-name': 'export const run = () => Map = 1;',
  'last-index': 'const a = /a/; export const run = () => a.lastIndex = 1;',
  'regex-compile': "const a = /a/; export const run = () => a.compile('b').source;",
  arguments: 'export const run = () => arguments[0] = 1;',
  'while-loading': 'const a = {}, b = `${a.cache = new Map()}`; export const run = () => 1;',
};

const WORDS = `/** @type {import('./other.js').Table} */
import { text } from 'rendergate'
const NAMES = ['a', 'b'], DASH = /-/
export const TABLE = { expected: \`one of \${NAMES.join('|')}\`, line }
function line(value) { return text\`set \${value}\` }
export const undash = (value) => DASH.test(value) && value.replace(DASH, '').split(DASH).join('')
export const counter = () => { const seen = new Map(); return () => seen.set(seen.size, 1).size }
export const visible = () => [typeof item, typeof resources, typeof extraContext, typeof Date, typeof this].join()
export { line as setting } // last`;

const SETTING = "<% import { setting as set } from 'words' %>\n<%~ set('a b') %>";
const COUNTER = "<% import { counter } from 'words'; const next = counter(); %><%= next() %><%= next() %>";
const USES = {
  'a function': [SETTING, 'set a b'],
  'the quoting of the output kind': [{ text: SETTING, kind: 'haproxy' }, "set 'a b'"],
  'a table, before its import': ["<%= all.TABLE.expected %><% import * as all from 'words'; %>", 'one of a|b'],
  'a frozen regular expression': ["<% import {\n undash,\n} from 'again'; %><%= undash('a-b-c') %>", 'abc'],
  'state within a call': [COUNTER, '12'],
  'fresh state in the next instance': [COUNTER, '12'],
  'an import in a snippet': ["<%~ snippet('setting') %>", 'set a b'],
  'no ambient input': ["<% import { visible } from 'words' %><%= visible() %>", Array(5).fill('undefined').join()],
} as const;

describe('in the render thread', () => {
  let results: Readonly<Record<string, CaseResult>>;

  beforeAll(async () => {
    const sources = { ...MUTATIONS, words: WORDS, again: "import { undash } from './words.js'; export { undash };" };
    results = await renderCases<string>(
      Object.fromEntries([
        ...Object.keys(MUTATIONS).map((name) => [name, `<% import { run } from '${name}'; run(); %>`]),
        ...Object.entries(USES).map(([name, [template]]) => [name, template]),
      ]),
      {
        modules: Object.entries(sources).map(([name, text]) => moduleOf(name, text)),
        snippets: [snippet('setting', SETTING)],
      },
    );
  });

  it.each(Object.keys(MUTATIONS))('a write throws: %s', (name) => {
    expect(results[name]?.fault).toMatch(/^TypeError: .*(read only|not extensible|constant|compile is not a function)/);
  });

  it.each(Object.entries(USES))('a template gets %s', (name, [, text]) => {
    expect(results[name]).toEqual({ text: `${text}\n`, fault: undefined });
  });
});

describe('faults', () => {
  const checks = `import { fail, text } from 'rendergate';
export function line({ spec }, resources) {
  if (spec.error) throw new Error(spec.error);
  if (spec.fail) fail(spec.fail, 'is wrong', spec.options);
  if (spec.leak) fail('spec.leak', 'is wrong', { value: resources.secrets.list()[0].spec.line });
  return text\`\${spec.line}\`;
}`;
  const secret = (spec: object): ReturnType<typeof site> => ({ ...site('key', spec), alias: 'secrets' });
  let host: RenderHost;
  let render: number;

  beforeAll(async () => {
    const template = "<% import { line } from 'checks'; %>\nset <%~ line(item, resources) %>\n";
    const config = renderConfig({
      watchedResources: renderConfig()
        .watchedResources.slice(0, 1)
        .flatMap((sites) => [{ ...sites, alias: 'secrets', kind: 'Secret' }, sites]),
      modules: [moduleOf('checks', checks)],
      components: [component('site', template, { sources: ['secrets', 'sites'] })],
    });
    host = new RenderHost({ config, objects: () => [secret({ line: 'password' }), site('a', { line: 'first' })] });
    const reply = await host.request('reconcile', { timeoutMs: undefined });
    if (reply.kind !== 'rendered') throw new Error(JSON.stringify(reply));
    render = reply.render;
    await host.request('accept', { render });
  });

  afterAll(() => host.close());

  async function faultOf(change: ReturnType<typeof site>): Promise<TracedFault | undefined> {
    const review = await renderReview(host, change);
    if (review.kind !== 'fault') throw new Error(JSON.stringify(review));
    return review.faults[0];
  }

  it('a checker finding names the field and the template line', async () => {
    const findings = [{ severity: 'alert' as const, file: 'out.txt', line: 2, text: 'bad', mentions: [] }];
    expect(await host.request('trace', { render, findings })).toMatchObject([
      { field: 'spec.line', template: { name: 'site', line: 2 } },
    ]);
  });

  it('a throw names the module line, whatever its message says', async () => {
    expect(await faultOf(site('a', { error: 'x\n  at f (template:site:1:1)' }))).toMatchObject({
      template: { name: 'checks (module)', file: 'modules/checks.js', line: 3, column: 3 },
      excerpt: expect.stringContaining('>    3 |   if (spec.error)'),
    });
  });

  it('fail() gives field, value, expected form and fix, and no code', async () => {
    const options = { value: 'a\nb', expected: 'a word', fix: 'remove it' };
    const fault = await faultOf(site('a', { fail: 'spec.x', options }));
    expect(fault).toMatchObject({ ...options, field: 'spec.x', text: 'is wrong', value: '"a\\nb"' });
    expect(fault?.excerpt).toBeUndefined();
    const other = await faultOf(site('a', { fail: 'spec.x', options: { ...options, value: 'c' } }));
    expect(other?.id).not.toBe(fault?.id);
  });

  it.each([
    ['spec.list[0]["a.b/c"]', '"x"'],
    ['spec.list[1]', '0'],
    ['spec.list', undefined],
    ['spec.missing.name', undefined],
    ['spec.constructor.name', undefined],
  ])('fail() looks up the value of %s', async (fail, value) => {
    expect((await faultOf(site('a', { fail, list: [{ 'a.b/c': 'x' }, 0] })))?.value).toBe(value);
  });

  it.each([
    ['looked up', secret({ fail: 'spec.line', line: 'password' })],
    ['given', secret({ fail: 'spec.line', line: 'password', options: { value: 'password', fix: 'change it' } })],
    ['read by another object', site('a', { leak: true })],
  ])('fail() hides a value of a Secret that is %s', async (_how, change) => {
    const fault = await faultOf(change);
    expect(fault?.text).toBe('is wrong');
    expect(JSON.stringify(fault)).not.toContain('password');
  });
});
