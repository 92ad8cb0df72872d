import { join } from 'node:path';

import { afterAll, describe, expect, it } from '@jest/globals';

import { documents, manifests, rendergate } from '../../cli/run-cli.js';
import { ingress as anyIngress, rule as hostRule } from '../../support/objects.js';
import { makeScratch } from '../../support/scratch.js';

const scratch = makeScratch('rg-diff-');
afterAll(() => scratch.remove());

const ALLOW_LIST = { 'rendergate.dev/allow-source-range': '10.0.0.0/8' };
const GATEWAY = ['--gateway', 'shop/edge'];

function service(name) {
  return { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace: 'shop' }, spec: { ports: [{ port: 80 }] } };
}

function endpoints(address) {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'web', namespace: 'shop', labels: { 'kubernetes.io/service-name': 'web' } },
    addressType: 'IPv4',
    ports: [{ name: '', port: 80 }],
    endpoints: [{ addresses: [address] }],
  };
}

function ingress(name, path, annotations = {}) {
  const spec = { ingressClassName: undefined, rules: [hostRule('shop.example.com', ['Prefix', path, 'web'])] };
  return anyIngress('shop', name, spec, annotations);
}

function route(rule = {}) {
  return {
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'HTTPRoute',
    metadata: { name: 'pay', namespace: 'shop' },
    spec: {
      parentRefs: [{ name: 'edge' }],
      hostnames: ['pay.example.com'],
      rules: [{ backendRefs: [{ name: 'web', port: 80 }], ...rule }],
    },
  };
}

const common = manifests(join(scratch.path, 'common'), [service('web'), endpoints('192.0.2.1')]);
const INPUT = ['--resources', common, '--ingress-class', 'haproxy'];
let trees = 0;
const tree = (objects) => manifests(join(scratch.path, `tree-${trees++}`), objects);
const diff = (before, after, ...flags) => rendergate(['diff', tree(before), tree(after), ...INPUT, ...flags]);

async function report(before, after, ...flags) {
  const { code, stdout } = await diff(before, after, '--output', 'json', ...flags);
  return { code, ...JSON.parse(stdout) };
}

