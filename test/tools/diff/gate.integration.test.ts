// What the default gate of the action stops, and what it lets pass.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { rendergate } from '../../cli/run-cli.js';
import { commit, repository } from '../../support/git.js';
import { ingress, rule } from '../../support/objects.js';
import { makeScratch } from '../../support/scratch.js';

const GATE = parse(readFileSync('action.yml', 'utf8')).inputs['fail-on'].default;
const scratch = makeScratch('rg-gate-');
let count = 0;

const textsOf = (files) =>
  Object.fromEntries(
    Object.entries(files).map(([path, content]) => [
      path,
      typeof content === 'object'
        ? [content]
            .flat()
            .map((one) => JSON.stringify(one))
            .join('\n---\n')
        : content,
    ]),
  );

async function gate(before, changes, ...args) {
  const cwd = repository(scratch.folder(String(count++)), textsOf(before));
  commit(cwd, textsOf(changes));
  const { stdout, stderr } = await rendergate(
    ['diff', '--git=HEAD^..HEAD', '--fail-on', GATE, '--output=json', ...args],
    { cwd },
  );
  if (stdout === '') throw new Error(stderr);
  const { failedOn, impact, coverage } = JSON.parse(stdout);
  return { failedOn, coverage, summaries: impact.impacts.map(({ route, summary }) => `${route}: ${summary}`) };
}

const V1 = 'gateway.networking.k8s.io/v1';
const object = (apiVersion, kind, name, spec) => ({ apiVersion, kind, metadata: { name, namespace: 'shop' }, spec });
const gateway = (name, more = {}) =>
  object(V1, 'Gateway', name, {
    gatewayClassName: 'edge',
    listeners: [{ name: 'http', port: 80, protocol: 'HTTP' }],
    ...more,
  });
const route = (parentRefs, paths = ['/']) =>
  object(V1, 'HTTPRoute', 'web', {
    parentRefs,
    hostnames: ['shop.test'],
    rules: paths.map((value) => ({ matches: [{ path: { value } }], backendRefs: [{ name: 'web', port: 80 }] })),
  });
const site = (annotations = {}, ingressClassName = 'nginx', more = {}) =>
  ingress(
    'shop',
    'web',
    { ingressClassName, rules: [rule('shop.test', ['Prefix', '/', 'web'])], ...more },
    Object.fromEntries(
      Object.entries(annotations).map(([name, value]) => [`nginx.ingress.kubernetes.io/${name}`, value]),
    ),
  );
const INTERNAL = { name: 'internal' };
const PUBLIC = { name: 'public' };
const MODES = [
  ['another controller', []],
  ['rendergate', ['--gateway-class=edge', '--ingress-class=nginx']],
];

