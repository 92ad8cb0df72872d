import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import request from 'supertest';
import type { Evaluation, ExportedTest, Session, SourceMap, Workspace } from '../../../src/tools/playground/api.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { removeDirectory } from '../../support/scratch.js';

const ON_DISK = 'secret-value-on-disk';
const ENCODED = Buffer.from(ON_DISK).toString('base64');
const RESOURCES = `
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: tls
  namespace: shop
  annotations: { kubectl.kubernetes.io/last-applied-configuration: ${ON_DISK} }
data: { tls.crt: ${ENCODED}, tls.key: ${ENCODED} }
---
apiVersion: v1
kind: Secret
metadata: { name: users, namespace: shop }
stringData: { auth: ${ON_DISK} }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: secure
  namespace: shop
  annotations: { rendergate.dev/auth-type: basic, rendergate.dev/auth-secret: users }
spec:
  tls: [{ secretName: tls, hosts: [secure.example.com] }]
  rules:
    - host: secure.example.com
      http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: front, port: { number: 80 } } } }] }
`;

const HTTPS_GATEWAY = `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: secure, namespace: shop }
spec:
  gatewayClassName: haproxy
  listeners: [{ name: https, port: 443, protocol: HTTPS, tls: { certificateRefs: [{ name: tls }] } }]
`;
const FULL_ROUTE = `
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: full, namespace: shop }
spec:
  parentRefs: [{ name: secure }]
  rules:
    - matches: [{ method: GET, headers: [{ name: a, value: $b }], queryParams: [{ name: c, value: d }] }]
      filters: [{ type: RequestRedirect, requestRedirect: { path: { type: ReplaceFullPath, replaceFullPath: /new } } }]
    - timeouts: { request: 2s }
      backendRefs: [{ name: front, port: 80 }]
      filters:
        - { type: URLRewrite, urlRewrite: { path: { type: ReplacePrefixMatch, replacePrefixMatch: /v2 } } }
        - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: a, value: $b }], remove: [c] } }
        - { type: CORS, cors: { allowOrigins: ["https://*.example.com"], allowHeaders: ["*"], allowMethods: ["*"] } }
`;

const MODULE = 'lib/text/twice.ts';
const MODULE_TEXT = 'type Text = string;\nexport const twice = (text: Text): Text => text.repeat(2);\n';

const directory = mkdtempSync(join(tmpdir(), 'rendergate-playground-'));
const config = join(directory, 'config');
const resources = join(directory, 'resources.yaml');
let child: ChildProcessWithoutNullStreams;
let url: URL;
let session: Session;

const run = (...args: string[]): ChildProcessWithoutNullStreams =>
  spawn(process.execPath, [join(packageRoot(), 'dist/bin/rendergate.js'), ...args]);
const call = (method: 'get' | 'post', path: string): request.Test =>
  request(url.origin)[method](path).auth(url.hash.replace('#token=', ''), { type: 'bearer' });
const post = async <T>(path: string, body: Workspace): Promise<T> =>
  (await call('post', `/api/${path}`).send(body).expect(200)).body as T;
const evaluate = (workspace: Workspace): Promise<Evaluation> => post('evaluate', workspace);
const lineOf = (text: string = '', line: number = 0): string | undefined => text.split('\n')[line - 1];

function example(id: string, suggestion: number = -1): Workspace {
  const found = session.examples.find((one) => one.id === id);
  if (found === undefined) throw new Error(`no example ${id}`);
  return { ...found.workspace, change: found.suggestions?.[suggestion]?.change ?? found.workspace.change };
}

/** The small example, with text appended to its files. */
function appended(texts: Readonly<Record<string, string>>): Workspace {
  const workspace = example('template');
  const files = Object.entries(workspace.files).map(([name, text]) => [name, text + (texts[name] ?? '')]);
  return { ...workspace, files: Object.fromEntries(files) };
}

