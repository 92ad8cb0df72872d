import { describe, expect, it } from '@jest/globals';
import { manifests, rendergate } from '../cli/run-cli.js';
import { makeScratch } from '../support/scratch.js';
import { backendLines } from './checked-cluster.js';
import { openCluster, renderCluster } from './gateway-support.js';
import { SHARED_HOSTS } from './host-ownership/objects.js';
import { rule } from '../support/objects.js';
import { baseObjects, type Options, site } from './snippet-objects.js';

const DENY = { 'server-snippet': 'location /admin { deny all; }' };
const STORED = [
  site('owner', { nginx: DENY }),
  site('plain', { paths: ['/admin/users'] }),
  site('foreign', { namespace: 'blog' }),
];

const cluster = await openCluster([...baseObjects(8080), ...STORED], SHARED_HOSTS);

const oneLine = (text: string): string => text.replace(/\s+/g, ' ');
async function denialOf(object: object): Promise<string> {
  const { allowed, message } = await cluster.review(object);
  return allowed ? 'allowed' : oneLine(message ?? '');
}
async function warningsOf(options: Options): Promise<string> {
  const { allowed, warnings } = await cluster.review(site('new', { year: 2024, ...options }));
  expect(allowed).toBe(true);
  return oneLine(warnings.join(' '));
}

describe('a snippet is denied', () => {
  it.each([
    ['add_header A 1;\ngzip on;\netag on;', /line 2: the directive "gzip" is not supported/],
    ["access_by_lua_block { ngx.say('}) }", /"access_by_lua_block" is not supported/],
    ['if (-f $uri) { return 403; }', /the condition is not a variable/],
    ['if ($host = $server_name) { return 403; }', /only a text/],
    ['if ($geoip_country_code = DE) { return 403; }', /"\$geoip_country_code" is not supported/],
    ['if $host { return 403; }', /not in parentheses/],
    ['if ($host) { if ($uri) { return 403; } }', /"if" is not supported in an "if"/],
    ['if ($host) { deny all; }', /"deny" is not supported in an "if"/],
    ['if ($host) { add_header A 1; } return 204;', /needs its own "return"/],
    ['if ($host !~ (a)) { return 200 $1; }', /"\$1" is not supported/],
    ['if ($uri ~ (.*)) { return 302 $1; }', /starts with a group/],
    ['set $proxy_upstream_name other;', /cannot be set/],
    ['set $args "";', /cannot be set/],
    ['set $a 1;'.repeat(33), /more than 32 if, set and rewrite/],
    ['rewrite ^ /a sideways;', /is not last, break/],
    ['rewrite ^ /$http_x_path;', /can only have the variables/],
    ['rewrite ^/a /$1;', /group that the expression lacks/],
    ['rewrite ^/(.*) https://$1/;', /a group in its host/],
    ['location /a { rewrite ^ /b; }', /"rewrite" is not supported in a location/],
    ['allow office;', /is not an IP address/],
    ['constructor a;', /"constructor" is not supported/],
    ['location /a { location /a/b { deny all; } }', /"location" is not supported in a location/],
    ['location /a { add_header A 1; }', /needs "deny all" or "return"/],
    ['location @a { return 403; }', /does not start with "\/"/],
    ['location ~ ";" { deny all; }', /cannot match/],
    ['location ~ (?<a>b) { deny all; }', /unsupported element/],
    ['location ~ ^/(a) { return 301 /$1; }', /variable "\$1" is not supported/],
    ['location /a { deny all;', /does not end with "}"/],
    ['# a\rlocation /a { deny all; }', /ends in CR alone/],
    ['}', /unexpected "}"/],
    ['add_header A "b;', /quote is not closed/],
    ['add_header A b\nadd_header C d;', /wrong number of arguments/],
    ['add_header A b', /does not end with ";"/],
    ['add_header A "b\\r\\nC: d";', /line break/],
    ['add_header A $upstream_addr;', /"\$upstream_addr" is not supported/],
    ['limit_except GET { allow office; deny all; }', /is not an IP address/],
    ['limit_except GET { allow 10.0.0.1;', /can only contain allow and deny/],
    ['limit_except GET { deny all; return 200; }', /can only contain allow and deny/],
    ['limit_except GET|.* { deny all; }', /NGINX has no method/],
    ['limit_except { deny all; }', /at least one method/],
    ['auth_request_set $user $http_x_user;', /can only read a header/],
    ['auth_request_set $cookies $upstream_http_set_cookie;', /cannot read Set-Cookie/],
    ['auth_request_set $auth_cookie $upstream_http_a;', /cannot be set/],
    ['auth_request_set $a $upstream_http_a;'.repeat(17), /more than 16 auth_request_set/],
    ['add_header Content-Length 0;', /cannot be changed/],
    ['if ($host) { add_header Content-Length 0; }', /needs "return 204"/],
    ['if ($host) { add_header Content-Length 0; return 200 text; }', /needs "return 204"/],
    ['proxy_set_header Content-Length 0;', /cannot be changed/],
    ['proxy_set_header X-Rendergate-Hop "";', /cannot be changed/],
    ['proxy_set_header Host "";', /Host can only be set/],
    ['more_clear_headers Content-*;', /cannot be changed/],
    ['more_set_headers -t text/html "A: b";', /option "-t"/],
    ['return 101;', /not a status/],
    [`return 200 ${'a'.repeat(4097)};`, /more than 4096 bytes/],
    [`add_header A ${'é'.repeat(4000)};`, /bytes of headers/],
    ['add_header A $host;'.repeat(17), /17 header values with variables/],
    ['location /a { deny all; }'.repeat(33), /33 paths/],
    ['#'.repeat(16385), /more than 16384 characters/],
  ])('%#', async (snippet, reason) => {
    expect(await denialOf(site('new', { nginx: { 'configuration-snippet': snippet } }))).toMatch(reason);
  });

  it('in a class that is not compatible', async () => {
    expect(await denialOf(site('new', { nginx: DENY, className: 'haproxy' }))).toContain('raw configuration');
  });

  it('unless the operator ignores unsupported access rules', async () => {
    const objects = [...baseObjects(8080), site('new', { nginx: { 'server-snippet': 'add_header X-A 1; gzip on;' } })];
    const files = await renderCluster(objects, { unsupportedAccessRules: 'warn' });
    expect(files.get('haproxy.cfg')).toContain('backend shop_new_web_80 from profile-hsts');
  });
});

