// Two replicas whose reconcile loops are held up review writes. Each verdict must be the one after catching up, or a retry.
import { post } from '../admission/posting.js';
import { Random } from '../fuzz/random.js';
import { gone, site } from '../support/render-config.js';
import { openReplica, type Replica } from './replica.js';

const NAMES = ['a', 'b', 'c', 'd'];
const WRITES = 12;

interface Counts {
  allowed: number;
  denied: number;
  retried: number;
  /** The verdicts that a replica gave while it had a backlog. */
  behind: number;
  /** Verdicts that differed while a repaired object still waited for its retry. */
  beforeRetry: number;
}

/** Stops at the first difference. */
export async function runCampaign(first: number, histories: number): Promise<{ counts: Counts; difference?: string }> {
  const counts = { allowed: 0, denied: 0, retried: 0, behind: 0, beforeRetry: 0 };
  for (let seed = first; seed < first + histories; seed++) {
    const difference = await runHistory(new Random(seed), counts);
    if (difference !== undefined) return { counts, difference: `DIFFERENCE in history ${seed}: ${difference}` };
  }
  return { counts };
}

async function runHistory(random: Random, counts: Counts): Promise<string | undefined> {
  const replicas = await Promise.all([openReplica(), openReplica()]);
  const stored: string[] = [];
  let last = random.pick(NAMES);
  try {
    for (let write = 0; write < WRITES; write++) {
      const name = random.pick(NAMES);
      // Some writes bypass the webhook. Both watches deliver whatever is stored.
      const isReviewed = random.chance(70);
      const spec = random.chance(10) ? undefined : specOf(random, last, isReviewed ? 8 : 25);
      if (spec !== undefined && isReviewed) {
        const { given, expected } = await reviewTwice(random.pick(replicas), name, spec, counts);
        if (given !== expected && given < 500)
          return `${given} instead of ${expected} for ${name} ${JSON.stringify(spec)}, after\n${stored.join('\n')}`;
        if (expected !== 200) continue;
      }
      last = name;
      stored.push(`${name} ${JSON.stringify(spec)}`);
      for (const replica of replicas) {
        if (random.chance(85)) replica.stall(random.pick(['slow', 'slow', 'failing', 'applying']));
        replica.deliver(spec ? site(name, spec) : gone('sites', 'shop', name));
      }
    }
    return undefined;
  } finally {
    await Promise.all(replicas.map((replica) => replica.close()));
  }
}

/** What quarantine serves depends on the order of the cycles, so the oracle is the same replica once it has caught up. */
async function reviewTwice(replica: Replica, name: string, spec: object, counts: Counts) {
  const codeOf = async (timeout: string): Promise<number> => {
    const { allowed, code } = await post(replica.world, name, spec, { dryRun: true, timeout });
    return allowed ? 200 : code;
  };
  const isBehind = replica.world.runtime.admission.backlog.revision !== undefined;
  const refusedBefore = refusedByChecker(replica);
  const given = await codeOf('1400ms');
  await replica.catchUp();
  const expected = await codeOf('30s');
  // A review does not wait for the background retry of an object that the checker has refused.
  if (given !== expected && refusedBefore.some((name) => !refusedByChecker(replica).includes(name))) {
    counts.beforeRetry++;
    return { given: expected, expected };
  }
  counts[given >= 500 ? 'retried' : given === 200 ? 'allowed' : 'denied']++;
  if (isBehind && given < 500) counts.behind++;
  return { given, expected };
}

function refusedByChecker({ world }: Replica): string[] {
  const { quarantined } = world.runtime.coordinator;
  return quarantined.filter(({ reason }) => reason.includes('the checker refuses')).map(({ name }) => name);
}

/** It often refers to the Site that was written last, which is the likeliest to be in a backlog. */
function specOf(random: Random, last: string, faultPercent: number): object {
  const others = [last, random.pick(NAMES)];
  const sometimes = <T>(percent: number, values: readonly T[]) =>
    random.chance(percent) ? random.pick(values) : undefined;
  return {
    value: sometimes(80, ['one', 'two', 'two', 'refused']),
    copies: sometimes(25, others),
    needs: sometimes(30, others),
    claims: sometimes(25, ['x', 'y']),
    line: sometimes(faultPercent, ['refused']),
    bad: sometimes(faultPercent, [true]),
  };
}
