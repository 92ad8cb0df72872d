import { Command } from 'commander';
import { positive } from '../support/whole-number.js';
import { runCampaign } from './campaign.js';

const { seed, histories } = new Command('npm run backlog --')
  .description('Compares the verdicts of replicas that are behind their watch with those after they have caught up.')
  .option('--histories <n>', 'histories to run, of 12 writes each', positive, 200)
  .option('--seed <n>', 'seed of the first history', positive, 1)
  .parse()
  .opts();

const { counts, difference } = await runCampaign(seed, histories);
console.log(difference ?? JSON.stringify(counts));
process.exitCode = Number(difference !== undefined);
