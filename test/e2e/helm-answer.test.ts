// Helm succeeds only if the proxies serve the configuration (docs/guides/configure.md#waiting-for-a-change).
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect } from '@jest/globals';
import type { V1Job } from '@kubernetes/client-node';
import { parseAllDocuments } from 'yaml';
import { ingress, rule } from '../support/objects.js';
import { CLI, PROJECT_ROOT } from '../support/project.js';
import { imageOf, WEB_IMAGE } from './setup/images.js';
import { scenario } from './setup/scenario.js';
import { type TestCluster, TIMEOUT } from './setup/test-cluster.js';

const CHART = join(PROJECT_ROOT, 'deploy/chart');
const OWN = ['-n', 'rendergate'];
const VALUES = {
  image: { tag: 'e2e' },
  server: { replicas: 1, drainSeconds: 1 },
  haproxy: { replicas: 2, drainSeconds: 1 },
};
const REMOVED = 'removed: extraContext.hostOwnership.grants';

/** Responses get the mark in a header. */
function settings(mark: string, ...hosts: string[]): object {
  const grants = Object.fromEntries(hosts.map((host) => [host, ['shop']]));
  return { extraContext: { responseHeaders: { set: { 'X-Mark': mark } }, hostOwnership: { mode: 'grants', grants } } };
}

function upgradeArguments(cluster: TestCluster, values: object): string[] {
  const file = join(cluster.directory, 'values.json');
  writeFileSync(file, JSON.stringify({ ...VALUES, ...values }));
  return ['upgrade', '--install', 'rendergate', CHART, ...OWN, '-f', file, TIMEOUT];
}

const upgrade = (cluster: TestCluster, values: object, ...flags: string[]): Promise<string> =>
  cluster.helm([...upgradeArguments(cluster, values), ...flags]);
const rollBack = (cluster: TestCluster): Promise<string> =>
  cluster.helm(['rollback', 'rendergate', '1', ...OWN, '--wait', TIMEOUT]);
const site = (name: string): object =>
  ingress('shop', name, { ingressClassName: 'rendergate', rules: [rule(`${name}.test`, ['Prefix', '/', 'web'])] });

/** Asks each proxy once, with no retry. */
async function marks(cluster: TestCluster, host = 'shop.test'): Promise<(string | undefined)[]> {
  const pods = ['get', 'pods', ...OWN, '-l', 'app.kubernetes.io/component=haproxy'];
  const addresses = (await cluster.kubectl([...pods, '-o=jsonpath={.items[*].status.podIP}'])).split(' ');
  const answers = await Promise.all(addresses.map((address) => cluster.curl(address, `http://${host}:8080/`, '-i')));
  return answers.map((answer) => /^x-mark: (\w+)/im.exec(answer)?.[1]);
}

