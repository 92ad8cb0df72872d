import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import { OfflineCluster } from '../../src/manifests/offline-cluster.js';
import { loadRenderConfig } from '../../src/tools/config-loader.js';
import { NginxModel } from '../../src/tools/migrate/nginx-model.js';
import { outagesOf } from '../../src/tools/migrate/outages.js';
import { withEngine } from '../../src/tools/offline/with-engine.js';
import type { IngressReport, Report } from '../../src/tools/migrate/report.js';
import { FakeApiServer, list, object, refusal } from '../cluster/fake-api-server.js';
import { ALL_ROWS, ANNOTATION_ROWS } from '../../scripts/generate/annotations-page.js';
import { annotated, NGINX } from '../controller/foreign-objects.js';
import { policy, target } from '../controller/foreign-policy-objects.js';
import { issue } from '../controller/tls-objects.js';
import { ingress, ingressClass, rule, secret, service, tlsSecret } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';
import { documents, rendergate } from '../cli/run-cli.js';

const nginx = (name: string, annotations: Record<string, string>, spec = {}): object =>
  annotated(
    name,
    Object.fromEntries(Object.entries(annotations).map(([key, value]) => [NGINX + key, value])),
    'nginx',
    spec,
  );

async function migrate(objects: readonly object[], ...flags) {
  const input = documents([ingressClass, ...service('shop', 'web'), ...service('shop', 'api'), ...objects]);
  const { code, stdout } = await rendergate(['migrate', '--resources', '-', '--output', 'json', ...flags], { input });
  return { code, ...(JSON.parse(stdout) as Report & { summary: object; causes: object[] }) };
}

const causesOf = ({ findings }: IngressReport, type: string): string[] =>
  findings.filter((one) => one.type === type).map(({ cause }) => cause.replace(NGINX, ''));

it('reports on each Ingress of another class, and counts the causes', async () => {
  const { code, summary, ingresses, causes, controllers } = await migrate([
    annotated('ours', {}),
    nginx('plain', {}),
    annotated('same-host', {}, 'internal', { rules: [rule('plain.example.com', ['Prefix', '/', 'missing'])] }),
    nginx('differs', { 'limit-rate': '5', 'limit-rps': '5' }),
    nginx('blocked', { 'enable-modsecurity': 'true', 'proxy-body-size': '10MB', 'limit-rate': '5' }),
    annotated('checked', { 'rendergate.dev/timeout-server': 'soon' }, 'nginx'),
  ]);
  const message = ANNOTATION_ROWS.find((row) => row.nginx?.names.includes('limit-rps'))?.nginx?.difference;
  expect(ingresses).toMatchObject([
    { name: 'blocked', status: 'blocked' },
    { status: 'blocked', findings: [{ annotation: 'rendergate.dev/timeout-server' }] },
    { status: 'differs', findings: [{ annotation: `${NGINX}limit-rate` }, { type: 'note', message }] },
    { name: 'plain', class: 'nginx', status: 'works', findings: [] },
    { name: 'same-host', class: 'internal', status: 'works', findings: [{ type: 'note' }] },
  ]);
  expect(causes).toEqual([
    { type: 'difference', cause: `${NGINX}limit-rate`, count: 2 },
    { type: 'blocker', cause: `${NGINX}enable-modsecurity`, count: 1 },
    { type: 'blocker', cause: `${NGINX}proxy-body-size`, count: 1 },
    { type: 'blocker', cause: 'rendergate.dev/timeout-server', count: 1 },
  ]);
  expect({ code, summary, controllers }).toEqual({
    code: 1,
    summary: { works: 2, differs: 1, blocked: 2 },
    controllers: [expect.objectContaining({ name: null, settings: [] })],
  });
});

