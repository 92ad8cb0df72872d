// Usage: main.js [--kind] IMAGE_DIRECTORY [SCENARIO...]. See README.md.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { findAssets } from '../e2e/setup/assets.js';
import { CHART, IMAGE, Installation, OWN, WAIT } from './installation.js';
import { kindMachine, localMachine } from './machines.js';
import { RELEASE, releasedChart } from './release.js';
import { SCENARIOS } from './scenarios.js';

/** The default requests leave no room for the additional Pods of a rollout on two cores. */
const VALUES = [
  `image.repository=${IMAGE},service.type=ClusterIP,haproxy.drainSeconds=8,server.drainSeconds=3`,
  'haproxy.resources.requests.cpu=100m,server.resources.requests.cpu=100m',
].map((values) => `--set=${values}`);

const { values, positionals } = parseArgs({ options: { kind: { type: 'boolean' } }, allowPositionals: true });
const [images = '', ...chosen] = positionals;
const names = chosen.length > 0 ? chosen : ['upgrade', ...Object.keys(SCENARIOS)];
const unknown = names.find((name) => name !== 'upgrade' && !(name in SCENARIOS));
if (unknown !== undefined)
  throw new Error(`no scenario ${unknown}; choose upgrade, ${Object.keys(SCENARIOS).join(', ')}`);

const assets = findAssets();
if (assets !== undefined) process.env['PATH'] = `${dirname(assets.apiserver)}:${process.env['PATH']}`;
const directory = mkdtempSync(join(tmpdir(), 'rg-node-'));
const archives = ['test', ...(names.includes('upgrade') ? [RELEASE] : [])].map((tag) => resolve(images, `${tag}.tar`));
const machine = (values.kind ? kindMachine : localMachine)(directory, archives);
const install = new Installation(machine);

function deploy(chart: string, tag: string): Promise<string> {
  const image = `--set-string=image.tag=${tag}`;
  return install.helm('upgrade', '--install', 'rendergate', chart, '--create-namespace', image, ...VALUES, ...WAIT);
}

async function installAndUpgrade(): Promise<string> {
  await deploy(releasedChart(directory), RELEASE);
  await install.addTenants();
  const requests = await install.withoutLoss(async () => {
    await deploy(CHART, 'test');
    await install.helm('rollback', 'rendergate', ...WAIT);
    await deploy(CHART, 'test');
    await install.untilHealthy();
  });
  return `all ${requests} requests passed an upgrade from ${RELEASE}, its rollback and another upgrade`;
}

async function installAnew(): Promise<string> {
  await deploy(CHART, 'test');
  await install.addTenants();
  return 'all hosts are served';
}

/** Later scenarios would start from the broken installation, so the first failure ends the run. */
async function runAll(): Promise<void> {
  const first = names.includes('upgrade') ? { upgrade: installAndUpgrade } : { install: installAnew };
  const rest = Object.entries(SCENARIOS).filter(([name]) => names.includes(name));
  for (const [name, run] of [...Object.entries(first), ...rest]) {
    const started = performance.now();
    const result = await run(install);
    await install.untilHealthy();
    console.log(`${name}: ${result} (${Math.round((performance.now() - started) / 1000)} s)`);
  }
}

try {
  await machine.start();
  await runAll();
} catch (error) {
  process.exitCode = 1;
  console.error(error, await install.kubectl('get', 'pods', ...OWN, '-o=wide').catch(String));
  console.error(`The state of the node is in ${directory}`);
} finally {
  await machine.remove();
  if (process.exitCode === undefined) rmSync(directory, { recursive: true });
}
