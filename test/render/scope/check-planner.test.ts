import { describe, expect, it, jest } from '@jest/globals';
import { type CheckSettings, type OutputKind, USUAL_COMMAND } from '../../../src/config/render-config.js';
import { type ChunkTree, treeOf } from '../../../src/render/output/chunk-tree.js';
import { type Outputs, type OutputTree, textPiece } from '../../../src/render/output/output-tree.js';
import { CheckPlanner } from '../../../src/render/scope/check-planner.js';
import { ScopeIndex } from '../../../src/render/scope/scope-index.js';
import { output, renderConfig } from '../../support/render-config.js';

/** Chunks by `group:key`, and the template's own text as `head`. */
type Parts = Readonly<Record<string, string | undefined>>;

const HEAD = `global
  fd-hard-limit 2
frontend web
  bind :443 ssl crt-list list
  http-request set-var(txn.b) path,map_str(paths.map)
`;
const inBlock = (start: string, end: string): string => HEAD.replace(/ +bind.*/, `${start}\n$&\n${end}`);
const BASE: Parts = {
  head: HEAD,
  ...Object.fromEntries(
    ['a', 'b', 'c'].flatMap((key) => [
      [`cfg:${key}`, `backend ${key}`],
      [`map:${key}`, `/${key} ${key}`],
      [`list:${key}`, `certs/${key}.pem ${key}.example`],
      [`certs:${key}.pem`, key],
    ]),
  ),
};

function outputsOf(parts: Parts): Outputs {
  const tree = (group: string): ChunkTree =>
    treeOf(
      Object.keys(parts)
        .filter((key) => key.startsWith(`${group}:`) && parts[key] !== undefined)
        .sort()
        .map((key) => ({ key: key.slice(group.length + 1), text: `${parts[key]}\n`, owner: '' })),
    );
  const file = (name: string, kind: OutputKind, group: string, ...texts: string[]): OutputTree => ({
    kind: 'file',
    spec: output(name, '', kind),
    pieces: [...texts.map(textPiece), { kind: 'group', tree: tree(group) }],
  });
  const trees: OutputTree[] = [
    file('haproxy.cfg', 'haproxy', 'cfg', parts['head'] ?? ''),
    file('paths.map', 'map', 'map'),
    file('list', 'crtList', 'list'),
    ...(parts['script'] ? [file('a.lua', 'text', 'none', parts['script'])] : []),
    { kind: 'directory', spec: output('certs/', ''), files: tree('certs') },
  ];
  return new Map(trees.map((one) => [one.spec.name, one]));
}

function planned(accepted: Parts, change: Parts, settings: Partial<CheckSettings> = {}) {
  const planner = new CheckPlanner({ ...renderConfig().check, command: USUAL_COMMAND, scope: 'change', ...settings });
  planner.accept(outputsOf(BASE));
  planner.accept(outputsOf({ ...BASE, ...accepted }));
  const render = { outputs: outputsOf({ ...BASE, ...accepted, ...change }) };
  const plan = planner.plan(render);
  const files = new Map(planner.files(render, plan.scope).map(({ name, text }) => [name, text]));
  const keys = (name: string, pattern: RegExp): string => files.get(name)?.match(pattern)?.join('') ?? '';
  return {
    ...plan,
    planner,
    render,
    files,
    backends: keys('haproxy.cfg', /(?<=^backend )\S*/gm),
    paths: keys('paths.map', /(?<=^\/)./gm),
    entries: keys('list', /(?<=^certs\/)./gm),
    certificates: [...files.keys()].flatMap((name) => name.split('/')[1] ?? []).join(' '),
  };
}

const backend = (name: string, line: string): Parts => ({ [`cfg:${name}`]: `backend ${name}\n  ${line}` });