scenario("Helm's answer", (step) => {
  let acceptance: string;

  step('is a success for a first install in a restricted namespace', async (cluster) => {
    cluster.pushImage('rendergate:e2e', imageOf(PROJECT_ROOT));
    cluster.pushImage('web', WEB_IMAGE);
    for (const name of ['rendergate', 'shop']) await cluster.kubectl(['create', 'namespace', name]);
    await cluster.kubectl(['label', 'namespace', 'rendergate', 'pod-security.kubernetes.io/enforce=restricted']);
    await cluster.kubectl(['create', 'deployment', 'web', '--image=web', '-n', 'shop']);
    await cluster.kubectl(['expose', 'deployment', 'web', '--port=80', '-n', 'shop']);
    await cluster.kubectl(['rollout', 'status', 'deployment/web', '-n', 'shop', TIMEOUT]);
    await cluster.apply(site('shop'));

    await upgrade(cluster, settings('one', 'shop.test'), '--wait');

    expect(await marks(cluster)).toEqual(['one', 'one']);
  });

  step('comes once every proxy serves an upgrade', async (cluster) => {
    await upgrade(cluster, settings('two', 'shop.test', 'new.test'), '--wait');

    expect(await marks(cluster)).toEqual(['two', 'two']);
  });

  step('is a failure with a readable cause for a rollback that the servers hold', async (cluster) => {
    await cluster.apply(site('new'));
    await cluster.eventually(() => marks(cluster, 'new.test'));

    const output = await rollBack(cluster).catch((error: Error) => error.message);

    const [line = ''] = /Needs attention.*/.exec(output) ?? [];
    expect(line).toMatch(/would lose routes: ingresses shop\/new.*acceptLoss to sha256-/);
    expect(line).toContain(`${REMOVED}['new.test']`);
    expect(line).toContain('until a helm rollback has succeeded');
    acceptance = /run kubectl (.*accept-loss=\S+)/.exec(line)?.[1] ?? '';
    expect(line).not.toContain('\\');
    expect(output).toMatch(/Error: .*rendergate-wait/);
    expect(await marks(cluster)).toEqual(['two', 'two']);
    const [, command = ''] = /kubectl (describe pod [\w -]+)/.exec(line) ?? [];
    expect(await cluster.kubectl(command.split(' '))).toMatch(/\n +cause: .*ingresses shop\/new/);
    const status = await text(cluster.spawn(process.execPath, [CLI, 'status']).stdout);
    expect(status).toContain(`${REMOVED}["new.test"]`);
  });

  step('comes once every proxy serves that rollback, with the acceptance that it has named', async (cluster) => {
    await cluster.kubectl(acceptance.split(' '));

    await rollBack(cluster);

    expect(await marks(cluster)).toEqual(['one', 'one']);
    expect(await cluster.kubectl(['get', 'jobs,serviceaccounts,rolebindings', ...OWN])).not.toContain('wait');
  });

  step('is a failure for a held upgrade, which Helm can then roll back', async (cluster) => {
    const held = upgrade(cluster, { ...settings('four', 'shpo.test'), upgradeCheck: false }, '--rollback-on-failure');

    await expect(held).rejects.toThrow(/would lose routes: ingresses shop\/shop[^]*has been rolled back/);
    expect(await marks(cluster)).toEqual(['one', 'one']);
  });

  step('is a success without --wait while the servers stay down', async (cluster) => {
    const server = { ...VALUES.server, extraContainers: [{ name: 'broken', image: 'missing' }] };
    await cluster.kubectl(['label', 'namespace', 'rendergate', 'pod-security.kubernetes.io/enforce-']);
    await cluster.kubectl(['scale', 'deployment/rendergate', '--replicas=0', ...OWN]);
    await cluster.kubectl([
      'wait',
      '--for=delete',
      'pods',
      '-l',
      'app.kubernetes.io/component=server',
      ...OWN,
      TIMEOUT,
    ]);

    await upgrade(cluster, { ...settings('five', 'shop.test'), server }, '--force-conflicts');

    expect(await marks(cluster)).toEqual(['one', 'one']);
  });

  step('comes once every proxy serves the upgrade that repairs the servers', async (cluster) => {
    await upgrade(cluster, settings('six', 'shop.test'), '--wait');

    expect(await marks(cluster)).toEqual(['six', 'six']);
  });

  step('is a failure if the check may not read the objects', async (cluster) => {
    await cluster.kubectl(['delete', 'clusterrolebinding', 'rendergate']);

    await expect(upgrade(cluster, { ingressClass: { create: false } })).rejects.toThrow(
      /the routes were not checked: no permission to list all .*ingresses.*upgradeCheck=false[^]*pre-upgrade hooks failed/,
    );

    await upgrade(cluster, { ...settings('seven', 'shop.test'), upgradeCheck: false }, '--wait');
    expect(await marks(cluster)).toEqual(['seven', 'seven']);
  });

  step("is not needed to end Argo CD's hook whose Pod never starts", async (cluster) => {
    const rendered = await cluster.helm(['template', CHART, ...OWN, '--set=preSyncCheck=true,image.tag=missing']);
    const objects = parseAllDocuments(rendered).map((document) => document.toJS() as V1Job | null);
    const hooks = objects.filter((object) => object?.metadata?.annotations?.['argocd.argoproj.io/hook']);
    const jobs = hooks.filter((hook) => hook?.kind === 'Job');
    expect(hooks.filter((hook) => hook?.kind === 'Pod')).toEqual([]);
    expect(jobs.map((job) => job?.spec?.activeDeadlineSeconds)).toEqual([600, 600]);
    for (const job of jobs) Object.assign(job?.spec ?? {}, { activeDeadlineSeconds: 3 });

    await cluster.apply({ apiVersion: 'v1', kind: 'List', items: hooks });

    await cluster.kubectl(['wait', '--for=condition=Failed', 'jobs', '--all', ...OWN, TIMEOUT]);
    const reasons = await cluster.kubectl([
      'get',
      'jobs',
      ...OWN,
      '-o=jsonpath={.items[*].status.conditions[0].reason}',
    ]);
    expect(reasons).toBe('DeadlineExceeded DeadlineExceeded');
  });
});
