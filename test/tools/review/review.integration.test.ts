import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import { badIngress, ingress, shopObjects } from '../../e2e/shop.js';
import { makeScratch } from '../../support/scratch.js';
import { documents, manifests, rendergate, withoutHaproxy, type CliResult } from '../../cli/run-cli.js';

const scratch = makeScratch('rg-cli-');
let resources: string;

beforeAll(() => {
  resources = manifests(join(scratch.path, 'resources'), shopObjects());
});

afterAll(() => scratch.remove());

function review(objects: readonly object[], args: readonly string[] = [], env = {}): Promise<CliResult> {
  return rendergate(['review', '--resources', resources, '-f', '-', ...args], { input: documents(objects), env });
}

interface Json {
  readonly verdict: string;
  readonly code: number;
  readonly message: string;
  readonly warnings: readonly string[];
}

/** The beginning of a RenderConfig; the rest of its spec follows. */
const SITES_CONFIG = `apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
metadata: { name: x }
spec:
  watchedResources:
    sites: { apiVersion: example.org/v1, kind: Site, resource: sites, indexBy: ["$.metadata.namespace"], review: true }
`;

const LABELLED = ingress('stored', { host: 'stored.example.com', metadata: { labels: { a: 'b' } } });

describe('rendergate review', () => {
  it('prints the verdict and the work in words, and exits with 0 when allowed', async () => {
    const { code, stdout, stderr } = await review([ingress('new')]);
    expect([code, stderr]).toEqual([0, '']);
    expect(stdout).toMatch(
      /^Ingress shop\/new: allowed \(\d+ instances rendered, 1 checker run\)\n {2}\+ new.example.com\/ {3}shop\/web:80 {3}Ingress shop\/new\n$/,
    );
  });

  it('prints the message of a deny, and exits with 1', async () => {
    const { code, stdout } = await review([badIngress('bad')]);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^Ingress shop\/bad: denied \(/);
    for (const part of ['timeout-server', 'effect:', 'fix:']) expect(stdout).toContain(part);
  });

  it('prints warnings on stderr as kubectl does', async () => {
    const { code, stderr } = await review([ingress('new', { service: 'missing' })]);
    expect(code).toBe(0);
    expect(stderr).toMatch(/^Warning: shop\/new: .*missing.*\n/);
  });

  it('prints one review as JSON, and nothing else on stdout', async () => {
    const { code, stdout } = await review([LABELLED], ['--operation', 'UPDATE', '--output', 'json']);
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toEqual({
      impact: { impacts: [], total: 0, counts: {}, isDeclared: true },
      verdict: 'allowed',
      code: 200,
      message: '',
      warnings: [],
      executed: expect.any(Number),
      checkerRuns: 0,
      phasesMs: {
        queue: expect.any(Number),
        overlay: expect.any(Number),
        render: expect.any(Number),
        check: expect.any(Number),
      },
      object: { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', namespace: 'shop', name: 'stored' },
    });
  });

  it('reviews several documents in order, each on top of those allowed before, and exits with the worst', async () => {
    const twice = { host: 'contested.example.com' };
    const older = ingress('second', { ...twice, metadata: { creationTimestamp: '2026-05-20T10:15:00Z' } });
    const objects = [ingress('first', twice), badIngress('bad'), older, ingress('bad', { host: 'good.example.com' })];
    const { code, stdout } = await review(objects, ['--output', 'json']);
    const results = JSON.parse(stdout) as Json[];
    expect(code).toBe(1);
    expect(results.map(({ verdict }) => verdict)).toEqual(['allowed', 'denied', 'allowed', 'allowed']);
    expect(results[2]?.warnings.join(' ')).toMatch(/contested\.example\.com.*shop\/first|shop\/first.*contested/);
  });

  it.each([
    ['timeout-connect', '1.5s', 'use a whole number with one of the units us, ms, s, m, h or d, such as 90s'],
    ['timeout-connect', '99999d', 'use at most 2147483647ms, such as 24d'],
  ])('says how to correct %s: %s', async (name, value, fix) => {
    const input = JSON.stringify(ingress('slow', { annotations: { [`rendergate.dev/${name}`]: value } }));
    const { stdout } = await rendergate(['review', '--resources', resources, '-f', '-'], { input });
    expect(stdout).toContain(`fix:    ${fix}\n`);
  });

  it('reviews a folder, also one of kustomize, and objects whose names are generated', async () => {
    const annotations = { 'rendergate.dev/timeout-server': '5 parsecs' };
    const unnamed = ['a-', 'b-'].map((generateName) =>
      ingress('', { annotations, metadata: { name: undefined, generateName } }),
    );
    const folder = manifests(join(scratch.path, 'changes'), [ingress('one'), ingress('two'), ...unnamed]);
    writeFileSync(join(folder, 'kustomization.yaml'), 'resources: [0.json, 1.json]\n');
    const { code, stdout } = await rendergate([
      ...['review', '--resources', resources, '-f', folder, '--operation', 'CREATE'],
    ]);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^Ingress shop\/one: allowed .*\n {2}\+ one.*\nIngress shop\/two: allowed .*\n/);
    expect(stdout.match(/^Ingress shop\/: denied/gm)).toHaveLength(2);
  });

  it('denies changes that lie among the resources already, as in the checkout of a merge request', async () => {
    const far = {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'far', namespace: 'shop' },
      spec: { type: 'ExternalName', externalName: 'far..example.org', ports: [{ port: 80 }] },
    };
    const changes = [LABELLED, badIngress('bad'), far];
    const others = shopObjects().filter(({ kind }) => kind !== 'Ingress');
    const checkout = manifests(join(scratch.path, 'checkout'), [
      ...[...others, ...changes],
      ingress('reader', { service: 'far' }),
    ]);
    const { code, stdout } = await review(changes, ['--resources', checkout, '--validate=ignore']);
    expect(code).toBe(1);
    expect(stdout).toMatch(/^Ingress shop\/stored: allowed \(/);
    expect(stdout).toMatch(/^Ingress shop\/bad: denied \(.*\n.*timeout-server/m);
    expect(stdout).toMatch(/^Service shop\/far: denied \(.*\n.*far\.\.example\.org/m);
  });

  it('denies a broken RenderConfig, and passes over one in a folder that has its templates in files', async () => {
    const config = (name: string, template: object) => ({
      apiVersion: 'rendergate.dev/v1alpha1',
      kind: 'RenderConfig',
      metadata: { name, namespace: 'gate' },
      spec: { watchedResources: {}, components: {}, outputs: { 'haproxy.cfg': { kind: 'text', ...template } } },
    });
    const broken = config('broken', { template: '<%= if %>' });
    const folder = manifests(join(scratch.path, 'configs'), [broken, config('file', { templateFile: 'cfg.eta' })]);
    const { code, stdout, stderr } = await rendergate(['review', '--resources', resources, '-f', folder]);
    expect([code, stderr]).toEqual([1, '']);
    expect(stdout).toMatch(/^RenderConfig gate\/broken: denied \(.*\n.* has \d+ mistake/);
    expect(stdout).not.toContain('gate/file');
  });

  it('reviews a deletion of what is stored', async () => {
    const stored = shopObjects().find(({ kind }) => kind === 'Service') ?? {};
    const { code, stderr } = await review([stored], ['--operation', 'DELETE']);
    expect(code).toBe(0);
    expect(stderr).toContain('Warning: ');
  });

  it('lets pass what is not watched, a folder with nothing else too', async () => {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p', namespace: 'shop' } };
    const { code, stdout } = await review([pod]);
    expect([code, stdout]).toEqual([0, 'Pod shop/p: allowed (0 instances rendered, no checker run)\n']);
    const args = ['review', '--resources', resources, '-f', manifests(join(scratch.path, 'pods'), [pod])];
    expect(await rendergate(args)).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^nothing to review: .*\n$/),
    });
    expect(await rendergate([...args, '--output', 'json'])).toEqual({
      code: 0,
      stdout: '[]\n',
      stderr: '',
      summary: 'Review: nothing was judged, 1 skipped\n  1 skipped, kind is not watched: Pod shop/p\n',
    });
  });

  it('prints a unified diff of every file that changes, and the verdict beside it', async () => {
    const good = await review([ingress('new')], ['--output', 'diff']);
    expect(good).toMatchObject({ code: 0, stderr: '' });
    expect(good.stdout).toMatch(/^--- a\/haproxy\.cfg.*\n\+\+\+ b\/haproxy\.cfg.*\n@@ -\d+/m);
    expect(good.stdout).toMatch(/^\+new\.example\.com /m);
    expect(good.stdout).not.toMatch(/^=/m);
    const bad = await review([badIngress('bad')], ['--output', 'diff']);
    expect(bad.code).toBe(1);
    expect(bad.stdout).toMatch(/^\+.*5 parsecs/m);
    expect(bad.stderr).toMatch(/^denied: /);
    const same = await review([LABELLED], ['--output', 'diff', '--operation', 'UPDATE']);
    expect(same).toMatchObject({ code: 0, stdout: '', stderr: '' });
  });

  it('exits with 2 and says how to get the checker when it is missing', async () => {
    const { code, stdout } = await review([ingress('new')], [], withoutHaproxy());
    expect(code).toBe(2);
    expect(stdout).toMatch(/^Ingress shop\/new: unjudged/);
    expect(stdout).toContain('apt-get install haproxy');
  });
});