describe.each(MODES)('for %s, the gate', (_, flags) => {
  const change = (before, after) =>
    gate(
      { 'gateways.yaml': [gateway('internal'), gateway('public')], 'a.yaml': before },
      { 'a.yaml': after },
      ...flags,
    );

  test.each([
    ['a move to another Gateway', route([INTERNAL]), route([PUBLIC]), 'exposed'],
    ['a second Gateway', route([INTERNAL]), route([INTERNAL, PUBLIC]), 'exposed'],
    ['a misspelled listener', route([INTERNAL]), route([{ ...INTERNAL, sectionName: 'htp' }]), 'detached'],
    ['one misspelled parent of two', route([INTERNAL, PUBLIC]), route([INTERNAL, { name: 'pubilc' }]), 'detached'],
    [
      'a wider allow list',
      site({ 'whitelist-source-range': '10.1.0.0/16' }),
      site({ 'whitelist-source-range': '10.0.0.0/8' }),
      'access-weakened',
    ],
    [
      'an edited auth-url',
      site({ 'auth-url': 'https://sso.test/auth?allowed_groups=ops' }),
      site({ 'auth-url': 'https://sso.test/auth' }),
      'access-weakened',
    ],
  ])('stops %s', async (_, before, after, type) => {
    expect((await change(before, after)).failedOn).toContain(type);
  });

  test('stops a misspelled class', async () => {
    expect((await change(site(), site({}, 'ngnix'))).failedOn).toContain(flags.length > 0 ? 'detached' : 'exposed');
  });

  test.each([
    ['a new path', route([INTERNAL]), route([INTERNAL], ['/', '/api'])],
    ['a removed path', route([INTERNAL], ['/a', '/b']), route([INTERNAL], ['/a'])],
    ['a removed parent', route([INTERNAL, PUBLIC]), route([INTERNAL])],
    ['a deleted route', route([INTERNAL]), '# none\n'],
    [
      'a narrower allow list',
      site({ 'whitelist-source-range': '10.0.0.0/8' }),
      site({ 'whitelist-source-range': '10.1.0.0/16' }),
    ],
    ['a new access rule', site(), site({ 'auth-url': 'https://sso.test/auth' })],
  ])('lets %s pass', async (_, before, after) => {
    const { failedOn, summaries } = await change(before, after);
    expect({ failedOn, hasImpact: summaries.length > 0 }).toEqual({ failedOn: [], hasImpact: true });
  });

  test.each([
    ['gateway.envoyproxy.io/v1alpha1', 'SecurityPolicy', 'HTTPRoute', 'web', { oidc: { clientID: 'shop' } }],
    ['gateway.envoyproxy.io/v1alpha1', 'SecurityPolicy', 'Gateway', 'internal', { oidc: { clientID: 'shop' } }],
    ['security.istio.io/v1', 'AuthorizationPolicy', 'Gateway', 'internal', { action: 'ALLOW' }],
  ])('stops the deletion of a %s %s for a %s', async (apiVersion, kind, target, name, settings) => {
    const targetRefs = [{ group: 'gateway.networking.k8s.io', kind: target, name }];
    const policy = object(apiVersion, kind, 'sso', { targetRefs, ...settings });
    const { failedOn, summaries } = await change([route([INTERNAL]), policy], route([INTERNAL]));
    expect(failedOn).toContain('access-removed');
    expect(summaries).toEqual([expect.stringContaining(' removed')]);
  });
});

const BASIC = { 'auth-type': 'basic', 'auth-secret': 'users' };
const CERTIFICATE = { 'auth-tls-secret': 'shop/ca' };

test.each([
  ['a deleted auth-type', BASIC, { 'auth-secret': 'users' }, ['access-removed']],
  [
    'optional certificates',
    CERTIFICATE,
    { ...CERTIFICATE, 'auth-tls-verify-client': 'optional' },
    ['access-weakened', 'unseen'],
  ],
  [
    'required certificates',
    { ...CERTIFICATE, 'auth-tls-verify-client': 'optional' },
    { ...CERTIFICATE, 'auth-tls-verify-client': 'on' },
    [],
  ],
  ['another realm', { ...BASIC, 'auth-realm': 'a' }, { ...BASIC, 'auth-realm': 'b' }, []],
])('judges %s', async (_, before, after, failedOn) => {
  expect(await gate({ 'a.yaml': site(before) }, { 'a.yaml': site(after) })).toMatchObject({ failedOn });
});

test('does not say that a route is gone if a chart may have it now', async () => {
  const release = object('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'web', {
    chart: { spec: { chart: 'web', version: '1.0.0', sourceRef: { kind: 'HelmRepository', name: 'charts' } } },
  });
  expect((await gate({ 'a.yaml': site() }, { 'a.yaml': release })).summaries).toEqual([
    'shop.test/: unknown: it may have moved into HelmRelease shop/web, which could not be evaluated',
  ]);
});

const remote = (kind, patch) =>
  object('argoproj.io/v1alpha1', 'Application', 'operator', {
    source: {
      repoURL: 'https://git.test/operator',
      path: 'config',
      kustomize: { patches: [{ target: { kind }, patch }] },
    },
  });
const networkPolicy = (ingress) => object('cilium.io/v2', 'CiliumNetworkPolicy', 'web', { ingress });
const listening = (hostname) =>
  gateway('public', { listeners: [{ name: 'http', port: 80, protocol: 'HTTP', hostname }] });

test.each([
  ['a patch for a remote Deployment', remote('Deployment', 'a'), remote('Deployment', 'b'), []],
  ['a patch for a remote Ingress', remote('Ingress', 'a'), remote('Ingress', 'b'), ['unseen']],
  ['a network policy', networkPolicy([]), networkPolicy([{}]), []],
  ['a listener without a route in the input', listening('a.test'), listening('b.test'), ['unseen']],
])('judges a change of %s', async (_, before, after, failedOn) => {
  expect(await gate({ 'a.yaml': before }, { 'a.yaml': after })).toMatchObject({ failedOn });
});

