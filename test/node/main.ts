// Usage: main.js [--kind] IMAGE_DIRECTORY [SCENARIO...]. See README.md.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { findAssets } from '../e2e/setup/assets.js';
import { LATEST_RELEASE } from '../e2e/setup/released.js';
import { CHART_SCENARIOS } from './chart-scenarios.js';
import { Comparison } from './comparison.js';
import { firstIngressTutorial } from './first-ingress.js';
import { INCIDENTS } from './incidents.js';
import { Installation, OWN, type Scenario } from './installation.js';
import { kindMachine, localMachine } from './machines.js';
import { prometheusTutorial } from './prometheus-tutorial.js';
import { SCENARIOS } from './scenarios.js';
import { sharedGatewayGuide } from './shared-gateway.js';
import { addShop } from './shop.js';
import { upgradeFrom } from './upgrade.js';

interface Step {
  readonly name: string;
  readonly group: string;
  readonly run: Scenario;
  /** An archive that it needs besides test.tar. */
  readonly image?: string;
}

const { values, positionals } = parseArgs({ options: { kind: { type: 'boolean' } }, allowPositionals: true });
const [images = '', ...chosen] = positionals;
const comparison = new Comparison();

const SHARED_GATEWAY: Step = {
  name: 'shared-gateway',
  group: 'tutorials',
  run: (install) => sharedGatewayGuide(install, directory),
};

/** The incidents come before the upgrade, which leaves other values than the defaults. */
const STEPS: readonly Step[] = [
  ...Object.entries(values.kind ? {} : INCIDENTS).map(([name, incident]): Step => ({
    name,
    group: 'incidents',
    image: 'traefik',
    run: (install) => comparison.run(install, incident),
  })),
  ...Object.entries(CHART_SCENARIOS).map(([name, run]) => ({ name, group: 'chart', run })),
  {
    name: 'prometheus',
    group: 'tutorials',
    image: 'prometheus',
    run: (install) => prometheusTutorial(install, directory),
  },
  ...(values.kind ? [] : [SHARED_GATEWAY]),
  {
    name: 'upgrade',
    group: 'upgrades',
    image: LATEST_RELEASE,
    run: (install) => upgradeFrom(install, LATEST_RELEASE, directory),
  },
  ...Object.entries(SCENARIOS).map(([name, run]) => ({ name, group: 'operations', run })),
];

/** It needs a cluster without an install, so it is not among the steps. On kind, kind-tutorial.ts runs the page. */
const FIRST_INGRESS = 'first-ingress';

function isChosen(...names: string[]): boolean {
  return chosen.length === 0 || names.some((name) => chosen.includes(name));
}

const known = new Set([FIRST_INGRESS, ...STEPS.flatMap(({ group, name }) => [group, name])]);
const unknown = chosen.find((name) => !known.has(name));
if (unknown !== undefined) throw new Error(`no scenario ${unknown}; choose from ${[...known].join(', ')}`);
const steps = STEPS.filter(({ name, group }) => isChosen(name, group));

const assets = findAssets();
if (assets !== undefined) process.env['PATH'] = `${dirname(assets.apiserver)}:${process.env['PATH']}`;
const directory = mkdtempSync(join(tmpdir(), 'rg-node-'));
const tags = new Set(['test', ...steps.flatMap(({ image }) => image ?? [])]);
const archives = [...tags].map((tag) => resolve(images, `${tag}.tar`));
const machine = values.kind ? kindMachine(directory, archives) : localMachine(directory, archives, 2);
const install = new Installation(machine);

async function installAnew(): Promise<string> {
  await install.deploy();
  await install.addTenants();
  await addShop(install);
  await install.untilServed();
  await install.untilHealthy();
  return 'all hosts are served';
}

async function report(name: string, run: () => Promise<string>): Promise<void> {
  const started = performance.now();
  const result = await run();
  console.log(`${name}: ${result} (${Math.round((performance.now() - started) / 1000)} s)`);
}

async function recordFailure(error: unknown): Promise<string> {
  process.exitCode = 1;
  console.error(error, await install.kubectl('get', 'pods', ...OWN, '-o=wide').catch(String));
  return 'FAILED';
}

try {
  await machine.start();
  if (!values.kind && isChosen(FIRST_INGRESS, 'tutorials'))
    await report(FIRST_INGRESS, () => firstIngressTutorial(install, directory));
  await report('install', installAnew);
  for (const { name, run } of steps) {
    await report(name, () => run(install).catch(recordFailure));
    // An installation that does not recover ends the run.
    await install.untilHealthy();
  }
} catch (error) {
  await recordFailure(error);
} finally {
  console.log(`\n${comparison.table}`);
  await machine.remove();
  if (process.exitCode === undefined) rmSync(directory, { recursive: true });
  else console.error(`The state of the nodes is in ${directory}`);
}