describe('a check of the change', () => {
  it('has the changed units and the default certificate', () => {
    const change = { 'cfg:d': 'backend d', 'map:d': '/d d', 'list:d': 'certs/d.pem', 'certs:d.pem': 'd' };
    expect(planned({}, change)).toMatchObject({
      scope: 'change',
      backends: 'd',
      paths: 'd',
      entries: 'ad',
      certificates: 'a.pem d.pem',
    });
  });

  it.each([
    'server s 127.0.0.1:1 track c/s',
    'http-request track-sc0 src table c',
    'http-request auth unless { http_auth(c) }',
    'http-request set-header X %{+Q}[src,table_conn_cnt(c)]',
    'acl busy sc_conn_cur(0,c) gt 1',
  ])('follows "%s" in both directions', (line) => {
    expect(planned({}, backend('a', line))).toMatchObject({ scope: 'change', backends: 'ac' });
    expect(planned(backend('a', line), { 'cfg:c': undefined })).toMatchObject({ scope: 'change', backends: 'a' });
  });

  it.each<[string, Parts, Parts, object]>([
    ['no id for a literal -u', {}, backend('a', 'acl x path -- -u'), { backends: 'a' }],
    [
      'no file for a literal',
      {},
      backend('a', 'http-request return string lf-file hdr file certs'),
      { certificates: 'a.pem' },
    ],
    ['a duplicate name', {}, { 'cfg:d': 'backend b' }, { backends: 'bb' }],
    ['a duplicate id', backend('a', 'id 7'), backend('c', 'id 07'), { backends: 'ac' }],
    ['the entries of a changed certificate', {}, { 'certs:c.pem': 'new' }, { entries: 'ac' }],
    [
      'the entries of a removed certificate',
      {},
      { 'certs:c.pem': undefined },
      { entries: 'ac', certificates: 'a.pem' },
    ],
    ['companion files', {}, { 'certs:c.pem.ocsp': 'x' }, { certificates: 'a.pem c.pem c.pem.ocsp' }],
    [
      'the files of a changed entry',
      { 'certs:ca': 'x' },
      { 'list:c': 'certs/c.pem [ca-file certs/ca verify required] !x' },
      { certificates: 'a.pem c.pem ca' },
    ],
    ['the next default certificate', {}, { 'list:a': '# none' }, { entries: 'b' }],
    ['the whole map for a new match type', {}, backend('a', 'acl x path,map_reg(paths.map) y'), { paths: 'abc' }],
    ['no map entry for a known match type', {}, backend('a', 'acl x path,map_str(paths.map) y'), { paths: '' }],
    [
      'the users of a changed map',
      backend('a', 'acl x path,map_reg(./paths.map) y'),
      { 'map:d': '/d( d' },
      { backends: 'a', paths: 'd' },
    ],
    ['no unrelated unknown line', backend('a', 'future b'), backend('c', 'retries 1'), { backends: 'c' }],
  ])('has %s', (_title, accepted, change, expected) => {
    expect(planned(accepted, change)).toMatchObject({ scope: 'change', ...expected });
  });

  it('skips the system CAs only if nothing uses the HTTP client', () => {
    const main = (accepted: Parts): string | undefined => planned(accepted, {}).files.get('haproxy.cfg');
    expect(main({})).toContain('httpclient.ssl.verify none');
    const withCas = (file: string): Parts => ({ 'cfg:c': `global\n  httpclient.ssl.ca-file ${file}` });
    expect(main(withCas('no-cas.pem'))).toContain('httpclient.ssl.verify none');
    expect(main(withCas('own.pem'))).not.toContain('httpclient.ssl.verify none');
    expect(main({ 'list:c': 'certs/c.pem [ocsp-update on]' })).toBe(HEAD);
  });

  it('maps lines back after the root has moved', () => {
    const { planner, render } = planned({}, { 'cfg:d': 'backend b', 'map:d': '/d d' });
    planner.accept(render.outputs);
    const text = "declared at haproxy.cfg:6, used at line 6, at line 1 of file 'paths.map', 127.0.0.1:6";
    expect(
      planner.restore(render, 'change', { severity: 'alert', file: 'haproxy.cfg', line: 7, mentions: [], text }),
    ).toMatchObject({
      line: 9,
      text: "declared at haproxy.cfg:7, used at line 7, at line 4 of file 'paths.map', 127.0.0.1:6",
    });
  });
});