it('blocks the Ingresses of a bypassed access rule, and names a link that needs a grant', async () => {
  const at = (path: string, to = 'web'): object => ({
    rules: [rule('app.example.com', ['ImplementationSpecific', path, to])],
  });
  const office = { 'whitelist-source-range': '192.0.2.0/24' };
  const [link] = service('shop', 'link');
  const books = ingress(
    'ledger',
    'books',
    { rules: [rule('books.example.com', ['Prefix', '/', 'books'])] },
    { 'allow-source-range': '192.0.2.0/24' },
  );
  const { ingresses } = await migrate([
    nginx('admin', office, at('/app/admin')),
    nginx('broad', { 'use-regex': 'true' }, at('/app(/|$)(.*)')),
    nginx('linked', {}, at('/books', 'link')),
    { ...link, spec: { type: 'ExternalName', externalName: 'books.ledger.svc', ports: [{ port: 80 }] } },
    ...[books, ...service('ledger', 'books')],
  ]);
  expect(ingresses.map(({ status }) => status)).toEqual(['blocked', 'blocked', 'differs']);
  const said = ingresses.map(({ findings }) => findings.map(({ message }) => message).join());
  expect(said).toEqual(
    ['without the allow list', 'without the allow list', 'no ReferenceGrant'].map((words) =>
      expect.stringContaining(words),
    ),
  );
});

it('tells whether timeouts with a unit, chain depths and unused error pages make a difference', async () => {
  const clients = { 'auth-tls-secret': 'shop/clients' };
  const pages = { 'custom-http-errors': '404' };
  const tls = (name: string): object => ({ tls: [{ hosts: [`${name}.example.com`], secretName: name }] });
  const { ingresses } = await migrate([
    nginx('unit', { 'proxy-read-timeout': '2s', 'proxy-send-timeout': '2s' }),
    nginx('unit-connect', { 'proxy-connect-timeout': '30s' }),
    nginx('unit-default', { 'proxy-read-timeout': '60s', 'proxy-connect-timeout': '5s' }),
    nginx('depth-default', clients, tls('depth-default')),
    nginx('depth-one', { ...clients, 'auth-tls-verify-depth': '1' }, tls('depth-one')),
    nginx('depth-three', { ...clients, 'auth-tls-verify-depth': '3' }, tls('depth-three')),
    nginx('depth-unverified', { ...clients, 'auth-tls-verify-client': 'off' }, tls('depth-unverified')),
    nginx('pages', pages),
    nginx('pages-redirect', { ...pages, 'permanent-redirect': 'https://new.example.com/' }),
    nginx('pages-rewrite', { ...pages, 'rewrite-target': 'https://new.example.com/' }),
  ]);
  expect(Object.fromEntries(ingresses.map((one) => [one.name, causesOf(one, 'difference').sort()]))).toEqual({
    unit: ['proxy-read-timeout', 'proxy-send-timeout'],
    'unit-connect': ['proxy-connect-timeout'],
    'unit-default': [],
    'depth-default': ['auth-tls-secret'],
    'depth-one': ['auth-tls-verify-depth'],
    'depth-three': [],
    'depth-unverified': [],
    pages: ['AnnotationIgnored'],
    'pages-redirect': [],
    'pages-rewrite': [],
  });
});

it('names the Gateway API objects that it does not judge', async () => {
  const metadata = { namespace: 'shop', name: 'backoffice' };
  const route = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'HTTPRoute', metadata, spec: {} };
  expect(await migrate([route])).toMatchObject({ code: 0, notJudged: ['HTTPRoute shop/backoffice'] });
  const { stdout } = await rendergate(['migrate', '--resources', '-'], { input: documents([route]) });
  expect(stdout).toMatch(/Not judged.*HTTPRoute shop\/backoffice\n.*review --gateway-class/);
});

it('lists every blocker in one run, and invents none', async () => {
  const paths = rule('many.example.com', ['Prefix', '/a(', 'web'], ['Prefix', '/ok', 'web'], ['Prefix', '/b(', 'web']);
  const annotations = {
    'use-regex': 'true',
    'enable-modsecurity': 'true',
    'backend-protocol': 'HTTPS',
    'proxy-ssl-secret': 'pki/backend',
    'proxy-ssl-verify': 'on',
    'auth-secret': 'pki/users',
    'auth-type': 'basic',
    'limit-rate': '5',
  };
  const [report] = (await migrate([nginx('many', annotations, { rules: [paths] })])).ingresses as [IngressReport];
  expect(causesOf(report, 'blocker').sort()).toEqual([
    'auth-secret',
    'enable-modsecurity',
    'proxy-ssl-secret',
    'spec.rules[].http.paths[].path',
    'spec.rules[].http.paths[].path',
  ]);
  expect(causesOf(report, 'difference')).toEqual(['limit-rate']);
  expect(JSON.stringify(report)).not.toContain('rendergate-migrate');
});

