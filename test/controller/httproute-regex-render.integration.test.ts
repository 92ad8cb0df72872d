import { describe, expect, it } from '@jest/globals';

import {
  backendRef,
  deleted,
  gateway,
  gatewayClass,
  HTTP_LISTENER,
  httpRoute,
  openCluster,
  prefixRule,
} from './gateway-support.js';
import { service } from '../support/objects.js';

const regex = (value: unknown): object => ({ type: 'RegularExpression', value });
const matching = (...matches: object[]): object => ({ matches, backendRefs: [backendRef('web')] });
const route = (...rules: object[]): object => httpRoute('shop', 'new', { hostnames: ['a.test'], rules });
const onPath = (value: unknown): object => route(matching({ path: regex(value) }));
const NAMED = { parentRefs: [{ name: 'named' }] };

const restricted = { annotations: { 'rendergate.dev/allow-source-range': '192.0.2.0/24' } };
const objects = [
  gatewayClass,
  gateway('shop', 'edge'),
  gateway('shop', 'named', [{ ...HTTP_LISTENER, hostname: 'b.test' }]),
  ...service('shop', 'web', 8001),
  httpRoute('shop', 'admin', { hostnames: ['a.test'], rules: [prefixRule('/app/admin', 'web')] }, restricted),
  httpRoute('shop', 'any-host', { ...NAMED, rules: [prefixRule('/docs', 'web')] }),
];
// The limits have to deny an expression, not the clock of a busy machine.
const cluster = await openCluster(objects, {}, undefined, undefined, { admission: { renderTimeout: '7s' } });

async function review(object: object): Promise<{ message: string; warnings: string; executed: number }> {
  const { executed } = await cluster.review(object);
  const { message = '', warnings = [] } = cluster.world.records.at(-1) ?? {};
  return { message, warnings: warnings.join('\n'), executed };
}

describe('regular expressions', () => {
  it.each([
    ['/a(', 'has a syntax error'],
    ['/a)|(.*', 'has a syntax error'],
    ['/(a)\\1', 'has the unsupported element'],
    ['/(*ACCEPT)', 'has a syntax error'],
    ['/(?!a).*', 'has a lookahead'],
    ['/a\n^ x', 'contains a line break'],
    ['/a\ud800', 'invalid Unicode'],
    ['/a\\x0d', 'matches nothing'],
    ['api/.*', 'matches no path'],
    ['/[ab]*a[ab]{30}', 'is too complex'],
    [`/${'a'.repeat(200)}`, 'has 201 characters'],
    [7, 'is empty or not a string'],
  ])('denies the path %j', async (value, reason) => {
    const { message } = await review(onPath(value));
    expect(message).toContain('spec.rules[0].matches[0].path.value');
    expect(message).toContain(reason);
  });

  it('denies a match whose expressions PCRE could not compile together', async () => {
    const queryParams = ['a', 'b', 'c'].map((name) => ({ name, ...regex('[a-z0-9-]{1,63}') }));
    expect((await review(route(matching({ queryParams })))).message).toContain('is too long for HAProxy');
  });

  it('admits 128 expressions in a route', async () => {
    const rule = (name: string, length: number): object =>
      matching(...Array.from({ length }, (_, at) => ({ path: regex(`/${name}${at}/.*`) })));
    const full = [rule('a', 64), rule('b', 64)];
    expect((await review(route(...full))).message).toBe('');
    expect((await review(route(...full, rule('c', 1)))).message).toContain('past 128 regular expressions');
  });

  it('bounds the work for all expressions of a route', async () => {
    const matches = Array.from({ length: 64 }, (_, at) => ({ path: regex(`/${at}/[ab]{0,200}c[ab]{0,200}`) }));
    expect((await review(route(matching(...matches)))).message).toContain('too complex in all');
  });

  it('refuses to replace the prefix of an expression', async () => {
    const filters = [
      { type: 'URLRewrite', urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } } },
    ];
    const { warnings } = await review(route({ ...matching({ path: regex('/a.*') }), filters }));
    expect(warnings).toContain('needs a PathPrefix match');
  });

  it.each(['/.*\\.js', '/app/.*', '/[a-z]+/admin'])(
    'denies %s, which takes requests from a protected longer prefix',
    async (value) => {
      expect((await review(onPath(value))).message).toMatch(/shop\/admin/);
    },
  );

  it.each(['/[a-z]+', '/app/[0-9]+/.*', '/APP/.*'])('does not warn about %s, which cannot', async (value) => {
    expect(await review(onPath(value))).toMatchObject({ message: '', warnings: '' });
  });
});

describe('a listener with a hostname', () => {
  const named = (name: string): object =>
    httpRoute('shop', name, {
      ...NAMED,
      hostnames: ['b.test'],
      rules: [prefixRule(name === 'root' ? '/' : `/${name}`, 'web')],
    });
  const keyOfDocs = async (): Promise<string | undefined> =>
    /^(\S*)@\S+\/docs\/ /m.exec((await cluster.files()).get('httproutes.map') ?? '')?.[1];

  it('warns that a route which names the host takes longer paths from one that names none', async () => {
    expect((await review(named('root'))).warnings).toMatch(/shop\/any-host loses b\.test\/docs to /);
  });

  it('warns when a new hostname alone lets a route take longer paths', async () => {
    const before = httpRoute('shop', 'root', { ...NAMED, rules: [prefixRule('/', 'web')] });
    await cluster.store(before);
    const { warnings } = await review(named('root'));
    await cluster.store(deleted(before));
    expect(warnings).toMatch(/shop\/any-host loses b\.test\/docs to /);
  });

  it('keeps a route without hostnames on the fast path until another route names the host', async () => {
    expect(await keyOfDocs()).toBe('=b.test');
    const first = await review(named('a'));
    await cluster.store(named('a'));
    expect(await keyOfDocs()).toBe('');
    // Only the first such route moves the others.
    expect((await review(named('b'))).executed).toBe(first.executed - 4);
    await cluster.store(deleted(named('a')));
    expect(await keyOfDocs()).toBe('=b.test');
  });
});
