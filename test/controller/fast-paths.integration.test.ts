// The frontends skip work that a request does not need. This compares them with copies that never skip it.
import * as fc from 'fast-check';

import { backendRef, gateway, gatewayClass, type GatewaySite, httpRoute, openGatewaySite } from './gateway-support.js';
import { ingress, rule, service } from '../support/objects.js';
import { startOrigin } from './origin.js';
import { type Ask, send, TRUSTED_PROXY } from './site.js';

const SEED = Number(process.env['FAST_PATH_SEED'] ?? 1);
const REQUESTS = Number(process.env['FAST_PATH_REQUESTS'] ?? 200);

const WITHOUT_SHORTCUTS: [RegExp, string][] = [
  [/^.*set-var\(txn\.path\) path,.*$/gm, ''],
  [/(del-header .*?)(?: if)? \{ req\.hdr_names .*\}/g, '$1'],
  [/!is_marked finds_prefix \|\| /g, ''],
  [/^.*allow if !has_weights.*$/gm, ''],
  [/(set-var-fmt\(req\.summary\) .*) if undecided.*/g, '$1'],
  [/^.*set-var-fmt\(req\.list\).*$/gm, ''],
];

function withoutShortcuts(config: string): string {
  return WITHOUT_SHORTCUTS.reduce((text, [pattern, replacement]) => {
    if (text.search(pattern) === -1) throw new Error(`haproxy.cfg has no line that matches ${String(pattern)}`);
    return text.replace(pattern, replacement);
  }, config);
}

const SERVICES = ['root', 'admin', 'exact', 'header', 'method', 'both', 'other', 'wildcard'];
const ODD_VALUE = 'a|b %0A;\\1:';
const role = (value: string): object[] => [{ name: 'role', value }];
const to = (name: string, value: string, match: object = {}, type = 'PathPrefix'): object => ({
  matches: [{ path: { type, value }, ...match }],
  backendRefs: [backendRef(name)],
});

const OBJECTS = [
  ingress('shop', 'web', {
    rules: [
      rule('a.test', ['Prefix', '/', 'root'], ['Prefix', '/admin', 'admin'], ['Exact', '/a/b', 'exact']),
      rule('b.test', ['Prefix', '/a', 'root']),
    ],
  }),
  gatewayClass,
  gateway('shop', 'edge'),
  httpRoute('shop', 'first', {
    hostnames: ['a.test', 'b.test'],
    rules: [
      to('root', '/'),
      to('admin', '/admin'),
      to('header', '/admin', { headers: role(ODD_VALUE) }),
      to('header', '/a', { headers: role('a') }),
      to('method', '/a', { method: 'DELETE' }),
      to('both', '/a', { method: 'DELETE', headers: [...role('a'), { name: 'v', value: '1' }] }),
      to('exact', '/a/b', { headers: [{ name: 'v', value: '1' }] }, 'Exact'),
    ],
  }),
  httpRoute('shop', 'second', { hostnames: ['b.test'], rules: [to('other', '/a', { headers: role('aa') })] }),
  httpRoute('shop', 'third', { hostnames: ['c.test'], rules: [to('method', '/a', { method: 'DELETE' })] }),
  httpRoute('shop', 'wildcard', { hostnames: ['*.test'], rules: [to('wildcard', '/', { headers: role('a') })] }),
];

const oneOf = fc.constantFrom;
const anyByte = fc.integer({ min: 0x21, max: 0xff }).map((code) => String.fromCharCode(code));
const ODD_PARTS = ['/', '//', '\\', '.', '..', '/.', '/..', '/./', ';', ';x', '%2e', '%2F', '%5c', '%61', '%', '%00'];
const anyPath = fc
  .tuple(
    oneOf('/', '/a', '/a', '/a/b', '/admin', '/admin/', '/%61dmin', '//admin'),
    fc.array(fc.oneof(oneOf(...ODD_PARTS), oneOf('/a', '/b', 'a.b', '~_-', '?q=/../'), anyByte), { maxLength: 3 }),
  )
  .map(([start, parts]) => start + parts.join(''));
