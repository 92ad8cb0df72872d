import { Command, Option } from 'commander';
import { positive } from '../support/whole-number.js';
import { type CampaignOptions, runCampaign, SCENARIO_NAMES } from './campaign.js';
import type { Tally } from './tally.js';

const PROGRESS_INTERVAL_MS = 30_000;

const options = new Command('npm run differential --')
  .description('Compares scoped and full checks of random changes, using the haproxy on PATH.')
  .option('--changes <n>', 'changes to compare', positive, 1_500)
  .option('--seed <n>', 'seed of the first history', positive, 1)
  .option('--steps <n>', 'steps in each history', positive, 40)
  .addOption(new Option('--scenario <name>', 'run only this scenario').choices(SCENARIO_NAMES))
  .option('--replay', 'run only the first history')
  .option('--keep-going', 'continue with the next history after a difference')
  .parse()
  .opts<CampaignOptions>();

console.log(`differential: seed ${options.seed}`);
let printedAt = performance.now();
const { version, tally, differences } = await runCampaign({ ...options, onProgress, onDifference: console.log });
console.log(`${version}\n${tally.toString()}`);

// One scenario cannot cover every case.
const missing = options.scenario === undefined ? tally.missing() : [];
if (options.replay !== true && tally.compared < options.changes)
  missing.push(`${options.changes - tally.compared} scoped checks`);
if (differences.length === 0 && missing.length > 0) console.log(`VACUOUS: the run lacks ${missing.join('; ')}`);
console.log(
  `${tally.compared} changes compared in ${Math.round(process.uptime())} s, ${differences.length} differences`,
);
process.exitCode = differences.length + missing.length === 0 ? 0 : 1;

function onProgress({ compared }: Tally): void {
  if (performance.now() - printedAt < PROGRESS_INTERVAL_MS) return;
  printedAt = performance.now();
  console.log(`${compared} of ${options.changes} changes`);
}