describe('rendergate diff', () => {
  it('reports changed, removed and added routes, whatever the order of the files', async () => {
    const before = [ingress('admin', '/admin', ALLOW_LIST), ingress('api', '/v1')];
    const after = [ingress('admin', '/admin'), route()];
    const { code, stdout } = await diff(before, after, ...GATEWAY);
    expect(code).toBe(0);
    expect(stdout).toContain('Verdict: allowed (objects: 1 new, 1 changed, 1 deleted).');
    expect(stdout).toMatch(/^ {2}~ shop.example.com\/admin +allow list 10.0.0.0\/8 removed +Ingress shop\/admin$/m);
    expect(stdout).toMatch(/^ {2}- shop.example.com\/v1 +now 404 +Ingress shop\/api deleted$/m);
    expect(stdout).toMatch(/^ {2}\+ pay.example.com\/ +shop\/web:80 +HTTPRoute shop\/pay$/m);
    expect(stdout).toMatch(/^Reload: yes.\n {2}Cause: /m);
    const reversed = await diff(before.toReversed(), after.toReversed(), ...GATEWAY, '--fail-on', 'tls,access-removed');
    expect([reversed.code, reversed.stdout.replace(/ {2}To accept .*\n/, '')]).toEqual([
      1,
      `${stdout}\nFailed on: access-removed.\n`,
    ]);
  });

  it('denies an update that breaks a served route, and leaves it out of the impact', async () => {
    expect(
      await report(
        [route()],
        [route({ filters: [{ type: 'ExtensionRef', extensionRef: { group: '', kind: 'A', name: 'a' } }] })],
        ...GATEWAY,
      ),
    ).toMatchObject({
      code: 1,
      verdict: 'denied',
      changes: [{ operation: 'UPDATE', message: expect.stringContaining('spec.rules[0].filters[0]') }],
      impact: { total: 0 },
      coverage: { unseen: [{ subject: 'HTTPRoute shop/pay', reason: expect.stringContaining('refused') }] },
      reload: { action: 'none' },
    });
  });

  it('lets an existing object keep its route against a new one that comes first by name', async () => {
    expect(await report([ingress('z', '/')], [ingress('a', '/'), ingress('z', '/', ALLOW_LIST)])).toMatchObject({
      changes: [{ object: { name: 'a' }, warnings: [expect.stringContaining('shop/z')] }, { operation: 'UPDATE' }],
      impact: { impacts: [{ types: ['access'], object: { name: 'z' } }] },
    });
  });

  it('reports neither the conflict nor the gap between the steps of a rename', async () => {
    const { changes, impact } = await report([ingress('old', '/')], [ingress('new', '/')]);
    expect(changes).toMatchObject([{ operation: 'CREATE', warnings: [] }, { operation: 'DELETE' }]);
    expect(impact.counts).toEqual({ owner: 1 });
  });

  it('counts a route once, and does not call requests removed that get a narrower rule', async () => {
    const narrowed = route({ matches: [{ headers: [{ name: 'x-edition', value: 'one' }] }] });
    const web = ingress('web', '/');
    const withDefault = {
      ...web,
      spec: { ...web.spec, defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
    };
    const { impact } = await report([route(), withDefault], [narrowed], ...GATEWAY);
    expect(impact.impacts.map((one) => `${one.sign} ${one.route}`).sort()).toEqual([
      '+ pay.example.com/ with x-edition',
      '- pay.example.com/',
      '- shop.example.com/',
    ]);
  });

  it('denies a faulty object that takes over from a deleted one', async () => {
    const faulty = ingress('new', '/', { 'rendergate.dev/timeout-server': '5 parsecs' });
    expect(await report([ingress('old', '/')], [faulty])).toMatchObject({
      code: 1,
      changes: [{ verdict: 'denied', message: expect.stringContaining('timeout-server') }, { verdict: 'allowed' }],
    });
  });

  it('applies a kind that is not reviewed, and finds that it needs no reload', async () => {
    const web = ingress('web', '/');
    expect(await report([web], [web, endpoints('192.0.2.2')], '--fail-on', 'any,reload')).toMatchObject({
      code: 0,
      changes: [],
      reload: { action: 'runtime', commands: expect.arrayContaining([expect.stringContaining('192.0.2.2')]) },
    });
  });

  it('takes an empty directory, stdin, and --resources that contain the new tree', async () => {
    // HAProxy 3.4 adds a plain backend without a reload.
    const web = ingress('web', '/', ALLOW_LIST);
    const added = tree([web]);
    const created = await rendergate(['diff', tree([]), added, ...INPUT, '--resources', added, '--fail-on', 'reload']);
    expect([created.code, created.stdout]).toEqual([1, expect.stringContaining('(1 added)')]);
    const input = documents([web]);
    const same = await rendergate(['diff', '-', added, ...INPUT, '--fail-on', 'any'], { input });
    expect([same.code, same.stdout]).toEqual([0, expect.stringContaining('Traffic: no route changes.')]);
  });

  it('assumes missing Services and Secrets, and ingress-nginx compatibility for the class nginx', async () => {
    const nginx = (name, annotations, tls) =>
      anyIngress(
        'shop',
        name,
        { ingressClassName: 'nginx', tls, rules: [hostRule(`${name}.test`, ['Prefix', '/', name])] },
        annotations,
      );
    const tls = (name) => [{ hosts: [`${name}.test`], secretName: `${name}-tls` }];
    const auth = {
      'nginx.ingress.kubernetes.io/auth-secret': 'users',
      'nginx.ingress.kubernetes.io/auth-tls-secret': 'shop/ca',
    };
    const secret = {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'users', namespace: 'shop' },
      data: { auth: 'ENC[AES256_GCM,data:AA==,type:str]' },
      sops: { mac: 'ENC[AES256_GCM,data:AA==,type:str]' },
    };
    const before = [nginx('a', {}, tls('a')), nginx('b', {}, tls('b')), nginx('c'), service('c'), secret];
    const after = [nginx('a'), nginx('b', auth, tls('b')), nginx('c'), secret];
    const { changes, notes, impact } = await report(before, after, '--ingress-class', 'nginx');
    expect(impact.impacts.map(({ types }) => types)).toEqual([['tls-removed', 'action'], ['access'], ['failing']]);
    expect(changes[1]).toMatchObject({ verdict: 'allowed', warnings: [] });
    expect(notes).toEqual([expect.stringMatching(/^assumed to exist: Secret shop\/a-tls, .* and 2 more$/)]);
  });

  it('reports lost access rules of a route that fails, with --strict-references', async () => {
    const backendRefs = [{ name: 'missing', port: 80 }];
    const named = (name, rule, annotations) => {
      const { metadata, spec, ...type } = route(rule);
      return { ...type, metadata: { ...metadata, name, annotations }, spec: { ...spec, hostnames: [`${name}.test`] } };
    };
    const filters = [{ type: 'ExtensionRef', extensionRef: { group: 'traefik.io', kind: 'Middleware', name: 'sso' } }];
    const before = [named('a', { backendRefs }, ALLOW_LIST), named('b', { filters })];
    const after = [named('a', { backendRefs }), named('b')];
    const { impact, notes } = await report(before, after, ...GATEWAY, '--strict-references');
    expect(impact.counts).toEqual({ 'access-removed': 2, backend: 1 });
    expect(notes).toEqual([]);
  });

  it('does not vouch for a class that it has not compared', async () => {
    const after = tree([ingress('web', '/')]);
    const { code, stdout } = await rendergate(['diff', tree([]), after, ...GATEWAY]);
    expect([code, stdout]).toEqual([2, expect.stringContaining('pass --ingress-class NAME')]);
    expect(stdout).toContain('unseen: Ingress shop/web (new): shop.example.com is served in neither tree');
    const { failedOn, coverage } = await report([], [route()], '--fail-on', 'any');
    expect([failedOn, coverage.unseen]).toMatchObject([['unseen'], [{ subject: 'HTTPRoute shop/pay' }]]);
  });

  it.each([
    [['missing', common], 'missing does not exist: rendergate diff takes'],
    [[common, '-'], '- holds no object'],
    [[common, tree([endpoints('192.0.2.1'), endpoints('192.0.2.2')])], 'is defined differently in'],
    [[common, common, '--fail-on', 'tls-gone'], 'Allowed choices are added, '],
  ])('exits with 2 for bad input (%#)', async (args, message) => {
    expect(await rendergate(['diff', ...args])).toMatchObject({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining(message),
    });
  });
});

describe('rendergate review', () => {
  it('shows the same impact', async () => {
    const before = [ingress('admin', '/admin', ALLOW_LIST)];
    const after = [ingress('admin', '/admin')];
    const review = (...flags) =>
      rendergate(['review', '-f', tree(after), '--resources', tree(before), ...INPUT, ...flags]);
    expect((await review()).stdout).toMatch(
      /allowed .*\n {2}~ shop.example.com\/admin +allow list 10.0.0.0\/8 removed/,
    );
    expect(JSON.parse((await review('--output', 'json')).stdout).impact).toEqual((await report(before, after)).impact);
  });
});