it('does not take a host and path at the start of a warning for an annotation', async () => {
  const rules = [rule('a.example.com', ['Exact', '/cart', 'web'], ['Exact', '/cart', 'api'])];
  const { ingresses } = await migrate([nginx('twice', {}, { rules })]);
  const message = 'a.example.com/cart is listed twice; the first is used';
  expect(ingresses[0]?.findings).toEqual([{ type: 'note', cause: 'PathGivenTwice', message }]);
});

it('reports an option as unused only if the original lacks its annotation', async () => {
  const option = { 'limit-burst-multiplier': '3' };
  const { ingresses } = await migrate([nginx('blocked', { ...option, 'limit-rps': 'many' }), nginx('unused', option)]);
  expect(ingresses.map((one) => one.status)).toEqual(['blocked', 'works']);
  expect(ingresses.map((one) => JSON.stringify(one).includes('has no effect without'))).toEqual([false, true]);
});

it('calls only a noticeable change a difference', async () => {
  const twoServices = { rules: [rule('two.example.com', ['Prefix', '/', 'web'], ['Prefix', '/api', 'api'])] };
  const redirect = { 'permanent-redirect': 'https://new.example.com' };
  const traefik = { 'traefik.ingress.kubernetes.io/router.priority': '10' };
  const { ingresses } = await migrate([
    nginx('differs-auth', { 'auth-url': 'https://login.auth.svc.cluster.local/check' }),
    nginx('differs-limit', { 'limit-rps': '5' }, twoServices),
    nginx('differs-redirect', { ...redirect, 'whitelist-source-range': '10.0.0.0/8' }),
    nginx('differs-retry', { 'proxy-next-upstream': 'error http_502' }),
    nginx(
      'differs-slash',
      { 'rewrite-target': '/$1' },
      { rules: [rule('a.example.com', ['Prefix', '/a(/.*)', 'web'])] },
    ),
    nginx('differs-timeout', { 'proxy-read-timeout': '5', 'proxy-send-timeout': '600' }),
    nginx('differs-unknown-balancer', { 'force-ssl-redirect': 'true' }),
    annotated('differs-with-traefik', traefik, 'traefik'),
    nginx('works-auth', { 'auth-url': 'https://login.example.com/check' }),
    nginx('works-limit', { 'limit-rps': '5' }),
    nginx('works-misspelled', { 'rate-limit': '100' }),
    nginx('works-redirect', redirect),
    nginx('works-retry', { 'proxy-next-upstream': 'error timeout' }),
    nginx(
      'works-slash',
      { 'rewrite-target': '/$2' },
      { rules: [rule('b.example.com', ['Prefix', '/b(/|$)(.*)', 'web'])] },
    ),
    nginx('works-timeout', { 'proxy-read-timeout': '600', 'proxy-send-timeout': '600' }),
    nginx('works-tuning', { 'proxy-buffering': 'on', 'client-body-buffer-size': '1m' }),
    annotated('works-with-traefik', traefik, 'nginx'),
  ]);
  expect(ingresses).toHaveLength(17);
  expect(ingresses.filter(({ name, status, findings }) => !name.startsWith(status) || !findings[0])).toEqual([]);
});

it("blocks on Traefik's middlewares and on a policy of Istio", async () => {
  const istio = policy('AuthorizationPolicy', { targetRefs: [target('Service', 'api')] });
  const { ingresses } = await migrate([
    nginx('api', {}, { rules: [rule('api.example.com', ['Prefix', '/', 'api'])] }),
    annotated('login', { 'traefik.ingress.kubernetes.io/router.middlewares': 'login@file' }, 'traefik'),
    istio,
  ]);
  expect(ingresses.map(({ status, findings }) => [status, findings[0]?.message])).toEqual([
    ['blocked', expect.stringContaining('AuthorizationPolicy/staff of Istio restricts Service api')],
    ['blocked', expect.stringContaining('this access policy is not supported')],
  ]);
});

