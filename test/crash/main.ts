import { parseArgs } from 'node:util';
import { runCampaign } from './campaign.js';

const USAGE = `Usage: npm run crash -- [--times N] [--seed S]

Kills a serving process with SIGKILL at N random points (200) of its start, its publishing and its applying, on a real
kube-apiserver. After each the output directory, what a follower made of it and the record of owned objects have to be whole
and true. Stops at the first mistake, and leaves everything in place then. Exit code 1.`;

process.exitCode = await main();

async function main(): Promise<number> {
  const options = readOptions();
  if (options === undefined) {
    console.error(USAGE);
    return 2;
  }
  const { times, seed } = options;
  console.log(`crash: seed ${seed}`);
  let passed = 0;
  try {
    const kills = await runCampaign(times, seed, (number) => {
      passed = number;
      if (number % 20 === 0) console.log(`${number} kills`);
    });
    console.log([...kills].map(([how, count]) => `${how} ${count}`).join(', '));
    console.log(`${passed} passed, 0 failed`);
    return 0;
  } catch (error) {
    console.log(`${(error as Error).message}\n${passed} passed, 1 failed`);
    return 1;
  }
}

function readOptions(): { readonly times: number; readonly seed: number } | undefined {
  try {
    const { values } = parseArgs({ options: { times: { type: 'string' }, seed: { type: 'string' } } });
    const times = Number(values.times ?? 200);
    const seed = Number(values.seed ?? 1);
    return Number.isInteger(times) && times > 0 && Number.isInteger(seed) ? { times, seed } : undefined;
  } catch {
    return undefined;
  }
}
