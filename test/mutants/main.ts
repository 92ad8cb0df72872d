/** Usage: npm run mutants -- [WORD...]. Runs every mutant, or those whose description contains one of the words. */
import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { findHaproxy } from '../cases/checker-shim.js';
import { ACCESS_MUTANTS } from './access-mutants.js';
import { BACKLOG_MUTANTS } from './backlog-mutants.js';
import { ISOLATION_MUTANTS, type IsolationMutant } from './isolation-mutants.js';
import { type Mutant, MUTANTS } from './mutants.js';
import { ProjectCopy } from './project-copy.js';
import { SCOPE_MUTANTS } from './scope-mutants.js';
import { accessTrial, backlogTrial, engineTrial, isolationTrial, judge, scopeTrial } from './trials.js';

const words = process.argv.slice(2);
// The isolation trials are the longest, so they start first. They often wait, hence one more job than cores.
const queue = [
  ...ISOLATION_MUTANTS.filter(isChosen).filter(canShow).map(isolationTrial),
  ...ACCESS_MUTANTS.filter(isChosen).map(accessTrial),
  ...BACKLOG_MUTANTS.filter(isChosen).map(backlogTrial),
  ...SCOPE_MUTANTS.filter(isChosen).map(scopeTrial),
  ...MUTANTS.filter(isChosen).map((mutant) => engineTrial(mutant)),
];
const jobs = Math.min(availableParallelism() + 1, queue.length);
const tally = { caught: 0, missed: 0 };

if (queue.length === 0) console.error(`No mutant to run matches: ${words.join(', ')}`);
await Promise.all(Array.from({ length: jobs }, runJob));
console.log(`${tally.caught} caught, ${tally.missed} missed`);
process.exitCode = tally.caught > 0 && tally.missed === 0 ? 0 : 1;

async function runJob(): Promise<void> {
  const copy = new ProjectCopy();
  try {
    for (let trial = queue.shift(); trial !== undefined; trial = queue.shift()) {
      const started = performance.now();
      const { isCaught, reason } = await judge(copy, trial).catch((error) => ({ isCaught: false, reason: `${error}` }));
      const seconds = Math.round((performance.now() - started) / 1_000);
      tally[isCaught ? 'caught' : 'missed']++;
      console.log(`${isCaught ? 'caught' : 'MISSED'} ${trial.mutant.what} (${seconds} s): ${reason}`);
    }
  } finally {
    copy.remove();
  }
}

function isChosen({ what }: Mutant): boolean {
  return words.length === 0 || words.some((word) => what.includes(word));
}

function canShow({ what, haproxy }: IsolationMutant): boolean {
  if (haproxy === undefined) return true;
  if (spawnSync(findHaproxy() ?? 'haproxy', ['-cc', `version_atleast(${haproxy})`]).status === 0) return true;
  console.log(`skipped ${what} (needs HAProxy ${haproxy} on PATH)`);
  return false;
}
