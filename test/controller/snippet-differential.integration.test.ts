// Gives the same snippets to rendergate and to NGINX with the headers-more module, placed as ingress-nginx places them.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { codeBlocks } from '../docs/pages.js';
import { freePorts } from '../support/free-ports.js';
import { secret } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { openGatewaySite } from './gateway-support.js';
import { type Answer, send, untilHealthy } from './site.js';
import { baseObjects, site, startApplication } from './snippet-objects.js';

const MODULE = '/usr/lib/nginx/modules/ngx_http_headers_more_filter_module.so';
const withNginx = existsSync(MODULE) ? it : it.skip;

const HEADERS = [
  'add_header X-A added;',
  "add_header X-App 'a \\'b\\' #c;' always;",
  'add_header X-B "$request_method $scheme://$host$request_uri" always;',
  'add_header X-C $http_x_missing;',
  'add_header X-A "";',
  'more_set_headers "X-A: set" "X-C:${arg_status}";',
  'more_set_headers -s "403 404" "X-App: error";',
  'more_set_headers "X-Powered-By: ";',
  "more_clear_headers 'X-Debug-*' X-A;",
];
const PROXY = [
  'proxy_hide_header X-Powered-By;',
  'proxy_hide_header X-App;',
  'proxy_set_header X-In "";',
  'proxy_set_header X-Out a#b}c;',
  'proxy_set_header X-Out $http_x_in$is_args$args; # comment',
  'proxy_set_header X-In $cookie_missing;',
];
const LOCATIONS = ['= /a', '/a', '^~ /a/b', '/a/b/c', '~ ^/a/.*c$', '~* \\.PHP$', '=/b/c', '/b/c/d', '~/d', '^~ /c'];
const REPLIES = [
  'deny all;',
  'internal;',
  'return 404;',
  'deny all; return 200 "a\\tb $uri\\n";',
  'default_type application/json; return 201 \'{"a": 1}\'; return 500;',
  'return 308 /new$request_uri;',
  'return https://other.test/;',
];
/** The locations that ingress-nginx writes for each path. */
const PATHS: Record<string, string[]> = {
  '/b': ['/b/', '= /b'],
  '/c/x': ['/c/x/', '= /c/x'],
  '/a/b/x': ['/a/b/x/', '= /a/b/x'],
  'Exact /a/c': ['= /a/c'],
};
const TARGETS = [
  ...['/', '/?status=404', '/?status=302', '/a', '/ab', '/a/c', '/a/b', '/a/b/c', '/a/b/x', '/a/b/x/c', '/a/b/c.php'],
  ...['/b', '/b/c', '/b/c/d', '/c/d', '/c/x/d', '/c/x/e', '/x.php', '/%61', '//a//b', '/n', '/./a/./b'],
];

const some = (list: string[], maxLength: number) => fc.shuffledSubarray(list, { maxLength });
const locationsOf = (matches: string[], maxLength: number) =>
  some(matches, maxLength).chain((chosen) =>
    fc.tuple(
      ...chosen.map((match) =>
        fc
          .tuple(some(HEADERS, 1), fc.constantFrom(...REPLIES))
          .map(([headers, reply]) => `location ${match} { ${headers.join(' ')} ${reply} }`),
      ),
    ),
  );
const rarely = (text: string) => fc.constantFrom(text, '', '', '', '', '', '', '', '', '');
const lines = (...parts: fc.Arbitrary<string | string[]>[]) => fc.tuple(...parts).map((all) => all.flat().join('\n'));
const seed = Number(process.env.SNIPPET_SEED ?? 1);
const locationCases = await fc.sample(
  fc.record({
    server: lines(some([...HEADERS, ...PROXY], 4), locationsOf(LOCATIONS, 6), rarely('return 302 /x;')),
    configuration: lines(some([...HEADERS, ...PROXY], 5), rarely('return 200 all;')),
    paths: some(Object.keys(PATHS), 3),
    nested: locationsOf(['~ ^/n'], 1),
  }),
  { seed, numRuns: 25 },
);