describe('rendergate review, called wrongly', () => {
  it.each<[string, readonly string[], RegExp]>([
    ['no file', ['--operation', 'CREATE'], /--filename/],
    ['an unknown operation', ['-f', '-', '--operation', 'PATCH'], /CREATE, UPDATE, DELETE/],
    ['an unknown output', ['-f', '-', '--operation', 'CREATE', '--output', 'xml'], /text, json, diff/],
    ['an unknown option', ['-f', '-', '--operation', 'CREATE', '--fast'], /unknown option '--fast'/],
    [
      'a file that is not there',
      ['-f', '/nowhere.yaml', '--operation', 'CREATE'],
      /nowhere\.yaml does not exist: -f takes/,
    ],
    ['resources that are not there', ['-f', '-', '--operation', 'CREATE', '--resources', '/nowhere'], /nowhere/],
    ['a configuration that is not there', ['-f', '-', '--operation', 'CREATE', '--config', '/nowhere'], /nowhere/],
  ])('exits with 2 and says what is wrong: %s', async (_, args, said) => {
    const { code, stdout, stderr } = await rendergate(['review', ...args], {
      cwd: resources,
      input: documents([ingress('x')]),
    });
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(said);
    expect(stderr).not.toMatch(/\n\s+at /);
  });

  it.each<[string, string, RegExp]>([
    ['nothing', '', /holds no object/],
    ['no YAML', 'a: [', /-:\d+: /],
    ['no object', '- 1\n- 2\n', /^error: /],
    ['an object without a kind', 'apiVersion: v1\nmetadata: { name: x }\n', /kind/],
  ])('exits with 2 when what it reads is %s', async (_, input, said) => {
    const args = ['review', '--resources', resources, '-f', '-', '--operation', 'CREATE'];
    const { code, stderr } = await rendergate(args, { input });
    expect(code).toBe(2);
    expect(stderr).toMatch(said);
  });

  it('exits with 2 and names every mistake of the configuration', async () => {
    const folder = join(scratch.path, 'config');
    mkdirSync(folder);
    const file = join(folder, 'rendergate.yaml');
    writeFileSync(
      file,
      `${SITES_CONFIG}  components:
    one: { sources: [sites], group: lines, kind: text, template: "<% async () => 1 %>" }
    two: { sources: [sites], group: lines, kind: text, template: "a\\n<%= if %>" }
  outputs:
    haproxy.cfg: { kind: text, template: "<%~ group('lines') %>" }
`,
    );
    const args = ['review', '--config', file, '--resources', resources, '-f', '-', '--operation', 'CREATE'];
    const { code, stderr } = await rendergate(args, { input: documents([ingress('x')]) });
    expect(code).toBe(2);
    expect(stderr).toMatch(/^error: the configuration has 2 mistakes\n/);
    expect(stderr).toContain('an async function is not allowed');
    expect(stderr).toMatch(/rendergate\.yaml:9:\d+: spec\.components\.two\.template: /);
  });

  it('gives up and exits with 2 when the render thread ends again and again', async () => {
    const file = join(manifests(join(scratch.path, 'greedy'), []), 'rendergate.yaml');
    writeFileSync(
      file,
      `${SITES_CONFIG}  components: {}
  render: { heap: 32 }
  outputs:
    haproxy.cfg: { kind: text, template: "<% const all = []; for (;;) all.push(new Array(1000).fill(all.length)); %>" }
`,
    );
    const args = ['review', '--config', file, '--resources', resources, '-f', '-'];
    const { code, stdout, stderr } = await rendergate(args, { input: documents([ingress('x')]) });
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(/^error: the render thread ended 3 times, the last time with: .*memory/m);
  });
});
