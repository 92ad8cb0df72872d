import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect } from '@jest/globals';
import type { V1Pod } from '@kubernetes/client-node';
import { HAPROXY_IMAGE } from './setup/images.js';
import { scenario } from './setup/scenario.js';
import type { TestCluster } from './setup/test-cluster.js';

const folder = mkdtempSync('/tmp/rg-own-haproxy-');
writeFileSync(join(folder, 'haproxy'), '#!/bin/sh\necho first on PATH\n');
chmodSync(join(folder, 'haproxy'), 0o755);
process.env['PATH'] = `${folder}:${process.env['PATH']}`;

afterAll(() => rmSync(folder, { recursive: true }));

/** Runs `haproxy -v` in a Pod that has a volume at /tmp, as the Pods of the chart do. */
async function runHaproxy(cluster: TestCluster, name: string): Promise<object> {
  cluster.pushImage('haproxy', HAPROXY_IMAGE);
  const volumeMounts = [{ name: 'tmp', mountPath: '/tmp' }];
  const spec = {
    restartPolicy: 'Never',
    containers: [{ name: 'main', image: 'haproxy', command: ['haproxy', '-v'], volumeMounts }],
    volumes: [{ name: 'tmp', emptyDir: {} }],
  };
  await cluster.eventually(() => cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }));
  return cluster.eventually(async () => {
    const { status } = await cluster.get<V1Pod>('pod', name);
    expect(status?.phase).toMatch(/Succeeded|Failed/);
    return { phase: status?.phase, log: readFileSync(join(cluster.logs, `default_${name}_main.log`), 'utf8') };
  });
}

scenario('a container of the test cluster', (step) => {
  step('runs the first HAProxy on PATH, even from a folder under /tmp', async (cluster) => {
    chmodSync(folder, 0o755);

    expect(await runHaproxy(cluster, 'open')).toEqual({ phase: 'Succeeded', log: 'first on PATH\n' });
  });

  step("fails instead of running the system's HAProxy if it cannot enter that folder", async (cluster) => {
    chmodSync(folder, 0o700);

    expect(await runHaproxy(cluster, 'closed')).toEqual({
      phase: 'Failed',
      log: expect.stringContaining('haproxy: Permission denied'),
    });
  });
});