const STEPS = [
  'rewrite ^/old/(.*)$ /new/$1 permanent;',
  'rewrite ^(/dir)$ $1/ redirect;',
  'rewrite "(?i)^/OUT/(\\w+)\'?/(.*)" https://other.test/$2?from=$1;',
  'rewrite ^/drop https://other.test/?;',
  'rewrite ^/in/(.*) /$1 last;',
  'rewrite ^/.well-known/meta /public.php?service=meta last;',
  'rewrite ^/page/(\\d+) /index.php?page=$1?;',
  'rewrite ^/strip(/.*) /kept$1 break;',
  'if ($http_user_agent ~* "(bot|crawler)") { return 403; }',
  'if ($request_method !~ ^(GET|OPTIONS)$ ) { return 405; }',
  'if ( $arg_debug ) { return 404; }',
  'if ($arg_service = meta) { return 410; }',
  'if ($uri ~ ^/hidden) { return 403; }',
  'if ($request_uri ~ "^/go/([a-z]{1,9})") { return 302 https://$1.test$request_uri; }',
  "if ($http_x_in != 'client') { rewrite ^/dir /elsewhere redirect; }",
  'if ($cookie_beta = "1") { rewrite ^/(x.*) /beta/$1 break; }',
  'set $a 0; if ($http_user_agent ~ Bot) { set $a 1; } if ($uri = /x) { set $a "${a}x"; } if ($a = 1x) { return 429; }',
  'set $b ""; if ($http_user_agent ~ ^(\\w+)/) { set $b $1; } add_header X-Agent $b always;',
];
const LOCATION_STEPS = [
  'if ($request_method = OPTIONS) { add_header X-Preflight yes; return 204; }',
  'if ($uri ~* \\.PHP$) { more_set_headers "X-Script: 1"; } if ($arg_a = 1) { add_header X-A one; }',
  'set $c "<$request_method>"; proxy_set_header X-Out $c;',
];
const ADDRESSES = ['allow 127.0.0.3;', 'deny 127.0.0.3;', 'deny 127.0.0.4/31;', 'allow 127.0.0.0/29;', 'deny all;'];
const FIXED = [
  'location /secret { deny all; }',
  'location = /robots.txt { allow all; }',
  'location /new/ { return 200 "$uri $args $request_uri"; }',
];
const STEP_TARGETS = [
  ...[
    '/',
    '/x',
    '/x?a=1',
    '/x.php',
    '/x.php?a=1',
    '/?DEBUG=1',
    '/?debug=0',
    '/old/a/b?c=d',
    '/dir',
    '/dir?a=b',
    '/drop?a',
  ],
  ...['/out/a/b?c', '/in/x?y=1', '/in/secret', '/in/%73ecret', '/in//secret', '/in/hidden', '/in/old/a', '/in/new/a?b'],
  ...['/in/a%20b', '/.well-known/meta?a=2', '/page/7?a=1', '/strip/a?b', '/hidden', '/go/abc?d', '/robots.txt'],
  ...['/in/./secret', '/./in/./x'],
];
const CLIENTS = [
  { from: '127.0.0.3', headers: { 'X-In': 'client', 'User-Agent': 'curl/8' } },
  { from: '127.0.0.4', headers: { 'User-Agent': 'GoodBot/1', Cookie: 'beta=1' } },
  { from: '127.0.0.9', method: 'OPTIONS' },
  { from: '127.0.0.3', method: 'DELETE' },
];
const stepCases = [
  { server: [...STEPS, ...FIXED].join('\n'), configuration: LOCATION_STEPS.join('\n') },
  { server: '', configuration: 'more_set_headers "X-Policy src https://a.test";' },
  { server: FIXED.join('\n'), configuration: [...STEPS, ...LOCATION_STEPS].join('\n') },
  ...(await fc.sample(
    fc.record({
      server: lines(some(STEPS, 5), some(ADDRESSES, 2), some(FIXED, 3)),
      configuration: lines(some([...STEPS, 'add_header X-A top;'], 6), some(LOCATION_STEPS, 2), some(ADDRESSES, 2)),
    }),
    { seed, numRuns: 8 },
  )),
].map((one) => ({ ...one, paths: [], nested: [] }));
const cases = [...locationCases, ...stepCases];

