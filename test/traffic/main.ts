import { Command } from 'commander';
import { positive } from '../support/whole-number.js';
import { type CampaignOptions, runCampaign } from './campaign.js';

const options = new Command('npm run traffic --')
  .description('Compares "explain --url" and traffic impacts with the answers of the haproxy on PATH.')
  .option('--histories <n>', 'histories to run, of 250 requests each', positive, 40)
  .option('--seed <n>', 'seed of the first history', positive, 1)
  .parse()
  .opts<CampaignOptions>();

console.log(`traffic: seed ${options.seed}`);
const tally = await runCampaign({ ...options, onViolation: console.log });
console.log(`${tally}\n${tally.count('violations')} violations in ${Math.round(process.uptime())} s`);
process.exitCode = Number(tally.count('violations') > 0);