describe('widening', () => {
  it.each<[string, Parts, Parts]>([
    ['shared-section', {}, { head: `${HEAD}  timeout client 1s\n` }],
    ['shared-section', {}, { 'cfg:bb': 'defaults' }],
    ['unknown-directive', {}, backend('a', 'future')],
    ['unknown-directive', {}, backend('a', 'acl x path,future y')],
    ['unknown-directive', backend('a', 'future x(c)'), backend('c', 'retries 1')],
    ['unknown-directive', {}, backend('a', 'acl x src in_table(c)')],
    ['unknown-directive', {}, backend('a', 'acl x path lower -f paths.map')],
    ['unknown-directive', {}, backend('a', 'stick on src ipmask(24) table c')],
    ['layout', { 'cfg:bb': '  retries 1' }, backend('c', 'retries 1')],
    ['layout', { ...backend('a', '.if 0'), ...backend('c', '.endif') }, backend('b', 'retries 1')],
    ['layout', { 'cfg:u': 'userlist u' }, { 'cfg:v': 'userlist u' }],
    ['capacity', backend('a', 'server s :1 check agent-check'), backend('c', 'server s :1 check')],
  ])('checks the text for %s (%#)', (reason, accepted, change) => {
    expect(planned(accepted, change)).toMatchObject({
      scope: 'text',
      reason,
      backends: 'abc',
      paths: 'abc',
      certificates: 'a.pem',
    });
  });

  it.each<[string, Parts, Parts, Partial<CheckSettings>]>([
    ['tls-settings', {}, { head: HEAD.replace('ssl', 'ssl ciphers x') }, {}],
    ['tls-settings', {}, { head: `global\n  ssl-default-bind-ciphers x\n${HEAD}` }, {}],
    ['tls-settings', { head: inBlock('.if 0', '.endif') }, { head: inBlock('.if 1', '.endif') }, {}],
    ['tls-settings', { head: inBlock('.if 1', '.endif') }, { head: inBlock('.if 1\n.else', '.endif') }, {}],
    ['tls-settings', { head: inBlock('.if 0', '.endif') }, { head: inBlock('.if 0\n.endif', '') }, {}],
    ['tls-settings', { head: `${HEAD}  disabled\n` }, { head: HEAD }, {}],
    ['unknown-directive', { head: `global\n  crt-base certs\n${HEAD}` }, {}, {}],
    ['unknown-directive', { 'cfg:d': 'backend "$NAME"' }, {}, {}],
    ['unknown-file', { head: HEAD.replace(' list', ' /etc/list') }, {}, {}],
    ['configured', {}, {}, { scope: 'full' }],
    ['custom-command', {}, {}, { command: ['true'] }],
  ])('checks everything for %s (%#)', (reason, accepted, change, settings) => {
    expect(planned(accepted, change, settings)).toMatchObject({ scope: 'full', reason, entries: 'abc' });
  });

  it('leaves out certificates if a conditional block without TLS settings is added', () => {
    const plan = planned({}, { head: `${HEAD}.if 1\n  bind :80\n.else\n  bind :81\n.endif\n` });
    expect(plan).toMatchObject({ scope: 'text', reason: 'shared-section', entries: 'a' });
  });

  it('keeps the certificate of an unchanged server in a check of the text', () => {
    const plan = planned(backend('b', 'server s :1 ssl crt certs/c.pem'), backend('a', 'future'));
    expect(plan).toMatchObject({ scope: 'text', entries: 'a', certificates: 'a.pem c.pem' });
  });

  it('does not parse the backends that refer to a changed shared section', () => {
    const tracking = 'http-request track-sc0 src table web';
    const factsOf = jest.spyOn(ScopeIndex.prototype, 'factsOf');
    const plan = planned(
      { ...backend('a', tracking), ...backend('b', 'server s :1 ssl crt certs/c.pem') },
      { head: `${HEAD}  timeout client 1s\n` },
    );
    const parsed = factsOf.mock.calls.map(([{ text }]) => text);
    factsOf.mockRestore();
    expect(plan).toMatchObject({ scope: 'text', backends: 'abc', certificates: 'a.pem c.pem' });
    expect(parsed.filter((text) => text.includes(tracking))).toEqual([]);
  });

  it('checks the text for raw lines', () => {
    const { planner, render } = planned({}, {});
    expect(planner.plan({ ...render, hasRawLines: true })).toMatchObject({ scope: 'text', reason: 'raw-lines' });
  });
});