const anyHeaderName = fc
  .tuple(
    oneOf('x-forwarded-for', 'x-forwarded-proto', 'x-forwarded-host', 'x-real-ip', 'forwarded', 'ssl-client-verify'),
    fc.iterator(oneOf('-', '-', '_', '.')),
    oneOf('', '', '', 'x'),
  )
  .chain(([name, separators, end]) => {
    const spelled = name.replaceAll('-', () => separators.next().value as string) + end;
    return fc.mixedCase(fc.constant(spelled));
  });
const anyRequest = fc.record({
  host: oneOf('a.test', 'a.test', 'A.test.:80', 'b.test', 'c.test', 'd.test'),
  path: anyPath,
  method: oneOf('GET', 'DELETE'),
  from: oneOf('127.0.0.1', TRUSTED_PROXY),
  headers: fc
    .tuple(
      fc.dictionary(anyHeaderName, fc.constant('192.0.2.1'), { maxKeys: 2 }),
      fc.record(
        { role: oneOf('a', 'a', 'aa', 'A', ODD_VALUE), v: oneOf('1', '11'), x: oneOf('role: a', ':DELETE') },
        { requiredKeys: [] },
      ),
    )
    .map(([forwarded, matched]) => ({ ...forwarded, ...matched })),
});

const PATHS = [
  '*',
  ...Array.from({ length: 0x7f - 0x21 }, (_, at) => `/a${String.fromCharCode(0x21 + at)}b`),
  ...[1999, 2000, 2001, 2002].map((length) => '/admin/'.padEnd(length, 'x')),
  '/a'.repeat(1000),
  '/a'.repeat(3000),
];
const MATCHED_HEADERS = [{}, { role: 'a' }, { role: 'aa' }, { role: ODD_VALUE }, { role: 'a', v: '1' }];
const requests: Ask[] = [
  ...['a.test', 'b.test', 'c.test'].flatMap((host) =>
    ['/a', '/a/b', '/admin'].flatMap((path) =>
      ['GET', 'DELETE'].flatMap((method) => MATCHED_HEADERS.map((headers) => ({ host, path, method, headers }))),
    ),
  ),
  ...PATHS.map((path) => ({ host: 'a.test', method: 'OPTIONS', path })),
  ...(await fc.sample(anyRequest, { seed: SEED, numRuns: REQUESTS })),
];

/** Shows the origin what the rules of a tenant or an operator would see. */
const SPEC = {
  snippets: {
    'extra-frontend': {
      template: 'http-request set-header X-Path %[var(txn.plain),sha1,hex]/%[var(txn.path),sha1,hex]',
    },
  },
};

const origins = await Promise.all(SERVICES.map(startOrigin));

async function answers(site: GatewaySite, ask: Ask): Promise<{ status: number; text: string }[]> {
  const both = await Promise.all([send(ask, site.ingressPort), site.ask('shop/edge', ask)]);
  return both.map(({ status, text }) => ({ status, text }));
}

test.each([
  ['no trusted proxies', []],
  ['a trusted proxy', [`${TRUSTED_PROXY}/32`]],
])(
  `with %s, the shortcuts change no answer and nothing that a backend gets (FAST_PATH_SEED=${SEED})`,
  async (_, trustedProxies) => {
    const objects = [...OBJECTS, ...origins.flatMap(({ port }, at) => service('shop', SERVICES[at] ?? '', port))];
    const sites: GatewaySite[] = [];
    for (const edit of [undefined, withoutShortcuts])
      sites.push(await openGatewaySite(objects, { trustedProxies }, SPEC, edit));
    expect(sites[0]?.files.get('httproutes.map')).toMatch(/^~a\.test@\S+\/a\/ \d+\|\/a\|:DELETE%0D/m);
    const outcomes = new Set<unknown>();
    for (const ask of requests) {
      const [fast, slow = []] = await Promise.all(sites.map((site) => answers(site, ask)));
      expect({ ask, answers: fast }).toEqual({ ask, answers: slow });
      for (const { status, text } of slow) outcomes.add(/^\{"origin":"(\w+)"/.exec(text)?.[1] ?? status);
    }
    expect([...outcomes]).toEqual(expect.arrayContaining([400, 404, ...SERVICES]));
  },
  120_000,
);
