import { resolve } from 'node:path';
import { Command, Option } from 'commander';
import { PROJECT_ROOT } from '../support/project.js';
import { between } from '../support/whole-number.js';
import { type CampaignOptions, runCampaign } from './campaign.js';
import { STEP_NAMES } from './steps.js';
import type { Tally } from './tally.js';

const PROGRESS_INTERVAL_MS = 30_000;

const stepOption = new Option('--step <name>', 'run only this step; "each" adds the steps in turn to random ones');
const options = new Command('npm run isolation --')
  .description('Checks with real traffic that no tenant or setting harms another tenant, using the haproxy on PATH.')
  .option('--histories <n>', 'histories to run; 1 replays the history of --seed', between(1, 1e6), 100)
  .option('--seed <n>', 'seed of the first history', between(1, 1e9), 1)
  .option('--jobs <n>', 'installations to run at once', between(1, 32), 4)
  .addOption(stepOption.choices(['each', ...STEP_NAMES]))
  .option('--listeners <n>', 'listeners of the shared Gateway', between(7, 64), 64)
  .option('--root <dir>', 'the built checkout to test', (path) => resolve(path), PROJECT_ROOT)
  .option('--keep-going', 'continue on a new installation after a violation')
  .parse()
  .opts<CampaignOptions>();

// The exit handlers stop the servers and HAProxy.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(2));

console.log(`isolation: seed ${options.seed}`);
let printedAt = performance.now();
try {
  const tally = await runCampaign({ ...options, onHistory, onViolation: console.log });
  const [histories, violations] = [tally.count('histories'), tally.count('violations')];
  console.log(`${tally}\n${histories} histories passed in ${Math.round(process.uptime())} s, ${violations} violations`);
  process.exit(violations === 0 ? 0 : 1);
} catch (error) {
  console.error(error);
  process.exit(2);
}

function onHistory(tally: Tally): void {
  if (performance.now() - printedAt < PROGRESS_INTERVAL_MS) return;
  printedAt = performance.now();
  console.log(`${tally.count('histories')} of ${options.histories} histories`);
}