const HASH = '$1$abcdefgh$G//4keteveJp0qb8z2DxG/';
/** Annotations, and what ingress-nginx writes for them. */
const accessRules = (upstream: number) => [
  [{ 'whitelist-source-range': '127.0.0.3' }, 'allow 127.0.0.3; deny all;'],
  [{ 'configuration-snippet': 'deny 127.0.0.4; allow 127.0.0.0/29;' }, 'deny 127.0.0.4; allow 127.0.0.0/29;'],
  [{ 'auth-type': 'basic', 'auth-secret': 'users' }, 'auth_basic staff; auth_basic_user_file users;'],
  [{ 'auth-url': `http://127.0.0.1:${upstream}/?status$args` }, 'auth_request /check;'],
];
/** Each subset of the rules with `satisfy: any`, and all of them with `all`. */
const satisfyCases = (upstream: number) =>
  Array.from({ length: 16 }, (_, bits) => {
    const satisfy = bits === 0 ? 'all' : 'any';
    const rules = accessRules(upstream).filter((_, at) => bits === 0 || bits & (1 << at));
    const annotations = Object.assign({ satisfy }, ...rules.map(([given]) => given));
    return { annotations, directives: `${rules.map(([, text]) => text).join(' ')} satisfy ${satisfy};` };
  });
// NGINX allows no location inside an exact one.
const configurationOf = ({ configuration, nested, paths }: (typeof cases)[number]): string =>
  [configuration, ...(paths.length === 0 ? nested : [])].join('\n');

function nginxConfig(port: number, upstream: number): string {
  const servers = cases.map((one, at) => {
    const body = `proxy_set_header Host $http_host;\n${configurationOf(one)}\nproxy_pass http://127.0.0.1:${upstream};`;
    const locations = ['/', ...one.paths.flatMap((path) => PATHS[path] ?? [])].map(
      (path) => `location ${path} { ${body} }`,
    );
    return `server { listen 127.0.0.1:${port}; server_name case${at}.test;\n${one.server}\n${locations.join('\n')} }`;
  });
  for (const [at, { directives }] of satisfyCases(upstream).entries()) {
    servers.push(`server { listen 127.0.0.1:${port}; server_name satisfy${at}.test;
      location = /check { internal; proxy_pass http://127.0.0.1:${upstream}/?status$verdict; }
      location / { set $verdict $args; ${directives} proxy_pass http://127.0.0.1:${upstream}; } }`);
  }
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  return `load_module ${MODULE};
    daemon off; master_process off; pid nginx.pid; error_log stderr crit; events {}
    http { access_log off; port_in_redirect off; default_type text/html; ${folders.join(' ')}
      server { listen 127.0.0.1:${port}; return 200; }
      ${servers.join('\n')} }`;
}

const scratch = makeScratch('rg-snippets-');
const application = await startApplication();
const ingresses = cases.map((one, at) => {
  const annotations = { 'server-snippet': one.server, 'configuration-snippet': configurationOf(one) };
  return site(`case${at}`, { nginx: annotations, paths: ['/', ...one.paths] });
});
const others = [
  secret('shop/users', { auth: `staff:${HASH}` }),
  ...satisfyCases(application.port).map(({ annotations }, at) => site(`satisfy${at}`, { nginx: annotations })),
  site('open', {
    nginx: { 'server-snippet': 'rewrite ^/in/(.*) /$1;', 'configuration-snippet': 'rewrite ^/to/(.*) /$1 last;' },
  }),
  site('closed', { hosts: ['open.test'], paths: ['/admin'], nginx: { 'whitelist-source-range': '192.0.2.1' } }),
  site('foreign', { hosts: ['open.test'], paths: ['/blog'], namespace: 'blog' }),
  site('hosts', { hosts: ['first.test', 'second.test'], own: { 'deny-paths': '/private' } }),
  site('first', {
    paths: ['/first'],
    nginx: { 'server-snippet': 'allow 127.0.0.3; deny all; rewrite ^/in/(.*) /$1;' },
  }),
  site('names', { nginx: { 'server-snippet': 'underscores_in_headers on; chunked_transfer_encoding on;' } }),
  site('events', { nginx: { 'configuration-snippet': codeBlocks('docs/tasks/event-streams.md').at(-1)?.text ?? '' } }),
  site('slow', { nginx: { 'configuration-snippet': 'if ($request_uri ~ "^/(a+)+b") { return 404; }' } }),
];
const proxy = await openGatewaySite([...baseObjects(application.port), ...ingresses, ...others], {
  nbthread: 1,
  externalAuth: { exemptNetworks: ['127.0.0.1'] },
});
writeFileSync(join(scratch.path, 'users'), `staff:${HASH}\n`);
const [nginxPort = 0] = await freePorts(1);
writeFileSync(join(scratch.path, 'nginx.conf'), nginxConfig(nginxPort, application.port));
const nginx = spawn('/usr/sbin/nginx', ['-p', scratch.path, '-c', 'nginx.conf'], {
  stdio: ['ignore', 'ignore', 'pipe'],
});
await untilHealthy(nginx, nginxPort);
afterAll(async () => {
  if (nginx.kill('SIGKILL')) await once(nginx, 'exit');
});