it.each([
  ['request-headers', 'X-A', /line 1: is not "NAME: VALUE"/],
  ['request-headers', 'A: 1\n-Host', /line 2: Host can only be set/],
  ['response-headers', 'A: 5$', /write "\$\$"/],
  ['response-headers', 'A(): 1', /not a valid header name/],
  ['response-headers', ' \n', /is empty/],
  ['deny-paths', 'admin', /does not start with "\/"/],
  ['deny-paths', '/a,/b', /one path on each line/],
  ['deny-paths', '/admin/*', /cannot contain/],
  ['deny-paths', 'regex:(', /syntax error/],
  ['fixed-responses', '/a', /no status/],
  ['fixed-responses', '/a 301', /needs one URL/],
  ['fixed-responses', '/a 200 hello world', /not a content type/],
])('%s: %j is denied', async (name, value, reason) => {
  expect(await denialOf(site('new', { own: { [name]: value } }))).toMatch(reason);
});

describe('a denied path that another Ingress can serve', () => {
  it.each<[string, Options]>([
    ['shop/plain', { nginx: DENY, hosts: ['plain.test'] }],
    ['shop/plain', { own: { 'deny-paths': '/admin' }, hosts: ['plain.test'] }],
    ['blog/foreign', { nginx: DENY, hosts: ['foreign.test'], paths: ['/shop'] }],
    ['blog/new', { hosts: ['owner.test'], paths: ['/admin/x'], namespace: 'blog' }],
    ['shop/new', { hosts: ['owner.test'], paths: ['/admin/x'], className: 'haproxy' }],
  ])('gets a warning that names %s', async (other, options) => {
    expect(await warningsOf(options)).toContain(`${other} can serve /admin`);
  });

  it.each<Options>([
    { hosts: ['owner.test'], paths: ['/blog'], namespace: 'blog' },
    { hosts: ['owner.test'], paths: ['/api'], nginx: DENY },
    { hosts: ['foreign.test'], paths: ['/shop'], own: { 'deny-paths': '/shop/admin' } },
  ])('gets no warning if the paths do not meet: %#', async (options) => {
    expect(await warningsOf(options)).not.toMatch(/can serve|server-snippet/);
  });

  it('is reported on the Ingress that denies it when the other one is stored', async () => {
    await cluster.store(site('late', { hosts: ['owner.test'], paths: ['/admin/late'], namespace: 'blog', year: 2024 }));
    const event = { namespace: 'shop', name: 'owner', reason: 'DeniedPathOpen' };
    expect(cluster.events).toContainEqual(expect.objectContaining(event));
  });
});

it.each<[string, Options, boolean]>([
  ['stays in its Service', { nginx: { 'server-snippet': 'rewrite ^/a$ /b last;' } }, false],
  ['leads to no path', { nginx: { 'configuration-snippet': 'rewrite ^/a/(.*) /$1 last;' }, paths: ['/a'] }, true],
  ['ends with break', { nginx: { 'configuration-snippet': 'rewrite ^/a/(.*) /$1 break;' }, paths: ['/a'] }, false],
  [
    'leads to another Ingress',
    { nginx: { 'server-snippet': 'rewrite ^/a$ /admin/users;' }, hosts: ['plain.test'] },
    true,
  ],
  [
    'avoids another Ingress',
    { nginx: { 'server-snippet': 'rewrite ^/.a/b /index.php;' }, hosts: ['plain.test'] },
    false,
  ],
])('a rewrite that %s', async (_, options, warns) => {
  expect((await warningsOf(options)).includes('gets a 403 if the new path')).toBe(warns);
});

