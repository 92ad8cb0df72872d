// What the Ingress and Gateway API runners share.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import { imageOf } from '../e2e/setup/images.js';
import { TestCluster, TIMEOUT } from '../e2e/setup/test-cluster.js';
import { PROJECT_ROOT } from '../support/project.js';

export interface Totals {
  readonly passed: number;
  readonly failed: number;
}

/** Prints the totals last, if there are any. The exit code is 1 if a test fails, and 2 if the tests cannot run. */
export async function runCommand(command: () => Promise<Totals | undefined>): Promise<void> {
  try {
    const totals = await command();
    if (totals === undefined) return;
    console.log(`${totals.passed} passed, ${totals.failed} failed`);
    process.exitCode = totals.failed === 0 ? 0 : 1;
  } catch (error) {
    console.error((error as Error).message);
    process.exitCode = 2;
  }
}

/** Runs tests in a temporary cluster, and keeps its logs unless all pass. */
export async function withCluster(run: (cluster: TestCluster) => Promise<Totals>): Promise<Totals> {
  console.log('Starting a cluster and installing the chart');
  const cluster = await TestCluster.start();
  let totals: Totals | undefined;
  try {
    totals = await Promise.race([run(cluster), interruption()]);
    return totals;
  } finally {
    if (totals?.failed !== 0)
      console.error(`${cluster.containerFailures()}The cluster's logs are in ${cluster.saveLogs()}`);
    await cluster.stop();
  }
}

async function interruption(): Promise<never> {
  await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
  throw new Error('The run was interrupted');
}

/** Installs the chart with the image and the given values set, and waits until the webhook denies an invalid Ingress. */
export function installChart(cluster: TestCluster, ...values: string[]): Promise<void> {
  return installChartOf(PROJECT_ROOT, cluster, ...values);
}

export async function installChartOf(checkout: string, cluster: TestCluster, ...values: string[]): Promise<void> {
  cluster.pushImage('registry.example/rendergate:conformance', imageOf(checkout));
  await cluster.helm([
    ...['install', 'rendergate', join(checkout, 'deploy/chart'), '-n', 'rendergate', '--create-namespace'],
    '--set=image.repository=registry.example/rendergate,image.tag=conformance',
    ...values.map((value) => `--set=${value}`),
  ]);
  await cluster.kubectl(['rollout', 'status', 'deployment', '-n', 'rendergate', TIMEOUT]);
  const createInvalid = [
    ...['create', 'ingress', 'invalid', '-n', 'default', '--default-backend=web:80', '--dry-run=server'],
    '--annotation=rendergate.dev/timeout-server=soon',
  ];
  await cluster.eventually(() => assert.rejects(cluster.kubectl(createInvalid), /timeout-server/));
}

export function printResult(title: string, failure?: string): void {
  console.log(failure === undefined ? `ok     ${title}` : `FAILED ${title}\n${failure.replace(/^/gm, '         ')}`);
}
