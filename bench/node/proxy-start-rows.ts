import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { findAssets, HOW_TO_GET } from '../../test/e2e/setup/assets.js';
import { whyNoRelease } from '../../test/e2e/setup/released.js';
import { CHART, IMAGE, Installation, outputOf, OWN, WAIT } from '../../test/node/installation.js';
import { localMachine } from '../../test/node/machines.js';
import { RELEASE, releasedChart } from '../../test/node/release.js';
import { PROJECT_ROOT } from '../../test/support/project.js';
import { median } from '../statistics.js';
import { atMost, type Row, skipped } from '../table.js';

const ROW = 'proxy-ready-to-0.3';
const SIZE = Number(process.env['PROXY_START_INGRESSES'] ?? 3_000);
const PODS = 5;
/** The kubelet looks at its containers once a second. The pauses spread the starts over that second. */
const PAUSE_STEP_MS = 1_000 / PODS;

/** The node has no load balancer, and the default requests leave no room for another Pod on two cores. */
const VALUES = [
  `--set=image.repository=${IMAGE},service.type=ClusterIP`,
  '--set=haproxy.resources.requests.cpu=100m,server.resources.requests.cpu=100m',
];

/** The time from creating a proxy Pod until it is Ready on a real kubelet, beside that of release 0.3.0. */
export async function proxyStartRows(): Promise<readonly Row[]> {
  const assets = findAssets();
  if (assets?.helm === undefined) return [skipped(ROW, `needs a control plane and Helm; ${HOW_TO_GET}`)];
  const obstacle = obstacleToNode();
  if (obstacle !== undefined) return [skipped(ROW, obstacle)];
  process.env['PATH'] = `${dirname(assets.apiserver)}:${process.env['PATH']}`;

  const directory = mkdtempSync(join(tmpdir(), 'rg-proxy-start-'));
  const archives = ['test', RELEASE].map((tag) => join(directory, `${tag}.tar`));
  const install = new Installation(localMachine(directory, archives));
  try {
    execFileSync(join(PROJECT_ROOT, 'test/node/prepare.sh'), [directory], { stdio: ['ignore', 2, 2] });
    await install.machine.start();
    await runOnNode(install, 'objects-process.js', String(SIZE));
    const now = await startTimes(install, CHART, 'test');
    await uninstall(install);
    const before = await startTimes(install, releasedChart(directory), RELEASE);
    const note = `${SIZE} Ingresses with their own certificates; ${summary(now)} against ${summary(before)}`;
    return [atMost(ROW, median(now) / median(before), 0.6, 'x', note)];
  } finally {
    await install.machine.remove();
    rmSync(directory, { recursive: true });
  }
}

function obstacleToNode(): string | undefined {
  if (spawnSync('unshare', ['--cgroup', '--mount', '--net', 'true']).status !== 0) return 'needs root and unshare';
  if (!readFileSync('/proc/self/cgroup', 'utf8').includes(':memory:')) return 'the node needs cgroup v1';
  return whyNoRelease(RELEASE);
}

function runOnNode({ machine }: Installation, program: string, argument: string): Promise<string> {
  return outputOf(machine.client(process.execPath, [fileURLToPath(new URL(program, import.meta.url)), argument]));
}

/** The first Pod is not counted, because the servers may still be busy with their own start. */
async function startTimes(install: Installation, chart: string, tag: string): Promise<readonly number[]> {
  const image = `--set-string=image.tag=${tag}`;
  await install.helm('install', 'rendergate', chart, '--create-namespace', image, ...VALUES, ...WAIT);
  const times: number[] = [];
  for (let count = 0; count <= PODS; count++) {
    const name = `timed-${count}`;
    await sleep(count * PAUSE_STEP_MS);
    times.push(Number(await runOnNode(install, 'pod-process.js', name)));
    await install.kubectl('delete', 'pod', name, ...OWN, '--grace-period=1');
  }
  return times.slice(1);
}

/** Does not wait for the Pods to drain. */
async function uninstall(install: Installation): Promise<void> {
  await install.helm('uninstall', 'rendergate');
  await install.kubectl('delete', 'pods', '--all', ...OWN, '--grace-period=1');
  await install.kubectl('delete', 'namespace', 'rendergate', 'rendergate-published', '--ignore-not-found');
}

function summary(seconds: readonly number[]): string {
  return `${median(seconds).toFixed(1)} s (${seconds.map((one) => one.toFixed(1)).join(', ')})`;
}
