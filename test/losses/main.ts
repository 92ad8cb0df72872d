import { Command } from 'commander';
import { positive } from '../support/whole-number.js';
import { type CampaignOptions, runCampaign } from './campaign.js';

const options = new Command('npm run losses --')
  .description('Checks that each request that gets worse has a warning or is in the plan, and the reverse.')
  .option('--histories <n>', 'histories to run, of three changes each', positive, 200)
  .option('--seed <n>', 'seed of the first history', positive, 1)
  .parse()
  .opts<CampaignOptions>();

console.log(`losses: seed ${options.seed}`);
const tally = await runCampaign({ ...options, onViolation: console.log });
console.log(`${tally}\n${tally.count('violations')} violations in ${Math.round(process.uptime())} s`);
process.exitCode = Number(tally.count('violations') > 0);