it('prints and assumes the values that an annotation needs', async () => {
  const { code, controllers } = await migrate([nginx('mutual', { 'auth-tls-secret': 'pki/client-ca' })]);
  expect({ code, controllers }).toMatchObject({
    code: 0,
    controllers: [{ name: null, values: { extraContext: { sharedClientCas: ['pki/client-ca'] } } }],
  });
});

it('names the Services and Secrets that an Ingress was judged without', async () => {
  const spec = { rules: [rule('a.example.com', ['Prefix', '/', 'gone'])], tls: [{ secretName: 'tls' }] };
  const objects = [nginx('a', { 'auth-type': 'basic', 'auth-secret': 'users' }, spec), nginx('b', {})];
  const { ingresses } = await migrate(objects);
  expect(ingresses.map(({ status, judgedWithout }) => [status, judgedWithout])).toEqual([
    ['works', ['Service shop/gone', 'Secret shop/tls', 'Secret shop/users']],
    ['works', []],
  ]);
  const { stdout } = await rendergate(['migrate', '--resources', '-'], { input: documents(objects) });
  expect(stdout).toContain('shop/b (class nginx): works\n  judged without: Service shop/web\n');
  expect(stdout).toMatch(/Judged without their Services or Secrets.*: 2\n/);
});

describe('an outage that ingress-nginx would not have', () => {
  const withSpec = (extra: object): string => {
    const config = join(makeScratch().path, 'config.json');
    const head = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', metadata: { name: 'own' } };
    writeFileSync(config, JSON.stringify({ ...head, spec: { extends: 'shipped', ...extra } }));
    return config;
  };
  const differences = ({ ingresses }: Report) => ingresses.map((one) => [one.name, ...causesOf(one, 'difference')]);
  const to = (name: string, path = '/') =>
    nginx(name, { 'use-regex': 'true' }, { rules: [rule(`${name}.example.com`, ['Prefix', path, name])] });

  it('is a 503 if ingress-nginx finds the port and its endpoints', async () => {
    const withPort = (name: string, port: object) => ({ ...service('shop', name)[0], spec: { ports: [port] } });
    const [unnamed, slice] = service('shop', 'unnamed', 8080);
    const report = await migrate([
      ...[to('no-port'), withPort('no-port', { port: 81 })],
      ...[to('ready'), ...service('shop', 'ready', 8080)],
      ...[to('udp', '/a(/|$)(.*)'), withPort('udp', { port: 80, protocol: 'UDP' })],
      ...[to('unnamed'), unnamed, { ...slice, ports: [{ port: 8080 }] }],
    ]);
    expect(differences(report)).toEqual([['no-port'], ['ready'], ['udp', 'Unavailable'], ['unnamed']]);
  });

  it('is a 404 for a path, or for the root of a redirected host, that the render does not route', async () => {
    const redirect = { 'permanent-redirect': 'https://new.example.com' };
    const ingresses = Object.entries({
      pathless: nginx('pathless', redirect, { rules: [{ host: 'old.example.com' }] }),
      second: nginx('second', redirect, { rules: [rule('old.example.com', ['Prefix', '/a', 'web'])] }),
      canary: nginx('canary', { canary: 'true' }),
    }).map(([name, one]) => ({ alias: 'ingresses', namespace: 'shop', name, text: JSON.stringify(one) }));
    // The render has none of these Ingresses.
    const cluster = new OfflineCluster();
    const outages = await withEngine({ config: loadRenderConfig(withSpec({})).config, cluster }, (engine) =>
      outagesOf(ingresses, engine, new NginxModel(cluster)),
    );
    expect([...outages.values()].flat().map(({ message }) => message)).toEqual([
      'old.example.com/ gets a 404, unlike in ingress-nginx',
      'old.example.com/a gets a 404, unlike in ingress-nginx',
    ]);
  });

  it('is a lost certificate', async () => {
    const [own, fallback] = await Promise.all([issue('own', ['a.example.com']), issue('all', ['*.example.com'])]);
    const objects = [
      nginx('a', {}, { tls: [{ hosts: ['a.example.com'], secretName: 'own' }] }),
      nginx('b', {}),
      nginx('c', {}, { rules: [rule('c.example.org', ['Prefix', '/', 'web'])] }),
      tlsSecret('shop/own', own),
      secret('edge/default', { 'tls.crt': fallback.cert, 'tls.key': fallback.key }),
    ];
    const config = withSpec({ extraContext: { defaultCertificate: 'edge/default' } });
    expect(differences(await migrate(objects, '--config', config))).toEqual([['a'], ['b', 'CertificateLost'], ['c']]);
  });
});