test('renders a chart that requires the Prometheus operator', async () => {
  const chart = {
    'web/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
    'web/templates/monitor.yaml':
      '{{ if not (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1") }}{{ fail "no operator" }}{{ end }}',
  };
  const { summaries } = await gate(chart, { 'web/templates/ingress.yaml': site() });
  expect(summaries).toEqual(['shop.test/: shop/web:80']);
});

test('does not let a host fall through to itself', async () => {
  const defaultBackend = { service: { name: 'other', port: { number: 80 } } };
  const after = site({}, 'nginx', { defaultBackend, rules: [{ host: 'shop.test' }] });
  expect((await gate({ 'a.yaml': site({}, 'nginx', { defaultBackend }) }, { 'a.yaml': after })).summaries).toEqual([
    'shop.test/: now shop/other:80',
  ]);
});

describe('each changed file is accounted for', () => {
  const GUARDED = site({ 'whitelist-source-range': '10.0.0.0/8' });
  const workload = (replicas) => object('apps/v1', 'Deployment', 'web', { replicas });
  const pluginSet = object('argoproj.io/v1alpha1', 'ApplicationSet', 'apps', {
    generators: [{ plugin: {} }],
    template: {},
  });
  const statusesOf = ({ coverage }) => Object.fromEntries(coverage.files.map(({ path, status }) => [path, status]));
  const edit = (pairs) =>
    [0, 1].map((side) =>
      Object.fromEntries(Object.entries(pairs).map(([path, pair]) => [path, pair.at(side) ?? pair[0]])),
    );

  test('in an application repository', async () => {
    const result = await gate(
      ...edit({
        'k8s/web.yaml': [workload(1), workload(2)],
        '.k8s/route.yaml': [GUARDED, site()],
        '.k8s/job.yaml': [workload(1), workload(2)],
        '.github/workflows/ci.yaml': ['on: push\n', 'on: pull_request\n'],
        'README.md': ['kind: Ingress\n', 'kind: HTTPRoute\n'],
        'src/main.go': ['package a\n', 'package b\n'],
        'package.json': ['{"version":"1"}', '{"version":"2"}'],
      }),
    );
    expect(statusesOf(result)).toEqual({
      'k8s/web.yaml': 'evaluated',
      '.k8s/route.yaml': 'unseen',
      '.k8s/job.yaml': 'irrelevant',
      '.github/workflows/ci.yaml': 'irrelevant',
      'README.md': 'irrelevant',
      'src/main.go': 'irrelevant',
      'package.json': 'irrelevant',
    });
    expect(result.coverage.unseen.map(({ subject }) => subject)).toEqual(['.k8s/route.yaml']);
  });

  test.each([
    ['irrelevant if all references were followed', workload(1), 'irrelevant'],
    ['unseen if an ApplicationSet was not expanded', pluginSet, 'unseen'],
  ])('outside the path, as %s', async (_, entry, status) => {
    const files = edit({ 'production/a.yaml': [entry], 'apps/web.yaml': [GUARDED, site()] });
    const result = await gate(...files, 'production');
    expect([statusesOf(result), result.failedOn]).toEqual([
      { 'apps/web.yaml': status },
      status === 'unseen' ? ['unseen'] : [],
    ]);
  });

  test('beside a program that may read it', async () => {
    const result = await gate(
      ...edit({
        'deploy/helmfile.yaml': ['environments: { live: { values: [../settings/live.yaml] } }\n'],
        'settings/live.yaml': ['domain: a.test\n', 'domain: b.test\n'],
        'deploy/tags.yaml': ['image: { tag: a }\n', 'image: { tag: b }\n'],
        'ansible/hosts.yaml': ['all: a\n', 'all: b\n'],
      }),
    );
    expect(result.coverage.unseen).toMatchObject([{ subject: 'settings/live.yaml', paths: ['domain'] }]);
    expect(result.coverage.otherChanges).toMatchObject([{ subject: 'deploy/tags.yaml' }]);
    expect(statusesOf(result)['ansible/hosts.yaml']).toBe('irrelevant');
  });

  test.each([
    ['named like documentation', 'license-server.yaml', (text) => text],
    ['in UTF-16', 'web.yaml', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['that is no text', 'web.yaml', (text) => Buffer.from(`\xff${text}`, 'latin1')],
  ])('even a hidden manifest %s', async (_, name, encode) => {
    const [old, next] = [GUARDED, site()].map((manifest) => {
      const tree = scratch.folder(String(count++));
      mkdirSync(join(tree, '.k8s'));
      writeFileSync(join(tree, '.k8s', name), encode(JSON.stringify(manifest)));
      return tree;
    });
    const { stdout } = await rendergate(['diff', old, next, '--fail-on', GATE, '--output=json']);
    expect(JSON.parse(stdout).failedOn).toEqual(['unseen']);
  });

  test('whatever the case of its extension', async () => {
    const { summaries } = await gate({ 'a.yaml': site() }, { 'a.yaml': '# moved\n', 'b.YAML': site() });
    expect(summaries).toEqual([]);
  });
});

describe('a configuration that declares no traffic', () => {
  const alert = (expr: string): object => object('example.com/v1', 'AlertRule', 'down', { expr });
  const rules = {
    watchedResources: {
      rules: { apiVersion: 'example.com/v1', kind: 'AlertRule', resource: 'alertrules', review: true },
    },
    components: { rules: { source: 'rules', kind: 'yaml', group: 'rules', template: '- <%= item.spec.expr %>\n' } },
    outputs: { 'rules.yml': { kind: 'yaml', template: "<%~ group('rules') %>" } },
    check: { command: ['grep', '-q', 'up', '{dir}/rules.yml'] },
  };
  const ingresses = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', resource: 'ingresses' };
  const forHaproxy = {
    ...rules,
    outputs: { ...rules.outputs, 'haproxy.cfg': { kind: 'haproxy', template: 'global\n' } },
  };
  const withIngresses = { ...rules, watchedResources: { ...rules.watchedResources, ingresses } };

  it.each([
    ['passes a valid change', rules, 'up == 1', 0, 'Traffic: unknown'],
    ['stops an invalid change', rules, 'down', 1, 'denied'],
    ['cannot be gated if it watches Ingresses', withIngresses, 'up == 1', 2, 'declares its traffic'],
    ['cannot be gated if it is for HAProxy', forHaproxy, 'up == 1', 2, 'declares its traffic'],
  ])('%s', async (_name, spec, expr, code, text) => {
    const config = { apiVersion: 'rendergate.dev/v1alpha1', kind: 'RenderConfig', metadata: { name: 'rules' }, spec };
    const files = { 'config.yaml': config, 'old/a.yaml': alert('up == 0'), 'new/a.yaml': alert(expr) };
    const cwd = repository(scratch.folder(String(count++)), textsOf(files));

    const result = await rendergate(['diff', 'old', 'new', '--config=config.yaml', '--fail-on', GATE], { cwd });

    expect(result).toEqual(expect.objectContaining({ code, stdout: expect.stringContaining(text) }));
  });
});

describe('what only Flux, Argo CD or the cluster knows', () => {
  const ALLOW = 'whitelist-source-range';
  const sourceRef = { kind: 'GitRepository', name: 'flux-system' };
  const apps = (postBuild) => ({
    'clusters/main/apps.yaml': object('kustomize.toolkit.fluxcd.io/v1', 'Kustomization', 'apps', {
      path: './apps',
      sourceRef,
      postBuild,
    }),
    'apps/edge.yaml': gateway('public'),
  });
  const chart = (...templates) => ({
    'chart/Chart.yaml': 'apiVersion: v2\nname: web\nversion: 1.0.0\n',
    'chart/values.yaml': 'range: 10.0.0.0/8\ntag: one\nlogin: true\n',
    ...Object.fromEntries(
      templates.map((one, at) => [`chart/templates/${at}.yaml`, typeof one === 'string' ? one : JSON.stringify(one)]),
    ),
  });
  const application = (helm) => ({
    'argo/web.yaml': object('argoproj.io/v1alpha1', 'Application', 'web', {
      source: { repoURL: 'https://git.example.com/shop.git', path: 'chart', helm },
      destination: { name: 'in-cluster', namespace: 'shop' },
    }),
  });
  const listed = site({ [ALLOW]: '{{ .Values.range }}' });
  const parameter = (name, value) => ({ parameters: [{ name, value }] });

  test('an undefined variable is empty, and unseen', async () => {
    const before = { ...apps({ substitute: { VPN: '10.8.0.0/16' } }), 'apps/web.yaml': site({ [ALLOW]: '${VPN}' }) };
    const { failedOn, coverage } = await gate(before, { 'apps/web.yaml': site({ [ALLOW]: '${VPN_RANGE}' }) });
    expect(failedOn).toEqual(['access-removed', 'unseen']);
    expect(coverage.unseen).toMatchObject([{ subject: 'Kustomization shop/apps, variable VPN_RANGE' }]);
  });

  test('a variable that only the cluster has is shown by its name', async () => {
    const before = apps({ substituteFrom: [{ kind: 'Secret', name: 'in-the-cluster' }] });
    const { failedOn, summaries } = await gate(before, { 'apps/web.yaml': site({ [ALLOW]: '${VPN}' }) });
    expect([failedOn, summaries]).toEqual([[], ['shop.test/: shop/web:80, allow list ${VPN}']]);
  });

  test('a change of .sourceignore is unseen', async () => {
    expect((await gate(apps(), { '.sourceignore': 'apps/policy.yaml\n' })).failedOn).toEqual(['unseen']);
  });

  test.each([
    ['.argocd-source.yaml', parameter('range', '0.0.0.0/0'), ['shop.test/: allow list 10.0.0.0/8 removed']],
    ['.argocd-source-web.yaml', parameter('tag', 'two'), []],
  ])('%s overrides the parameters', async (name, helm, expected) => {
    const { summaries, coverage } = await gate({ ...chart(listed), ...application() }, { [`chart/${name}`]: { helm } });
    expect([summaries, coverage.unseen]).toEqual([expected, []]);
  });

  test.each([
    ['range', ['unseen']],
    ['tag', []],
  ])('a variable of Argo CD in the parameter %s fails on %j', async (name, expected) => {
    const pod = object('v1', 'Pod', 'web', { containers: [{ name: 'web', image: 'web:{{ .Values.tag }}' }] });
    const { failedOn } = await gate(
      { ...chart(listed, pod), ...application() },
      application(parameter(name, '${ARGOCD_APP_REVISION}')),
    );
    expect(failedOn).toEqual(expected);
  });

  test.each([
    ['login', ['unseen']],
    ['tag', []],
  ])('with an object behind a capability, a change of %s fails on %j', async (name, expected) => {
    const policy = JSON.stringify(
      object('traefik.io/v1alpha1', 'Middleware', 'login', { basicAuth: { secret: 'staff' } }),
    );
    const optional = `{{ if and .Values.login (.Capabilities.APIVersions.Has "traefik.io/v1alpha1/Middleware") }}${policy}{{ end }}`;
    const { failedOn } = await gate(
      { ...chart(listed, optional), ...application() },
      application(parameter(name, 'false')),
    );
    expect(failedOn).toEqual(expected);
  });

  test.each([
    ['migrate', ['--resources', '.'], 2],
    ['review', ['-f', '.', '--resources', '/dev/null', '--ingress-class=nginx'], 2],
    ['review', ['-f', 'remote.yaml', '--resources', '/dev/null', '--ingress-class=nginx'], 2],
    ['render', ['--resources', '.', '--ingress-class=nginx', '-o', '../rendered'], 1],
  ])('%s %j names a chart that it could not render', async (command, args, code) => {
    const source = { repoURL: 'https://charts.example.com', chart: 'wiki', targetRevision: '1.0.0' };
    const files = {
      'web.yaml': site(),
      'remote.yaml': object('argoproj.io/v1alpha1', 'Application', 'wiki', { source }),
    };
    const cwd = repository(scratch.folder(String(count++)), textsOf(files));
    const result = await rendergate([command, ...args], { cwd });
    expect(result.code).toBe(code);
    expect(result.summary ?? result.stderr).toMatch(/1 skipped, not evaluated: .*Application \S*wiki/);
  });
});