/** Leaves out error pages, and the headers that no snippet here touches. */
function summary({ status, headers, text }: Answer): object {
  const isForwarded = text.includes('"host"');
  const seen = isForwarded ? JSON.parse(text) : {};
  return {
    status,
    headers: Object.fromEntries(Object.entries(headers).filter(([name]) => /^(x-|location)/.test(name))),
    request: isForwarded && [seen['x-in'], seen['x-out'], decodeURI(seen.url)],
    body: !isForwarded && status < 300 && [headers['content-type'], text],
  };
}

withNginx.each(locationCases.map((one, at) => [at, one] as const))('answers like NGINX: case %i', async (at, one) => {
  for (const path of TARGETS) {
    const ask = { host: `case${at}.test`, path, headers: { 'X-In': 'client' } };
    const [ours, theirs] = await Promise.all([send(ask, proxy.ingressPort), send(ask, nginxPort)]);
    expect({ ...one, path, ...summary(ours) }).toEqual({ ...one, path, ...summary(theirs) });
  }
});

withNginx.each(stepCases.map((one, at) => [locationCases.length + at, one] as const))(
  'runs if, set, rewrite, allow and deny like NGINX: case %i',
  async (at, one) => {
    for (const path of STEP_TARGETS) {
      // NGINX refuses the other methods with a 405 before it looks for the file.
      const clients = CLIENTS.filter(({ method }) => !method || path !== '/robots.txt');
      await Promise.all(
        clients.map(async (client) => {
          const ask = { host: `case${at}.test`, path, ...client };
          const [ours, theirs] = await Promise.all([send(ask, proxy.ingressPort), send(ask, nginxPort)]);
          expect({ ...one, ask, ...summary(ours) }).toEqual({ ...one, ask, ...summary(theirs) });
        }),
      );
    }
  },
);

withNginx.each(satisfyCases(0).map(({ directives }, at) => [directives, at] as const))(
  'admits the same clients as NGINX: %s',
  async (_, at) => {
    for (const from of ['127.0.0.3', '127.0.0.4', '127.0.0.9']) {
      for (const login of ['', 'staff:password', 'staff:wrong', 'nobody:password']) {
        for (const verdict of ['200', '401', '403', '500']) {
          const headers = login ? { Authorization: `Basic ${btoa(login)}` } : {};
          const ask = { host: `satisfy${at}.test`, path: `/?=${verdict}`, from, headers };
          const [ours, theirs] = await Promise.all([send(ask, proxy.ingressPort), send(ask, nginxPort)]);
          expect({ ask, status: ours.status }).toEqual({ ask, status: theirs.status });
        }
      }
    }
  },
);

it.each([
  ['open.test', '/in/x', 200],
  ['open.test', '/in/administrator', 200],
  ['open.test', '/in/admin', 403],
  ['open.test', '/to/%61dmin/x', 403],
  ['open.test', '/in/to//admin;x', 403],
  ['open.test', '/to/blog', 403],
  ['open.test', '/to/to/x', 500],
  ['first.test', '/in/private', 403],
  ['first.test', '/in/x', 200],
  ['slow.test', '/aac', 200],
  ['slow.test', `/${'a'.repeat(40)}cb`, 403],
])('a rewrite or a condition opens nothing: %s%s', async (host, path, status) => {
  expect((await send({ host, path, from: '127.0.0.3' }, proxy.ingressPort)).status).toBe(status);
});

it("serves an Ingress with the manual's snippet for event streams", async () => {
  expect((await send({ host: 'events.test', path: '/' }, proxy.ingressPort)).status).toBe(200);
});

it("a server-snippet's rules apply to a sibling only on the snippet's host", async () => {
  const ask = (host: string) => send({ host, path: '/in/x', from: '127.0.0.4' }, proxy.ingressPort);
  expect((await ask('first.test')).status).toBe(403);
  expect(JSON.parse((await ask('second.test')).text).url).toBe('/in/x');
});

it('underscores_in_headers lets such names pass', async () => {
  const seen = async (host: string) =>
    JSON.parse((await send({ host, headers: { X_A: '1' } }, proxy.ingressPort)).text).x_a;
  expect([await seen('names.test'), await seen('second.test')]).toEqual(['1', undefined]);
});