it('says which ssl-passthrough becomes active, and how to keep terminating TLS', async () => {
  const controller = (name: string, ...flags: string[]) => ({
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { namespace: 'edge', name },
    spec: { template: { spec: { containers: [{ args: ['/nginx-ingress-controller', ...flags] }] } } },
  });
  const file = join(makeScratch().path, 'controllers.yaml');
  const enabled = controller('internal', '--ingress-class=internal', '--enable-ssl-passthrough');
  writeFileSync(file, documents([controller('public'), enabled]));
  const on = { 'ssl-passthrough': 'true' };
  const objects = [
    annotated('active', { [`${NGINX}ssl-passthrough`]: 'true' }, 'internal'),
    nginx('dormant', on),
    nginx('https', { ...on, 'backend-protocol': 'HTTPS' }),
    nginx('no-root', on, { rules: [rule('no-root.example.com', ['Prefix', '/api', 'web'])] }),
    nginx('off', { 'ssl-passthrough': 'false' }),
  ];

  const { ingresses } = await migrate(objects, '--configmap', file);

  const differences = ingresses.map(({ name, findings }) => [
    name,
    ...findings.filter(({ type }) => type === 'difference').map(({ cause, message }) => `${cause}: ${message}`),
  ]);
  expect(differences).toEqual([
    ['active'],
    ['dormant', expect.stringMatching(/ssl-passthrough: becomes active.*with backend-protocol: HTTPS$/)],
    ['https', expect.stringMatching(/without --enable-ssl-passthrough; to keep that, remove the annotation$/)],
    ['no-root', expect.stringMatching(/^PassthroughIgnored: /)],
    ['off'],
  ]);
});

it('prints the buffer size that Ingresses need, up to a limit', async () => {
  const sized = (size: string) => nginx(`size-${size}`, { 'proxy-buffer-size': size });
  const { ingresses, controllers } = await migrate(['128k', '16k', '8m'].map(sized));
  expect(ingresses.map(({ status }) => status)).toEqual(['works', 'works', 'differs']);
  expect(controllers[0]?.values).toMatchObject({ extraContext: { global: { 'tune.bufsize': 147456 } } });
});

it("keeps an Ingress's own HSTS header, and reports one that the values override", async () => {
  const setting = (name: string, header: string) =>
    nginx(name, { 'configuration-snippet': `more_set_headers "${header}";` });
  const { ingresses, controllers } = await migrate([
    setting('hsts', 'Strict-Transport-Security: max-age=60'),
    setting('server', 'server: shop'),
  ]);
  expect(ingresses.map((one) => causesOf(one, 'difference'))).toEqual([[], ['HeaderOverridden']]);
  expect(controllers[0]?.values).not.toHaveProperty('extraContext.hsts');
});

it('classifies every difference of the annotation table, and nothing else', () => {
  const namesWith = (field: string) =>
    ALL_ROWS.flatMap(({ nginx }) => (nginx?.[field] === undefined ? [] : nginx.names));
  expect(namesWith('difference')).toContain('limit-rps');
  expect(namesWith('isNoticeable')).toEqual(namesWith('difference'));
});

it.each([
  [[], 'the report is incomplete'],
  [['--kubeconfig', 'none'], 'cannot be used with'],
])('exits with 2 for unreadable input or two sources: %j', async (flags, message) => {
  const result = await rendergate(['migrate', '--resources', '-', ...flags], { input: 'kind: Ingress\nspec: [' });
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
});

