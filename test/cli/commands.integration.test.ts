import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import { haproxyRefuses } from '../cases/always.js';
import { findHaproxy } from '../cases/checker-shim.js';
import { copyConfig } from '../cases/config-copy.js';
import { badIngress, shopObjects } from '../e2e/shop.js';
import { PROJECT_ROOT } from '../support/project.js';
import { makeScratch } from '../support/scratch.js';
import { manifests, rendergate, spawnRendergate, withoutHaproxy } from './run-cli.js';

const scratch = makeScratch('rg-cli-');
let resources: string;

beforeAll(() => {
  resources = manifests(join(scratch.path, 'resources'), shopObjects());
});

afterAll(() => scratch.remove());

/** Making folders there has no end on Node 20 if it is left to Node. */
const BELOW_PROC: [string[], string] = [
  ['render', '-o', '/proc/none/below'],
  '--output /proc/none/below cannot be created; use a directory that this user can write to',
];

describe('rendergate', () => {
  it('shows its commands with --help, and the options of one', async () => {
    const root = await rendergate(['--help']);
    expect(root).toMatchObject({ code: 0, stderr: '' });
    for (const command of ['serve', 'review', 'render', 'demo'])
      expect(root.stdout).toMatch(new RegExp(`^  ${command}\\b`, 'm'));
    const review = await rendergate(['review', '--help']);
    expect(review.code).toBe(0);
    expect(review.stdout).toMatch(/Exit\scodes:\s0\sallowed,\s1\sdenied,\s2\snot\sjudged\sor\susage\serror/);
  });

  it('shows its version', async () => {
    const { version } = JSON.parse(readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8')) as { version: string };
    expect(await rendergate(['--version'])).toEqual({ code: 0, stdout: `${version}\n`, stderr: '' });
  });

  it.each<[readonly string[], RegExp]>([
    [[], /Usage: rendergate/],
    [['revue'], /unknown command 'revue'/],
    [['serve', '--port', '99999'], /is invalid\. Expected a port from 0 to 65535/],
    [['serve', '--port', 'x'], /Expected a port/],
    [['serve', '--propagation', 'soon'], /Expected seconds from 0 to 3600/],
    [['serve', '--log-level', 'loud'], /debug, info, warn, error/],
    [['serve', '--service', 'a,b=c'], /Expected a name of lowercase letters/],
    [['serve', '--namespace', '../x'], /Expected a name of lowercase letters/],
    [['serve', '--publish-secret', 'a/b/c'], /Expected NAME or NAMESPACE\/NAME/],
    [['serve', '--publish-secret', '../x'], /Expected a name of lowercase letters/],
    [['serve', '--followers', 'x', '--reload-socket', 'y'], /cannot be used with option '--reload-socket/],
    [['render'], /--output/],
  ])('called as %j exits with 2 and says how it is called', async (args, said) => {
    const { code, stderr } = await rendergate(args);
    expect(code).toBe(2);
    expect(stderr).toMatch(said);
  });

  it.each<[string, readonly string[], number]>([
    ['render', ['--output', scratch.path], 1],
    ['review', ['-f', '-', '--operation', 'CREATE'], 2],
    ['explain', ['ingresses/shop/web'], 2],
  ])('%s ends when a template never returns, and says which (decision 0029, 1)', async (command, more, expected) => {
    const config = join(scratch.path, 'endless.yaml');
    writeFileSync(config, ENDLESS);
    const files = ['--config', config, '--resources', resources];
    const { code, stdout, stderr } = await spawnRendergate([command, ...more, ...files], {
      input: JSON.stringify(badIngress('bad')),
    });
    expect(code).toBe(expected);
    expect(stdout + stderr).toMatch(
      /the render took longer than 100 ms \(render\.timeout\); loops of ingresses shop\/\S+ was running/,
    );
  });

  it.each<[readonly string[], string]>([
    [['render', '-o', 'FILE'], '--output FILE is a file; use a directory that this user can write to'],
    [['serve', '--output', 'FILE/below'], '--output FILE/below has a parent that is a file; use a directory'],
    [['serve', '--certs', 'FILE'], '--certs FILE is a file; use a directory'],
    [['follow', '--output', 'FILE'], '--output FILE is a file; use a directory'],
    ...(existsSync('/proc/self') ? [BELOW_PROC] : []),
    [
      ['review', '-f', 'FILE.not'],
      'FILE.not does not exist: -f takes a file or directory of manifests, or - for stdin',
    ],
    [
      ['serve', '--kube'],
      'cannot connect to a cluster: there is no kubeconfig (KUBECONFIG, ~/.kube/config) and no service',
    ],
    [['serve', '--kubeconfig', 'FILE.not'], 'cannot connect to a cluster: --kubeconfig FILE.not: ENOENT'],
  ])('%j ends at once with 2, and says what is wrong and what to give', async (args, said) => {
    const file = join(scratch.path, 'file');
    writeFileSync(file, '');
    const env = { HOME: scratch.path, KUBECONFIG: '' };
    const given = args.map((arg) => arg.replace('FILE', file));
    const { code, stderr } = await rendergate(given, { env, cwd: scratch.folder('working') });
    expect([code, stderr]).toEqual([2, expect.stringContaining(`error: ${said.replaceAll('FILE', file)}`)]);
  });

  it('serves nothing with half of a certificate pair, or with one that cannot be read', async () => {
    const serve = [
      'serve',
      '--resources',
      resources,
      '--port',
      '0',
      '--health-port',
      '0',
      '--output',
      join(scratch.path, 'o'),
    ];
    const half = await rendergate([...serve, '--tls-cert', 'x.pem']);
    expect(half.code).toBe(2);
    expect(half.stderr).toContain('--tls-cert and --tls-key must be used together');
    const missing = await rendergate([...serve, '--tls-cert', '/nowhere.pem', '--tls-key', '/nowhere.key']);
    expect(missing.code).not.toBe(0);
    expect(missing.stderr).toMatch(/^error: TLS certificate file \/nowhere/m);
    expect(missing.stderr).not.toMatch(/\n\s+at /);
  });

  it.each<[readonly string[], RegExp]>([
    [['--service', 'rendergate'], /--service needs --kube/],
    [['--service', 'rendergate', '--kubeconfig', 'KUBECONFIG', '--port', '0'], /--service needs a fixed --port/],
    [['--followers', 'haproxy', '--health-port', '0'], /--followers needs --publish-secret/],
    [['--secret-only', '--health-port', '0'], /--secret-only needs --publish-secret/],
  ])('serves nothing with others that it could not find: %j', async (args, said) => {
    const kubeconfig = join(scratch.path, 'kubeconfig');
    const cluster = { name: 'c', cluster: { server: 'http://127.0.0.1:9' } };
    const contexts = [{ name: 'c', context: { cluster: 'c', user: 'u' } }];
    writeFileSync(kubeconfig, JSON.stringify({ 'current-context': 'c', contexts, clusters: [cluster] }));
    const given = args.map((arg) => (arg === 'KUBECONFIG' ? kubeconfig : arg));
    const places = ['--certs', join(scratch.path, 'certs'), '--output', join(scratch.path, 'o')];
    const { code, stderr } = await rendergate(['serve', ...places, ...given]);
    expect(code).toBe(2);
    expect(stderr).toMatch(said);
  });
});

describe('rendergate render', () => {
  const render = (from: string, to: string, env = {}): ReturnType<typeof rendergate> =>
    rendergate(['render', '--resources', from, '-o', join(scratch.path, to)], { env });

  it('writes files that HAProxy takes, and exits with 0', async () => {
    const { code, stdout, stderr } = await render(resources, 'good');
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(/^\d+ files written to .*good\n$/);
    expect(await haproxyRefuses(findHaproxy() ?? 'haproxy', join(scratch.path, 'good'))).toBeUndefined();
    expect(readFileSync(join(scratch.path, 'good/hosts.map'), 'utf8')).toContain('stored.example.com');
  });

  it('names an object that had to be left out, and exits with 1', async () => {
    const folder = manifests(join(scratch.path, 'with-bad'), [...shopObjects(), badIngress('bad')]);
    const { code, stderr } = await render(folder, 'partly');
    expect(code).toBe(1);
    expect(stderr).toMatch(/^warning: ingresses shop\/bad is left out: .*timeout-server.*\n$/);
    expect(await haproxyRefuses(findHaproxy() ?? 'haproxy', join(scratch.path, 'partly'))).toBeUndefined();
  });

  it.each<[string, readonly string[], number, RegExp]>([
    [
      'render',
      ['-o', 'OUT'],
      1,
      /^error: the files can't be used: the checker refuses .*unknown keyword 'maxcon'.*\?\n$/,
    ],
    [
      'explain',
      ['ingresses/shop/stored'],
      0,
      /^ingresses shop\/stored\n.*component backends.*unknown keyword 'maxcon'/s,
    ],
    ['review', ['-f', 'FOLDER'], 2, /not judged: the manifests fail even without the change: .*'maxcon'.*\?\n/],
  ])('%s says so where the checker refuses what no object is to blame for', async (command, more, expected, said) => {
    const values = [[['extraContext', 'global'], { maxcon: 5 }]] as const;
    const config = copyConfig(scratch.folder(`refused-${command}`), { values });
    const given = more.map((word) => word.replace('OUT', join(scratch.path, 'refused')).replace('FOLDER', resources));
    const { code, stdout, stderr } = await rendergate([
      ...[command, ...given, '--config', config.path, '--resources', resources],
    ]);
    expect(code).toBe(expected);
    expect(command === 'render' ? stderr : stdout + stderr).toMatch(said);
  });

  it('writes unchecked files without haproxy, says how to get it, and exits with 2', async () => {
    const { code, stderr } = await render(resources, 'unchecked', withoutHaproxy());
    expect(code).toBe(2);
    expect(stderr).toMatch(/^warning: the files are not checked: .*apt-get install haproxy.*then start again\n$/);
  });

  it('passes over a manifest that does not parse, names it, and exits with 1', async () => {
    const folder = manifests(join(scratch.path, 'with-broken'), shopObjects());
    writeFileSync(join(folder, 'broken.yaml'), 'a: [');
    const { code, stdout, stderr } = await render(folder, 'rest');
    expect([code, stdout]).toEqual([1, expect.stringMatching(/^\d+ files written/)]);
    expect(stderr).toMatch(/^warning: \S+broken\.yaml:\d: .*; none of its objects is loaded\n$/);
  });

  it('takes the mode of a file that was readable for all away, when it is sensitive', async () => {
    const config = join(scratch.folder('sensitive'), 'rendergate.yaml');
    writeFileSync(
      config,
      `apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata: { name: x }
spec:
  watchedResources:
    ingresses: { apiVersion: networking.k8s.io/v1, kind: Ingress, resource: ingresses, indexBy: ["$.metadata.namespace"], review: true }
  components:
    one: { sources: [ingresses], group: lines, kind: text, template: "<%= item.metadata.name %>" }
  outputs:
    haproxy.cfg: { kind: text, sensitive: true, template: "<%~ group('lines') %>" }
  check: { command: ["true"] }
`,
    );
    const file = join(scratch.folder('there'), 'haproxy.cfg');
    writeFileSync(file, 'old', { mode: 0o644 });
    const { code } = await rendergate([
      'render',
      '--config',
      config,
      '--resources',
      resources,
      '-o',
      join(scratch.path, 'there'),
    ]);
    expect([code, readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([0, 'stored\n', 0o600]);
  });
});

const ENDLESS = `
apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata: { name: endless }
spec:
  watchedResources:
    ingresses: { apiVersion: networking.k8s.io/v1, kind: Ingress, resource: ingresses, review: true }
  components:
    loops: { source: ingresses, group: loops, template: "<% for (;;) {} %>" }
  outputs:
    haproxy.cfg: { kind: haproxy, template: "<%~ group('loops') %>" }
  render: { timeout: 100ms }
`;