it.each<[string, Record<string, string>, RegExp]>([
  ['proxy_ssl_name cdn.test; proxy_ssl_server_name on;', { 'backend-protocol': 'HTTPS' }, / sni str\(cdn\.test\)/],
  [
    'proxy_ssl_name cdn.test; proxy_ssl_server_name on;',
    { 'backend-protocol': 'HTTPS', 'proxy-ssl-name': 'own.test' },
    / sni str\(own\.test\)/,
  ],
  ['grpc_read_timeout 15m; grpc_send_timeout 90;', { 'backend-protocol': 'GRPC' }, /timeout server 900s/],
  ['grpc_read_timeout 15m;', { 'backend-protocol': 'GRPC', 'proxy-read-timeout': '70' }, /timeout server 70s/],
])('%s acts as an annotation beside %j', async (snippet, nginx, line) => {
  await cluster.store(site('repeats', { nginx: { ...nginx, 'server-snippet': snippet } }));
  expect(backendLines((await cluster.files()).get('haproxy.cfg') ?? '', 'shop_repeats_')).toMatch(line);
});

it('a directive that ingress-nginx overrides names the annotation', async () => {
  const snippet = 'client_max_body_size 1g;';
  expect(await warningsOf({ nginx: { 'server-snippet': snippet } })).toContain('no effect in a server-snippet');
  expect(await denialOf(site('new', { nginx: { 'configuration-snippet': snippet } }))).toContain('proxy-body-size');
});

it('allow and deny rules that an annotation replaces get a warning', async () => {
  const nginx = { 'server-snippet': 'allow 10.0.0.0/8; deny all;', 'denylist-source-range': '10.0.0.1' };
  expect(await warningsOf({ nginx })).toContain('replace the allow and deny rules');
});

it('a second server-snippet with access rules closes its own paths', async () => {
  const options = { hosts: ['owner.test'], paths: ['/api'], nginx: { 'server-snippet': 'allow 10.0.0.1; deny all;' } };
  expect(await warningsOf(options)).toContain('the paths of this Ingress get a 403');
});

it('migrate moves a snippet for a front controller, and gives no advice on paths for an unknown snippet', async () => {
  const files = `server_tokens off;
    rewrite ^/.well-known/webfinger /index.php/.well-known/webfinger last;
    rewrite ^/.well-known/host-meta.json /public.php?service=host-meta-json;
    location = /.well-known/caldav { return 301 $scheme://$host/remote.php/dav; }
    location = /robots.txt { allow all; log_not_found off; }
    location ~ ^/(?:config|data)/ { deny all; }`;
  const scratch = makeScratch('rg-snippets-');
  const resources = manifests(scratch.path, [
    site('files', { className: 'nginx', nginx: { 'server-snippet': files } }),
    site('odd', { className: 'nginx', nginx: { 'server-snippet': 'gzip on;' }, paths: ['/odd'] }),
    site('other', { className: 'nginx', hosts: ['odd.test'], namespace: 'blog' }),
  ]);
  const { stdout } = await rendergate(['migrate', '--output', 'json', '--resources', resources]);
  scratch.remove();
  const statuses = Object.fromEntries(JSON.parse(stdout).ingresses.map(({ name, status }) => [name, status]));
  expect(statuses).toMatchObject({ files: 'works', odd: 'blocked' });
  expect(stdout).not.toContain('deny-paths');
});

it('a second server-snippet for a host gets a warning', async () => {
  const options = { hosts: ['owner.test'], paths: ['/api'], nginx: { 'server-snippet': 'add_header A 1;' } };
  expect(await warningsOf(options)).toContain('owner.test has the server-snippet of shop/owner');
});

it('the largest snippet is admitted or denied by name, for any number of Services', async () => {
  const locations = Array.from({ length: 32 }, (_, at) => `location /${at} { return 200 "${"'".repeat(300)}"; }`);
  const nginx = { 'server-snippet': `${locations.join('')} add_header A "${"'".repeat(5000)}";` };
  const verdicts = [];
  for (const count of [1, 3, 250]) {
    const paths = Array.from({ length: count }, (_, at): [string, string, string] => ['Prefix', `/1${at}`, `s${at}`]);
    const spec = { ingressClassName: 'compatible', rules: [rule('new.test', ...paths)] };
    verdicts.push(await denialOf({ ...site('new', { nginx }), spec }));
  }
  expect(verdicts).toEqual(['allowed', 'allowed', expect.stringMatching(/server-snippet.*too large for so many/)]);
});