beforeAll(async () => {
  mkdirSync(join(config, 'lib/text'), { recursive: true });
  writeFileSync(join(config, MODULE), MODULE_TEXT);
  writeFileSync(
    join(config, 'rendergate.yaml'),
    `apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
spec:
  extends: shipped
  modules: { own: { directory: . } }
  outputs: { own.txt: { kind: text, template: "<% import { twice } from 'own/lib/text/twice' %><%= twice('a') %>" } }
`,
  );
  writeFileSync(join(config, 'private.txt'), ON_DISK);
  writeFileSync(resources, RESOURCES);
  const demo = join(packageRoot(), 'deploy/demo/manifests');
  child = run('playground', '--config', config, '--resources', resources, '--resources', demo);
  const [output] = await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
  url = new URL(/http\S+/.exec(String(output))?.[0] ?? String(child.stderr.read()));
  session = (await call('get', '/api/session').expect(200)).body as Session;
});

afterAll(() => {
  child.kill();
  removeDirectory(directory);
});

describe('evaluation', () => {
  it('goes from an allowed change to a denial and its repair on one warm render', async () => {
    const first = await evaluate(example('new-ingress'));
    expect(first).toMatchObject({ diagnostics: [], warm: false, reload: { action: 'reload' } });
    expect(first.verdict?.text).toBe('ingress.networking.k8s.io/checkout created');
    expect(first.impact?.rows).toMatchObject([{ sign: '+', object: 'Ingress shop/checkout' }]);
    expect(first.outputs[0]?.hunks.flatMap(({ lines }) => lines)).toContain('+  timeout server 90s');

    const denied = await evaluate(example('new-ingress', 0));
    expect(denied).toMatchObject({ warm: true, verdict: { allowed: false }, reload: { action: 'none' } });
    expect(denied.impact).toBeUndefined();
    expect(denied.verdict?.text).toMatch(
      /^Error from server \(BadRequest\): error when creating .* unexpected character/,
    );
    expect(denied.diagnostics).toMatchObject([
      { position: { editor: 'change', line: 7 } },
      { position: { file: 'proxy/backends.eta' } },
    ]);
    expect(await evaluate(example('new-ingress'))).toEqual({ ...first, warm: true, milliseconds: expect.any(Number) });
  });

  it("judges an Ingress of the manual's class, and says when an object is not judged", async () => {
    const broken = example('new-ingress', 0);
    const withClass = (name: string) =>
      broken.change.replace(/^spec:\n( +ingressClassName: .*\n)?/m, `spec:\n  ingressClassName: ${name}\n`);
    const verdictFor = async (change: string) => (await evaluate({ ...broken, change })).verdict;
    expect((await verdictFor(withClass('rendergate')))?.text).toMatch(/denied the request[^]*5 parsecs/);
    expect(await verdictFor(withClass('nginx'))).toMatchObject({
      allowed: true,
      notJudged: expect.stringContaining('class "nginx"'),
    });
    const namespace = '{ apiVersion: v1, kind: Namespace, metadata: { name: new } }';
    expect((await verdictFor(namespace))?.notJudged).toBe('the webhook does not review this Namespace');
    expect((await evaluate(example('new-ingress'))).verdict).not.toHaveProperty('notJudged');
  });

  it('does not say in warn mode that an admitted change was not admitted', async () => {
    const local = example('local');
    const files = {
      ...local.files,
      'rendergate.yaml': `${local.files['rendergate.yaml']}  admission: { mode: warn }\n`,
    };
    const { verdict } = await evaluate({ ...local, files, change: example('new-ingress', 0).change });
    expect(verdict).toMatchObject({
      allowed: true,
      warnings: [expect.stringMatching(/^would be denied: .*5 parsecs/)],
    });
    expect(verdict.text).not.toContain('effect:');
  });

  it('allows, warns about and denies an HTTPRoute', async () => {
    const moved = await evaluate(example('route'));
    expect(moved).toMatchObject({
      diagnostics: [],
      verdict: { allowed: true, warnings: [] },
      reload: { action: 'runtime' },
    });
    expect((await evaluate(example('route', 0))).verdict).toMatchObject({
      allowed: true,
      warnings: [expect.stringContaining('ReferenceGrant')],
    });
    expect((await evaluate(example('route', 1))).verdict?.text).toMatch(/denied the request: .*headers\[0\]\.value/);
  });

  it('accepts the directives of route filters, matches and HTTPS listeners', async () => {
    const workspace = example('local');
    const result = await evaluate({
      ...workspace,
      objects: `${workspace.objects}---${HTTPS_GATEWAY}`,
      change: FULL_ROUTE,
    });
    expect(result).toMatchObject({
      diagnostics: [],
      verdict: { allowed: true, warnings: [] },
      reload: { action: 'reload' },
    });
  });

  it('has the file that each example opens', () => {
    for (const { workspace, openFile } of session.examples) expect(Object.keys(workspace.files)).toContain(openFile);
  });

  it('opens and edits the TypeScript modules of a directory, and places their mistakes', async () => {
    const workspace = example('local');
    expect(workspace.files[MODULE]).toBe(MODULE_TEXT);
    const edited = (from: string, to: string): Promise<Evaluation> =>
      evaluate({ ...workspace, files: { ...workspace.files, [MODULE]: MODULE_TEXT.replace(from, to) } });

    const { diagnostics, outputs } = await edited('(2)', '(3)');
    expect([diagnostics, outputs.find(({ name }) => name === 'own.txt')?.text.trim()]).toEqual([[], 'aaa']);
    for (const mistake of ['(2 2)', '(-1)'])
      expect((await edited('(2)', mistake)).diagnostics[0]).toMatchObject({ position: { file: MODULE, line: 2 } });
  });

  it('says what ran again and why, and which commands replace a reload', async () => {
    const { work, reload } = await evaluate(example('scale'));
    const ran = work?.components.flatMap(({ instances }) => instances).filter(({ state }) => state !== 'reused');
    expect(ran).toContainEqual({
      object: 'Ingress shop/api',
      state: 'executed',
      reason: 'it reads each EndpointSlice of shop/api',
    });
    expect(work?.executed).toBe(ran?.length);
    expect(work?.reused).toBeGreaterThan(10);
    expect(reload?.action).toBe('runtime');
    expect(reload?.commands.join('\n')).toMatch(/^add server .*192\.0\.2\.23/m);
  });

  it('lists the instances that a deletion removes', async () => {
    const change = 'apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: { name: api, namespace: shop }';
    const { work } = await evaluate({ ...example('delete'), change });
    const backends = work?.components.find(({ name }) => name === 'backends')?.instances;
    expect(backends?.filter(({ state }) => state === 'removed')).toMatchObject([{ object: 'Ingress shop/api' }]);
  });

  it('maps every line of a denied output to its template line and object', async () => {
    const workspace = example('new-ingress', 0);
    const lines = (await evaluate(workspace)).outputs[0]?.text.split('\n') ?? [];
    const { mappings, objects } = await post<SourceMap>('source-map', workspace);
    const main = mappings.filter(({ output, template }) => output === 'haproxy.cfg' && template !== undefined);
    expect(new Set(main.map(({ line }) => line)).size).toBe(lines.filter((line) => line.trim() !== '').length);
    const originOf = (text: string): unknown[] => {
      const { template, object = -1 } = main.find(({ line }) => lines[line - 1]?.includes(text)) ?? {};
      return [lineOf(workspace.files[template?.file ?? ''], template?.line), objects[object]?.label];
    };
    expect(originOf('parsecs')).toEqual(['  timeout server <%= policy.timeouts.server %>', 'Ingress shop/checkout']);
    expect(originOf('192.0.2.21')).toEqual([expect.stringContaining('server <%= server.name'), expect.any(String)]);
    expect(originOf('frontend http')).toEqual(['frontend <%= name %>', undefined]);
  });

  it('maps a server to the EndpointSlice of its own Service, as the change leaves it', async () => {
    const scale = example('scale');
    const other = scale.change.replace('api-b7tq9', 'other').replace('service-name: api', 'service-name: other');
    const workspace = { ...scale, objects: `${scale.objects}---\n${other}` };
    const lines = (await evaluate(workspace)).outputs[0]?.text.split('\n') ?? [];
    const { mappings, objects } = await post<SourceMap>('source-map', workspace);
    const slicesOf = (address: string): unknown[] => {
      const line = lines.findIndex((text) => text.includes('server ') && text.includes(address)) + 1;
      const found = mappings.filter((one) => one.output === 'haproxy.cfg' && one.line === line);
      return found.map(({ object = -1 }) => objects[object]).filter((one) => one?.label.startsWith('EndpointSlice'));
    };
    expect(slicesOf('192.0.2.21')).toMatchObject([{ label: 'EndpointSlice shop/api-b7tq9', editor: 'change' }]);
    expect(slicesOf('2001:db8::41')).toMatchObject([{ label: 'EndpointSlice blog/admin-z9w5h', editor: 'objects' }]);
  });

  it('passes the output of every documented annotation to the checker', async () => {
    const workspace = example('new-ingress');
    expect(session.completions.annotations.length).toBeGreaterThan(60);
    for (const { label, detail } of session.completions.annotations) {
      const change = workspace.change.replace(/rendergate.dev.*/, () => `${label}: ${detail}`);
      expect((await evaluate({ ...workspace, change })).verdict?.text).not.toContain('playground');
    }
  });

  it.each([
    ['pathType: Prefix', 'pathType: Prefx', 14],
    ['  name: checkout', '  name: a: b', 4],
  ])('places a mistake at %j in the change', async (from, to, line) => {
    const workspace = example('new-ingress');
    const broken = { ...workspace, change: workspace.change.replace(from, to) };
    const { diagnostics, verdict } = await evaluate(broken);
    expect(diagnostics).toMatchObject([{ severity: 'error', position: { editor: 'change', line } }]);
    expect(verdict).toBeUndefined();
    await call('post', '/api/export').send(broken).expect(422);
  });

  it('exports tests that pass validate', async () => {
    const workspaces = [
      example('new-ingress', 0),
      { ...example('scale'), change: '' },
      ...['new-ingress', 'scale', 'conflict', 'delete', 'local'].map((id) => example(id)),
    ];
    for (const [index, workspace] of workspaces.entries()) {
      const { fileName, text } = await post<ExportedTest>('export', workspace);
      writeFileSync(join(config, `${index}-${fileName}`), text);
    }
    const { stdout, stderr } = run('validate', '--config', config, '--output', 'json');
    const [report, errors] = await Promise.all([stdout.toArray(), stderr.toArray()]);
    expect(errors.join('')).toBe('');
    expect(JSON.parse(report.join(''))).toMatchObject({
      tests: workspaces.map(() => ({ status: 'passed', failures: [] })),
    });
  });

  it('renders TLS and basic authentication from generated Secret data', async () => {
    const result = await evaluate(example('local'));
    expect(result).toMatchObject({ diagnostics: [], verdict: { allowed: true, warnings: [] } });
    expect(result.outputs[0]?.text).toContain('user user password');
    expect(result.outputs.find(({ name }) => name === 'crt-list.txt')?.text).toContain('secure.example.com');
    expect(JSON.stringify([session, result])).not.toMatch(new RegExp(`${ON_DISK}|${ENCODED}`));
  });

  it.each([
    ['<% const = 1 %>', 'does not compile'],
    ['<%= item.no.such %>', 'such'],
    ['  balance lestconn\n', 'balance only supports'],
  ])('places the template mistake %j', async (text, message) => {
    const { diagnostics } = await evaluate(appended({ 'proxy.eta': text }));
    expect(diagnostics[0]).toMatchObject({
      message: expect.stringContaining(message),
      position: { file: 'proxy.eta', line: 5 },
    });
  });

  it('maps the lines of a shared backend', async () => {
    const workspace = appended({
      'haproxy.cfg.eta': 'frontend main\n  bind :8080\n<%~ backends() %>\n',
    });
    const document = workspace.files['rendergate.yaml']?.replace('group:', 'effects: [backendPlan], group:') ?? '';
    const template = '<% backend({ name: item.metadata.name }, capture(() => { %>\n  retries 2\n<% })); %>';
    const files = { ...workspace.files, 'rendergate.yaml': document, 'proxy.eta': template };
    const { mappings } = await post<SourceMap>('source-map', { ...workspace, files });
    expect(mappings.slice(-2)).toMatchObject(
      [1, 2].map((line) => ({ template: { file: 'proxy.eta', line }, object: 1 })),
    );
  });

  it('completes the template environment', async () => {
    const { completions } = await evaluate(example('template'));
    expect(completions?.template.map(({ label }) => label)).toContain('resources.configmaps');
    expect(session.completions.template.map(({ label, detail }) => label + detail)).toEqual(
      expect.arrayContaining(['item', 'status(patch)', 'fmt(value)', 'resources.services.find(namespace, name)']),
    );
  });
});