describe('a Lua script', () => {
  const loaded = (comment: string): Parts => ({
    head: HEAD.replace('global\n', `global\n  lua-load-per-thread a.lua ${comment}\n`),
    script: '-- one',
  });
  const user = backend('b', 'http-request lua.act x if { lua.fetch,lua.convert -m found }');

  it('is in the check of a change if it is declared self-contained', () => {
    const { scope, backends, files } = planned(loaded('# self-contained'), user);
    expect([scope, backends, files.get('a.lua')]).toEqual(['change', 'b', '-- one']);
    expect(planned(loaded(''), user).scope).toBe('full');
  });

  it('can appear and disappear without a check of every certificate', () => {
    const script = loaded('# self-contained');
    const added = planned({}, script);
    const removed = planned(script, { head: HEAD, script: undefined });
    expect([added.files.get('a.lua'), removed.files.has('a.lua')]).toEqual(['-- one', false]);
    for (const check of [added, removed]) expect(check).toMatchObject({ scope: 'text', certificates: 'a.pem' });
  });

  it('is checked with all its users when it changes, or is no longer loaded', () => {
    const accepted = { ...loaded('# self-contained'), ...user };
    for (const change of [{ script: '-- two' }, { head: HEAD }])
      expect(planned(accepted, change)).toMatchObject({ scope: 'text', backends: 'abc' });
  });
});

describe('a profile', () => {
  const profiles = {
    'cfg:a': 'backend a from p',
    'cfg:b': 'backend b from p',
    'cfg:c': 'backend c from q',
    'cfg:P': 'defaults p\n  http-request set-var(txn.x) path,map_str(other.map)',
    'cfg:Q': 'defaults q\n  mode http',
  };
  const checked = (change) => {
    const { scope, backends, files } = planned(profiles, change);
    return [
      scope,
      backends,
      files
        .get('haproxy.cfg')
        .match(/(?<=^defaults ).*/gm)
        ?.join(''),
    ];
  };

  it('is checked only with the backends that inherit from it', () => {
    expect(checked({ 'cfg:d': 'backend d from p' })).toEqual(['change', 'd', 'p']);
    expect(checked({ 'cfg:P': 'defaults p\n  mode tcp' })).toEqual(['change', 'ab', 'p']);
    expect(checked({ 'cfg:R': 'defaults r\n  mode http', 'cfg:c': 'backend c from r' })).toEqual(['change', 'c', 'r']);
    expect(checked({ 'cfg:Q': undefined })).toEqual(['change', 'c', undefined]);
  });

  it('counts as shared while a proxy without `from` can follow it', () => {
    expect(checked({ 'cfg:d': 'backend d' })).toEqual(['change', 'd', 'pq']);
    expect(checked({ 'cfg:d': 'backend d', 'cfg:Q': 'defaults q\n  mode tcp' })[0]).toBe('text');
  });
});

describe('a review on top of admitted changes', () => {
  const first = { ...BASE, 'cfg:x': 'backend x' };
  const second = { ...first, 'cfg:y': 'backend y' };
  const backendsChecked = (planner, parts, includesLedger) => {
    const render = { outputs: outputsOf(parts), includesLedger };
    const [main] = planner.files(render, planner.plan(render).scope);
    return main.text.match(/(?<=^backend ).*/gm).join('');
  };
  const afterFirst = () => {
    const { planner, render } = planned({}, { 'cfg:x': 'backend x' });
    planner.admit(render);
    return planner;
  };

  it('does not check a change again that has passed', () => {
    expect(backendsChecked(planned({}, {}).planner, second, true)).toBe('xy');
    expect(backendsChecked(afterFirst(), second, true)).toBe('y');
  });

  it('checks an admitted change that it clashes with', () => {
    expect(backendsChecked(afterFirst(), { ...first, 'cfg:y': 'backend x' }, true)).toBe('xx');
  });

  it('is compared with the accepted root if it leaves out the ledger, or once the root has moved', () => {
    const planner = afterFirst();
    expect(backendsChecked(planner, second, false)).toBe('xy');
    planner.accept(outputsOf({ ...BASE, 'cfg:y': 'backend y' }));
    expect(backendsChecked(planner, second, true)).toBe('x');
  });
});
