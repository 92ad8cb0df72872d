import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { installation } from '../../src/install/install.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { resolveInstall } from '../../src/tools/manifests.js';
import { ingress, ingressClass, rule } from '../support/objects.js';
import { PROJECT_ROOT } from '../support/project.js';
import { openRooted } from '../support/runtime-world.js';

const values = [join(PROJECT_ROOT, 'test/install/values/daemon-set.yaml')];
const { config, options } = resolveInstall({ namespace: 'rendergate', values });

function change(alias: string, object: object): ObjectChange {
  const { namespace = '', name } = (object as { metadata: { namespace?: string; name: string } }).metadata;
  return { alias, namespace, name, text: JSON.stringify(object) };
}

function pod(name: string, hostIP: string, ready: 'True' | 'False', metadata: object = {}): ObjectChange {
  const status = { hostIP, conditions: [{ type: 'Ready', status: ready }] };
  return change('haproxyPods', { metadata: { namespace: 'rendergate', name, ...metadata }, status });
}

it("adapts Pod Security, the NetworkPolicy and RBAC to the node's network", () => {
  const objects = installation(config, options).flatMap((section) => section.objects);
  const all = (kind: string): object[] => objects.filter((object) => object.kind === kind);
  const level = (name: string): object => ({ metadata: { labels: { 'pod-security.kubernetes.io/enforce': name } } });
  expect(all('Namespace')).toMatchObject([level('privileged'), level('restricted')]);
  expect(all('NetworkPolicy')).toMatchObject([
    { spec: { egress: expect.arrayContaining([{ ports: [{ port: 8081, protocol: 'TCP' }] }]) } },
  ]);
  expect(all('DaemonSet')).toMatchObject([{ spec: { template: { spec: { dnsPolicy: 'ClusterFirstWithHostNet' } } } }]);
  expect(JSON.stringify(all('Role'))).toContain('"pods"');
  expect(JSON.stringify(all('ClusterRole'))).not.toContain('"pods"');
});

it('publishes the nodes with a ready Pod, and renders an Ingress again only when they change', async () => {
  let addresses: unknown;
  const ignore = (): void => undefined;
  const web = ingress('shop', 'web', { rules: [rule('a.example.com', ['Prefix', '/', 'web'])] });
  const world = await openRooted({
    config,
    objects: [change('ingressclasses', ingressClass), change('ingresses', web), pod('a', '192.0.2.1', 'True')],
    outcome: {
      accepted: ({ effects }) => {
        for (const { patch } of effects.statuses) addresses = patch && JSON.parse(patch).deployed.loadBalancer.ingress;
      },
      refused: ignore,
      deployed: ignore,
      notDeployed: ignore,
    },
  });
  const executed = async (object: ObjectChange): Promise<unknown> => {
    await world.store(object);
    return world.log.findLast((line) => 'executed' in line)?.['executed'];
  };
  try {
    expect(await executed(pod('b', '192.0.2.2', 'False'))).toBe(1);
    expect(await executed(pod('a', '192.0.2.1', 'True', { labels: { changed: 'yes' } }))).toBe(1);
    expect(await executed(pod('surge', '192.0.2.1', 'True'))).toBe(1);
    expect(addresses).toEqual([{ ip: '192.0.2.1' }]);

    expect(await executed(pod('b', '192.0.2.2', 'True'))).toBe(2);
    expect(addresses).toEqual([{ ip: '192.0.2.1' }, { ip: '192.0.2.2' }]);

    await world.store(pod('b', '192.0.2.2', 'True', { deletionTimestamp: '2026-04-20T10:15:00Z' }));
    expect(addresses).toEqual([{ ip: '192.0.2.1' }]);
  } finally {
    await world.close();
  }
});
