import { canTestHttp3 } from '../../http3/client.js';
import type { CampaignOptions } from '../campaign.js';
import { times } from '../objects.js';
import { Tally } from '../tally.js';
import { Violation } from '../violation.js';
import { Batch, type BatchOptions } from './batch.js';
import { Coverage } from './coverage.js';
import { BLOCK } from './history.js';
import { makeAccessKeys } from './keys.js';
import { variantOf } from './settings.js';
import { CHANGES_ADMITTED, EXPOSURES_DENIED } from './protection.js';
import {
  JUDGED_BEHIND_PARENT,
  JUDGED_ON_SHARED_GATEWAY,
  JUDGED_OVER_HTTP3,
  REDIRECTED_BEFORE_LOGIN,
  REFUSED_BY_DEFAULT,
} from './trial.js';

/** In a campaign of this length, every pair of features has to serve requests on one host. */
const LONG_CAMPAIGN = 2_000;

export interface AccessOptions extends CampaignOptions, Pick<BatchOptions, 'only'> {
  readonly batchSize: number;
  readonly rounds: number;
}

/** Runs the histories with the seeds from `seed` on. Each job takes one batch after another. */
export async function runAccessCampaign(options: AccessOptions): Promise<Tally> {
  const { histories, seed, jobs, batchSize, keepGoing } = options;
  const shared = { ...options, keys: await makeAccessKeys(), tally: new Tally(), coverage: new Coverage() };
  const { tally, coverage } = shared;
  const seeds = times(histories, (at) => seed + at);
  await Promise.all(
    times(jobs, async () => {
      while (seeds.length > 0 && (keepGoing === true || tally.count('violations') === 0))
        await runBatch(takeBatch(seeds, batchSize), shared);
    }),
  );
  if (histories - seeds.length < BLOCK) return tally;
  console.log(String(coverage));
  const gaps = [...coverage.unserved(), ...(histories - seeds.length >= LONG_CAMPAIGN ? coverage.rareGaps() : [])];
  if (canTestHttp3() && tally.count(JUDGED_OVER_HTTP3) === 0) gaps.push('HTTP/3');
  if (tally.count(JUDGED_ON_SHARED_GATEWAY) === 0) gaps.push('the shared Gateway');
  if (tally.count(JUDGED_BEHIND_PARENT) === 0) gaps.push("a parent's rule");
  if (tally.count(REFUSED_BY_DEFAULT) === 0) gaps.push('a default rule');
  if (tally.count(REDIRECTED_BEFORE_LOGIN) === 0) gaps.push('a redirect before a login');
  if (tally.count(EXPOSURES_DENIED) === 0 || tally.count(CHANGES_ADMITTED) === 0) gaps.push('required protection');
  if (gaps.length > 0) {
    tally.add('violations');
    options.onViolation(`VIOLATION of coverage: no route served a request with ${gaps.join(', ')}`);
  }
  return tally;
}

/** Removes the first seed from the list, together with the next ones that have its settings. */
function takeBatch(seeds: number[], size: number): number[] {
  const batch = seeds.filter((seed) => variantOf(seed) === variantOf(seeds[0] ?? 0)).slice(0, size);
  for (const seed of batch) seeds.splice(seeds.indexOf(seed), 1);
  return batch;
}

async function runBatch(seeds: readonly number[], options: AccessOptions & BatchOptions): Promise<void> {
  const { tally, onViolation } = options;
  const batch = await Batch.open(seeds, options);
  const { installation } = batch;
  const replay = (seed: number | undefined, count: number): string =>
    `npm run isolation -- --scenario access --seed ${seed} --histories ${count} --rounds ${options.rounds}` +
    (options.telemetry === true ? ' --telemetry' : '');
  const replayBatch = replay(seeds[0], (seeds.at(-1) ?? 0) - (seeds[0] ?? 0) + 1);
  const heading = (): string => (installation.hasCrashed ? 'CRASH with a violation' : 'VIOLATION');
  try {
    await batch.run();
    tally.add('histories', seeds.length - new Set(batch.findings.map(({ seed }) => seed)).size);
  } catch (error) {
    const details = `Replay: ${replayBatch}\nThe logs end with:\n${installation.logs()}`;
    if (!(error instanceof Violation)) throw new Error(`the test failed. ${details}`, { cause: error });
    tally.add('violations');
    onViolation(`${heading()} of ${error.property} in a batch: ${error.message}\n${details}`);
  } finally {
    for (const { property, seed, message, details } of batch.findings) {
      tally.add('violations');
      const hints = `Replay: ${replay(seed, 1)}\nWith its batch: ${replayBatch}`;
      onViolation(`${heading()} of ${property} in history ${seed}: ${message}\n${hints}\n${details}\n`);
    }
    batch.close();
  }
  options.onHistory(tally);
}