describe('guards', () => {
  it('binds to loopback and checks Host and Origin', async () => {
    expect(url.hostname).toBe('127.0.0.1');
    for (const path of ['/', '/api/session']) {
      await call('get', path).set('Host', `localhost.invalid:${url.port}`).expect(403);
      for (const origin of ['null', 'http://127.0.0.1:1']) await call('get', path).set('Origin', origin).expect(403);
    }
    await call('get', '/api/session').set('Origin', url.origin).expect(200);
  });

  it.each(['session', 'evaluate', 'source-map', 'export'])('needs the token for %s', async (name) => {
    const send = (): request.Test => request(url.origin)[name === 'session' ? 'get' : 'post'](`/api/${name}`);
    await send().expect(401);
    await send().auth('wrong', { type: 'bearer' }).expect(401);
  });

  it('answers with JSON that cannot run as a page', async () => {
    await call('post', '/api/evaluate')
      .send({ ...example('template'), '<script>': 1 })
      .expect(400)
      .expect('Content-Type', /^application\/json/)
      .expect('X-Content-Type-Options', 'nosniff')
      .expect('Content-Security-Policy', /default-src 'none'; script-src 'self';/);
    await call('get', '/..%2frendergate.js').expect(404);
  });

  it.each([
    ['rendergate.yaml', '  check: { command: [ls, "{dir}"] }', 'cannot be changed'],
    ['rendergate.yaml', '  snippets: { a: { templateFile: private.txt } }', 'is not open in the playground'],
    ['rendergate.yaml', `  modules: { a: { file: ${resources} } }`, 'is not open in the playground'],
    ['haproxy.cfg.eta', `  acl a path -f ${resources}\n`, 'does not allow files outside the outputs'],
  ])('refuses in %s: %s', async (file, text, message) => {
    const result = await evaluate(appended({ [file]: text }));
    expect(result.diagnostics).toMatchObject([{ message: expect.stringContaining(message), position: { file } }]);
    expect(result.verdict).toBeUndefined();
  });

  it('fetches no URL', async () => {
    let requests = 0;
    const server = createServer((_request, response) => response.end(String(++requests))).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { diagnostics, outputs } = await evaluate(
      appended({
        'rendergate.yaml': `  http: { origins: { "${origin}": {} } }`,
        'proxy.eta': `# <%= http.fetch('${origin}/') ?? 'nothing' %>\n`,
      }),
    ).finally(() => server.close());
    expect(diagnostics).toMatchObject([{ message: expect.stringContaining('does not fetch') }]);
    expect(outputs[0]?.text).toContain('# nothing');
    expect(requests).toBe(0);
  });

  it('stops an endless template, and the next edit works', async () => {
    const limits = '  render: { timeout: 1s }\n  admission: { renderTimeout: 500ms }';
    const workspace = appended({ 'rendergate.yaml': limits, 'proxy.eta': "<% while (name === 'redis'); %>" });
    expect((await evaluate({ ...workspace, objects: workspace.change })).diagnostics).toMatchObject([
      { message: expect.stringContaining('took longer than'), position: { file: 'proxy.eta' } },
    ]);
    expect((await evaluate(workspace)).verdict?.text).toContain('takes longer than');
    const next = await evaluate({ ...workspace, change: workspace.change.replace('redis', 'cache') });
    expect(next.verdict?.text).toBe('configmap/cache created');
  });

  it('exits on SIGINT', async () => {
    child.kill('SIGINT');
    expect((await once(child, 'exit'))[0]).toBe(0);
  });
});
