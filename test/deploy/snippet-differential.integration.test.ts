// Gives the same snippets to rendergate and to NGINX with the headers-more module, placed as ingress-nginx places them.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { freePorts } from '../support/free-ports.js';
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
  ...['/b', '/b/c', '/b/c/d', '/c/d', '/c/x/d', '/c/x/e', '/x.php', '/%61', '//a//b', '/n'],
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
const cases = fc.sample(
  fc.record({
    server: lines(some([...HEADERS, ...PROXY], 4), locationsOf(LOCATIONS, 6), rarely('return 302 /x;')),
    configuration: lines(some([...HEADERS, ...PROXY], 5), rarely('return 200 all;')),
    paths: some(Object.keys(PATHS), 3),
    nested: locationsOf(['~ ^/n'], 1),
  }),
  { seed: Number(process.env.SNIPPET_SEED ?? 1), numRuns: 25 },
);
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
const proxy = await openGatewaySite([...baseObjects(application.port), ...ingresses], { nbthread: 1 });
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
    request: isForwarded && [seen['x-in'], seen['x-out']],
    body: !isForwarded && status < 300 && [headers['content-type'], text],
  };
}

withNginx.each(cases.map((one, at) => [at, one] as const))('answers like NGINX: case %i', async (at, one) => {
  for (const path of TARGETS) {
    const ask = { host: `case${at}.test`, path, headers: { 'X-In': 'client' } };
    const [ours, theirs] = await Promise.all([send(ask, proxy.ingressPort), send(ask, nginxPort)]);
    expect({ ...one, path, ...summary(ours) }).toEqual({ ...one, path, ...summary(theirs) });
  }
});