it('a host with very many paths of others gets one warning for all', async () => {
  const paths = Array.from({ length: 700 }, (_, at) => `/p${at}`);
  await cluster.store(site('crowded', { paths, namespace: 'blog' }));
  const own = { 'deny-paths': Array.from({ length: 32 }, (_, at) => `/d${at}`).join('\n') };
  expect(await warningsOf({ own, hosts: ['crowded.test'] })).toContain('more Ingresses may serve the denied paths');
});

it('a quarantined Ingress still denies its location on the paths of its neighbours', async () => {
  const nginx = { 'server-snippet': 'location ~ /hidden { deny all; }' };
  const broken = site('broken', { nginx, paths: ['/', 'Unknown /x'] });
  await cluster.store(broken, site('neighbour', { hosts: ['broken.test'], paths: ['/api'] }));
  expect(cluster.world.runtime.coordinator.quarantined).toMatchObject([{ name: 'broken' }]);
  expect(backendLines((await cluster.files()).get('haproxy.cfg') ?? '', 'shop_neighbour_')).toContain('/hidden');
});

it.each([
  ['unsupported', { 'server-snippet': 'location /admin { auth_basic staff; }' }, ['/api']],
  ['quarantined', { ...DENY, 'server-alias': '~bad' }, ['/api', 'Unknown /x']],
])('a stored server-snippet that is %s closes its siblings', async (name, nginx, paths) => {
  await cluster.store(site(name, { nginx, paths }), site(`${name}-sibling`, { hosts: [`${name}.test`] }));
  const lines = backendLines((await cluster.files()).get('haproxy.cfg') ?? '', `shop_${name}-sibling_`);
  expect(lines).toContain('return status 403');
});

it('the sibling of an unsupported server-snippet is told why it is closed', async () => {
  expect(await warningsOf({ hosts: ['unsupported.test'], paths: ['/new'] })).toContain(
    'the server-snippet of shop/unsupported is not supported, so requests for unsupported.test get a 403',
  );
});

it('migrate reports paths and denials that match differently', async () => {
  const compatible = (name: string, options: Options) => site(name, { className: 'nginx', ...options });
  const rewrite = { 'rewrite-target': '/$1', 'server-snippet': 'location ~* ^/admin { deny all; }' };
  const scratch = makeScratch('rg-snippets-');
  const resources = manifests(scratch.path, [
    compatible('case', { nginx: { 'use-regex': 'true', 'server-snippet': 'location = /admin { deny all; }' } }),
    compatible('literal', { hosts: ['case.test'], paths: ['/blog'], namespace: 'blog' }),
    compatible('rewritten', { nginx: rewrite, paths: ['ImplementationSpecific /app/(.*)'] }),
  ]);
  const { stdout } = await rendergate(['migrate', '--output', 'json', '--resources', resources]);
  scratch.remove();
  expect(JSON.parse(stdout).ingresses.map(({ status }) => status)).toEqual(['differs', 'differs', 'differs']);
  for (const message of ['/admin ignores case', 'case.test stay literal', 'also applies to the rewritten path'])
    expect(stdout).toContain(message);
});

it('migrate reports where a snippet behaves differently', async () => {
  const snippet = (text: string, more = {}) => ({ nginx: { 'server-snippet': text, ...more }, className: 'nginx' });
  const scratch = makeScratch('rg-snippets-');
  const resources = manifests(scratch.path, [
    site('exact', { ...snippet('location ~ ^/admin { deny all; }'), paths: ['/', '/admin'] }),
    site('hidden', snippet('location /admin { deny all; }', { 'use-regex': 'true' })),
    site('same', snippet('location /admin { deny all; } add_header X-A 1;')),
    site('server', snippet('more_clear_headers Server;')),
    site('unknown', snippet('gzip on;')),
  ]);
  const { stdout } = await rendergate(['migrate', '--output', 'json', '--resources', resources]);
  scratch.remove();
  const statuses = JSON.parse(stdout).ingresses.map(({ status }) => status);
  expect(statuses).toEqual(['differs', 'differs', 'works', 'differs', 'blocked']);
});

it("a request header that copies one from the authentication service does not read the client's", async () => {
  const nginx = {
    'auth-url': 'https://login.example.com/check',
    'auth-response-headers': 'X-Auth-User',
    'configuration-snippet': 'proxy_set_header X-User $http_x_auth_user;',
  };
  await cluster.store(site('login', { nginx }));
  const rules = backendLines((await cluster.files()).get('haproxy.cfg') ?? '', 'shop_login_') ?? '';
  expect(rules).toMatch(
    /add-header x-auth-user [^]*set-var-fmt\((\S+)\) %\[req\.fhdr\(x-auth-user\)\][^]*add-header X-User %\[var\(\1\)\]/,
  );
});