describe('with a cluster', () => {
  let api: FakeApiServer;
  beforeAll(async () => void (api = await FakeApiServer.start()));
  afterAll(() => api.stop());

  it('only reads, and prints text', async () => {
    const methods = new Set<string | undefined>();
    api.lists[0] = (response, query, request) => {
      methods.add(request.method);
      const items = request.url?.includes('/ingresses') ? [nginx('plain', {})] : [];
      list(1, request.url?.startsWith('/api/v1/services') ? service('shop', 'web') : items)(response, query, request);
    };
    const { code, stdout } = await rendergate(['migrate', '--kubeconfig', api.kubeconfig]);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^shop\/plain \(class nginx\): works\n\nDifferences that depend on the application/);
    expect(stdout).toMatch(/next Pod[^]*X-Forwarded-Prefix[^]*dot segment[^]*remove:\s+- Server\n/);
    expect(stdout).toMatch(/\n\nTotal: 1 working, 0 with differences, 0 blocked\n$/);
    expect([...methods]).toEqual(['GET']);
  });

  it('finds each controller, and gives its settings to its own class', async () => {
    const deployment = (name: string, ...flags: string[]) => {
      const args = ['/nginx-ingress-controller', `--configmap=$(POD_NAMESPACE)/${name}`, ...flags];
      return { metadata: { namespace: 'edge', name }, spec: { template: { spec: { containers: [{ args }] } } } };
    };
    const lists = {
      deployments: [deployment('public', '--tcp-services-configmap', 'edge/tcp'), object('web', 1)],
      daemonsets: [deployment('internal', '--ingress-class=internal')],
      ingresses: [
        nginx('a', { 'proxy-read-timeout': '90' }),
        annotated('b', { [`${NGINX}proxy-read-timeout`]: '90' }, 'internal'),
      ],
      services: service('shop', 'web'),
    };
    const configMaps = {
      public: { 'proxy-send-timeout': '600' },
      internal: { hsts: 'true' },
      tcp: { 22: 'git/ssh:22' },
    };
    api.lists[0] = (response, query, request) => {
      const name = /([^/?]*)(\?|$)/.exec(request.url ?? '')?.[1] ?? '';
      if (name in configMaps) response.end(JSON.stringify({ data: configMaps[name] }));
      else list(1, lists[name] ?? [])(response, query, request);
    };
    const { code, stdout } = await rendergate(['migrate', '--kubeconfig', api.kubeconfig]);
    expect(code).toBe(0);
    expect(stdout).toContain('shop/a (class nginx): works with differences\n');
    expect(stdout).toContain('shop/b (class internal): works\n');
    expect(stdout).toMatch(
      /Deployment edge\/public \(class nginx\)[^]*proxy-send-timeout: "600"[^]*tcp:\s+"22": git\/ssh:22/,
    );
    expect(stdout).toMatch(/DaemonSet edge\/internal \(class internal\)[^]*need no value: hsts\n/);
    expect(stdout).toMatch(
      /Ingresses by cause:\n {2}1 {2}difference: [^]*\nTotal: 1 working, 1 with differences, 0 blocked\n/,
    );
  });

  it.each([
    [403, /\/apps\//, /cannot read the settings of ingress-nginx from deployments.*--configmap/],
    [404, /gateway\.networking/, /^$/],
    [403, /gateway\.networking|\/(?:configmaps|namespaces)\?/, /no permission to list gateway/],
    [403, /\/(?:configmaps|namespaces)\?/, /no permission to list configmaps/],
    // The cluster lacks these kinds.
    [403, /securitypolicies|authorizationpolicies/, /^$/],
  ])('works if the API server answers %d for %s', async (status, paths, warning) => {
    const groups = [{ versions: [{ groupVersion: 'gateway.networking.k8s.io/v1' }] }];
    const resources = status === 403 ? ['gateways', 'configmaps', 'namespaces'].map((name) => ({ name })) : [];
    api.discovery = (response) => response.end(JSON.stringify({ groups, resources }));
    api.lists[0] = (response, query, request) =>
      (paths.test(request.url ?? '') ? refusal(status) : list(1, []))(response, query, request);
    const result = await rendergate(['migrate', '--kubeconfig', api.kubeconfig]);
    expect(result).toMatchObject({ code: 0, stderr: expect.stringMatching(warning) });
  });

  it('names the resource that it may not list', async () => {
    api.lists[0] = refusal(403);
    const result = await rendergate(['migrate', '--kubeconfig', api.kubeconfig]);
    expect(result).toMatchObject({ code: 2, stdout: '', stderr: expect.stringMatching(/cannot list \w+ at .*403/) });
  });
});
