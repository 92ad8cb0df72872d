import { beforeEach, describe, expect, it } from '@jest/globals';
import { denialNote } from '../../../src/cluster/status/denial-event.js';
import { rendergate } from '../../cli/run-cli.js';
import { issue } from '../../controller/tls-objects.js';
import { ingress, ingressClass, rule, service, tlsSecret } from '../../support/objects.js';
import { FakeInstall, WEBHOOKS } from './fake-install.js';

const OWN = '/api/v1/namespaces/edge';
const LEASE = '/apis/coordination.k8s.io/v1/namespaces/edge/leases/rendergate';
const spec = { rules: [rule('web.test', ['Prefix', '/', 'web'])] };
const OBJECTS = [ingressClass, ...service('shop', 'web', 8001), ingress('shop', 'web', spec)];
const pod = (name, status = {}) => ({
  metadata: { name },
  status: { conditions: [{ type: 'Ready', status: 'True' }], ...status },
});

let install;
const status = (...args) => rendergate(['status', '--kubeconfig', install.kubeconfig, ...args]);
const report = async () => JSON.parse((await status('-o', 'json')).stdout);
const says = (name, path, text) => install.answers.set(`${OWN}/pods/${name}:8081/proxy/${path}`, text);
const healthy = (names, facts) => JSON.stringify({ checks: names.map((name) => ({ name, passes: true })), facts });

async function publish(objects) {
  await install.publish([objects]);
  says('proxy', 'occurrence', JSON.stringify({ digest: install.digest, version: '3.4.1' }));
}

beforeEach(async () => {
  install = await FakeInstall.start();
  await publish(OBJECTS);
  install.answers.set(`${OWN}/pods?server`, { items: [pod('server-a'), pod('server-b')] });
  install.answers.set(`${OWN}/pods?haproxy`, { items: [pod('proxy')] });
  install.answers.set(LEASE, { spec: { holderIdentity: 'server-b_1234abcd' } });
  says('proxy', 'readyz', healthy(['configuration'], { isForbidden: false }));
  says('proxy', 'metrics', '\nrendergate_proxy_stale 0\n');
  for (const name of ['server-a', 'server-b']) {
    says(name, 'readyz', healthy(['render-config', 'sources'], { configuration: 'generation 3' }));
    says(name, 'metrics', '\nrendergate_config_rejected 0\n');
  }
});

it('exits with 0 for a healthy install, whatever was denied', async () => {
  const denial = { user: 'system:serviceaccount:ci:deployer', operation: 'CREATE', object: 'Ingress shop/bad' };
  const note = denialNote({ ...denial, message: 'a: \u001b[2Jb' });
  const items = [{ note, series: { count: 2, lastObservedTime: '2026-01-02T03:04:05.000000Z' } }, { note: 'other' }];
  install.answers.set('/apis/events.k8s.io/v1/namespaces/edge/events', { items });
  const { code, stdout } = await status();
  expect(stdout.split('\n').map((line) => line.replace(/ +/g, ' '))).toEqual([
    ...['Namespace: edge', 'Configuration: mounted files', 'Published: occurrence-1', 'Routes: 1 serving', ''],
    ...['SERVER READY RESTARTS ROLE CONFIGURATION', 'server-a yes 0 standby generation 3'],
    ...['server-b yes 0 leader generation 3', '', 'PROXY READY RESTARTS HAPROXY STATE', 'proxy yes 0 3.4.1 current'],
    ...['', 'Recent denials:', ` 2026-01-02T03:04:05Z ${denial.user}: CREATE Ingress shop/bad (2 times)`, ' a: ?[2Jb'],
    ...['', 'Nothing needs attention.', ''],
  ]);
  expect(code).toBe(0);
});

it('exits with 2 if it may not ask the Pods', async () => {
  install.forbids = (path) => path.includes('/proxy/');
  const { code, stdout } = await status();
  expect(stdout).toMatch(/proxy +yes.*unknown[^]*Could not be seen:[^]*health of Pod proxy.*forbidden/);
  expect(stdout).not.toContain('Nothing needs attention');
  expect(code).toBe(2);
});

it('blames no route for a Service that it may not read', async () => {
  install.hasReports = false;
  install.forbids = (path) => path.endsWith('/services');
  expect(await report()).toMatchObject({ problems: [], gaps: [expect.stringContaining('to list all services')] });
});

it('names a Pod that cannot start, a missing leader, and a condition of all servers once', async () => {
  const waiting = { name: 'haproxy', restartCount: 4, state: { waiting: { reason: 'CrashLoopBackOff' } } };
  const crashing = pod('new', { conditions: [], containerStatuses: [waiting] });
  install.answers.set(`${OWN}/pods?haproxy`, { items: [pod('proxy'), crashing, pod('old', { phase: 'Failed' })] });
  install.answers.set(LEASE, { spec: { holderIdentity: 'gone_1234abcd' } });
  for (const name of ['server-a', 'server-b']) says(name, 'metrics', '\nrendergate_webhook_unarmed 1\n');
  expect(await report()).toMatchObject({
    problems: [
      { subject: 'Pod server-a, Pod server-b', type: 'webhook inactive' },
      { type: 'no leader' },
      { subject: 'Pod new', type: 'not ready', cause: 'its container haproxy is in CrashLoopBackOff' },
    ],
    gaps: [],
  });
});

it('names a proxy that stays behind the published output', async () => {
  says('proxy', 'occurrence', JSON.stringify({ digest: 'older' }));
  expect(await report()).toMatchObject({
    proxies: [{ state: 'stale' }],
    problems: [{ subject: 'Pod proxy', cause: 'HAProxy has not loaded the published configuration' }],
  });
});

it('does not blame a proxy that the stream has brought further than the Secrets', async () => {
  says('proxy', 'occurrence', JSON.stringify({ digest: 'newer', position: { term: 1, sequence: 2 } }));
  expect(await report()).toMatchObject({ proxies: [{ state: 'current' }], problems: [] });
});

it('names an object whose change stays unpublished, and not one that has just changed', async () => {
  const added = (name, time) => ingress('shop', name, spec, {}, { managedFields: [{ time: time.toISOString() }] });
  install.objects = [...install.objects, added('stuck', new Date(Date.now() - 60_000)), added('new', new Date())];
  expect(await report()).toMatchObject({
    routes: { pending: 2, serving: 1 },
    problems: [{ subject: 'Ingress shop/stuck', type: 'pending' }],
  });
});

it('needs no Secret, because the leader says what it has published', async () => {
  const facts = { published: { occurrence: 'occurrence-1', digest: install.digest }, reportProblem: 'over quota' };
  says('server-b', 'readyz', JSON.stringify({ checks: [], facts }));
  install.forbids = (path) => path.includes('/secrets');
  expect(await report()).toMatchObject({
    configuration: { published: 'occurrence-1' },
    proxies: [{ state: 'current' }],
    problems: [{ subject: 'Pod server-b', type: 'not reporting', cause: 'over quota' }],
    gaps: [],
  });
});

it("shows a namespace's problem among the many of another", async () => {
  const lost = (namespace, name) =>
    ingress(namespace, name, { rules: [rule(`${name}.test`, ['Prefix', '/', 'gone'])] });
  await publish([...OBJECTS, ...Array.from({ length: 40 }, (_, at) => lost('noisy', `a${at}`)), lost('shop', 'z')]);
  expect((await status()).stdout).toMatch(/Ingress shop\/z: failing[^]*and 11 more/);
});

it('names a certificate that expires soon', async () => {
  const pair = await issue('shop', ['web.test'], { until: 3 });
  const tls = [{ hosts: ['web.test'], secretName: 'tls' }];
  await publish([...OBJECTS, tlsSecret('shop/tls', pair), ingress('shop', 'web', { ...spec, tls })]);
  const { code, stdout } = await status();
  expect(stdout).toMatch(/Secret shop\/tls: certificate expiring\n.*valid until.*\n.*fix: +renew/);
  expect(code).toBe(1);
});

it('asks which install is meant', async () => {
  const webhooks = ['edge', 'inner'].map((namespace) => ({ clientConfig: { service: { namespace } } }));
  install.answers.set(WEBHOOKS, {
    items: [{ webhooks }],
  });
  expect(await status()).toMatchObject({ code: 2, stderr: expect.stringContaining('in edge and inner') });
  expect(await status('--install-namespace', 'edge')).toMatchObject({ code: 0 });
});

describe('an install without HAProxy', () => {
  const follows = (follower: object, quarantined = 0) => {
    const published = { occurrence: 'occurrence-1', digest: 'new' };
    const facts = { published, quarantined, followers: [{ name: 'prometheus-0', digest: 'new', ...follower }] };
    says('server-b', 'readyz', JSON.stringify({ checks: [], facts }));
  };

  beforeEach(() => {
    const metadata = { annotations: { 'rendergate.dev/proxy': 'none' } };
    install.answers.set(`${OWN}/configmaps/rendergate-config`, { metadata });
    install.answers.set(`${OWN}/pods?haproxy`, { items: [] });
    follows({});
  });

  it('is healthy, and shows followers instead of proxies and routes', async () => {
    const { code, stdout } = await status();
    expect(stdout).toMatch(/FOLLOWER +STATE\nprometheus-0 +current\n/);
    expect(stdout).not.toMatch(/prox|route/i);
    expect(code).toBe(0);
  });

  it('shows only the denials of the namespace that is asked for', async () => {
    const denied = (object: string) => ({
      note: denialNote({ user: 'ci', operation: 'CREATE', object, message: 'no' }),
    });
    const items = [denied('AlertRule shop/own'), denied('AlertRule workshop/other')];
    install.answers.set('/apis/events.k8s.io/v1/namespaces/edge/events', { items });
    const { stdout } = await status('-n', 'shop');
    expect(stdout).toContain('AlertRule shop/own');
    expect(stdout).not.toMatch(/workshop|route/i);
  });

  it('shows a failed reload, and counts quarantined objects for a user who may not read Secrets', async () => {
    follows({ problem: 'it got the status 500' }, 2);
    // The gauge is refreshed only every few seconds.
    says('server-b', 'metrics', '\nrendergate_quarantined_objects 0\n');
    install.forbids = (path) => path.includes('/secrets/');
    expect(await report()).toMatchObject({
      problems: [
        { subject: 'Follower prometheus-0', type: 'stale', cause: 'it got the status 500' },
        { type: 'quarantined', cause: 'the number of objects in quarantine is 2' },
      ],
      gaps: [],
    });
  });
});
