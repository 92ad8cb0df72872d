import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { createCompartment, lockdownThread } from '../../src/template/compartment.js';
import { Campaign, type Failure } from './campaign.js';
import { describeStep } from './steps.js';
import { describeTally, neverSeen } from './tally.js';

const USAGE = `Usage: npm run fuzz -- [--histories N] [--seed S] [--minutes M] [--no-shrink] [--skip-crashes]
       npm run fuzz -- --replay FILE

Random histories of changes, renders, reviews, refusals and accidents: every render must equal a cold one and the answer
key, byte for byte, and run exactly the instances whose observed inputs changed. History number i has the seed S + i;
--histories 1 --seed S runs one again. Stops at the first difference, shrinks it, prints it and saves it as fuzz-S.json, which
--replay runs again, whatever the seeds stand for by then. Exit code 1 then. --skip-crashes continues after a history in which the
engine throws, to look for a difference.`;

/** Fewer histories may miss a kind of step by chance. */
const ENOUGH_FOR_ALL = 200;
const PROGRESS_EVERY_MS = 10_000;

interface Options {
  readonly histories: number;
  readonly seed: number;
  readonly minutes: number;
  readonly shrinks: boolean;
  readonly skipsCrashes: boolean;
  readonly replay: string | undefined;
}

process.exitCode = main();

function main(): number {
  const options = readOptions();
  if (options === undefined) {
    console.error(USAGE);
    return 2;
  }
  lockdownThread();
  const campaign = new Campaign(createCompartment());
  const started = performance.now();
  const failure =
    options.replay === undefined ? runAll(campaign, options) : campaign.replay(readHistory(options.replay));
  if (failure !== undefined) printFailure(failure);
  if (failure !== undefined && options.replay === undefined) save(failure);
  console.log(describeTally(campaign.tally));
  const { histories, commits, reviews, executions } = campaign.tally;
  console.log(`${((histories * 1_000) / (performance.now() - started)).toFixed(1)} histories a second`);
  const missing = failure === undefined && histories >= ENOUGH_FOR_ALL ? neverSeen(campaign.tally) : [];
  if (missing.length > 0) console.log(`nothing is proved about what never came up: ${missing.join(', ')}`);
  const differences = failure === undefined ? 0 : 1;
  console.log(
    `${histories} histories, ${commits} commits, ${reviews} reviews, ${executions} executions compared, ${differences} differences`,
  );
  return differences + missing.length === 0 ? 0 : 1;
}

function runAll(campaign: Campaign, options: Options): Failure | undefined {
  const { histories, seed, minutes, shrinks, skipsCrashes } = options;
  console.log(`fuzz: seed ${seed}`);
  const started = performance.now();
  let printed = started;
  for (let at = 0; at < histories; at++) {
    const failure = campaign.run(seed + at, shrinks);
    if (failure?.kind === 'crash' && skipsCrashes) console.error(`skipped a crash at seed ${failure.seed}`);
    else if (failure !== undefined) return failure;
    const now = performance.now();
    if (now - started > minutes * 60_000) return undefined;
    if (now - printed < PROGRESS_EVERY_MS) continue;
    printed = now;
    console.error(`${at + 1} histories, ${campaign.tally.commits} commits`);
  }
  return undefined;
}

function printFailure({ kind, seed, message, config, steps }: Failure): void {
  // The parts of a key are joined by NUL, which makes a binary file of a log.
  const text = message.replaceAll('\0', ' ');
  const replay = `npm run fuzz -- --histories 1 --seed ${seed}`;
  console.log(`\n${kind.toUpperCase()} in the history of seed ${seed} (${replay}):\n${text}\n`);
  console.log('components:');
  for (const { name, kind, sources, group, names, when } of config.components) {
    const gates = when === undefined ? '' : `, when there is ${when.join(' or ')}`;
    console.log(
      `  ${name}: ${kind} of ${sources?.join('+') ?? 'what bindings give'} in ${group}, reads ${names.other} and ${names.producer}${gates}`,
    );
  }
  if (config.limit !== undefined) console.log(`  an output fails beyond ${config.limit} hosts`);
  console.log('steps:');
  steps.forEach((step, at) => console.log(`  ${at + 1}. ${describeStep(step)}`));
  console.log('');
}

type SavedHistory = Pick<Failure, 'seed' | 'config' | 'steps'>;

function save({ seed, config, steps }: Failure): void {
  const file = `fuzz-${seed}.json`;
  writeFileSync(file, `${JSON.stringify({ seed, config, steps } satisfies SavedHistory, null, 1)}\n`);
  console.log(`saved: npm run fuzz -- --replay ${file}\n`);
}

function readHistory(file: string): SavedHistory {
  return JSON.parse(readFileSync(file, 'utf8')) as SavedHistory;
}

function readOptions(): Options | undefined {
  try {
    const { values } = parseArgs({
      options: {
        histories: { type: 'string' },
        seed: { type: 'string' },
        minutes: { type: 'string' },
        'no-shrink': { type: 'boolean' },
        'skip-crashes': { type: 'boolean' },
        replay: { type: 'string' },
      },
    });
    const minutes = numberOf(values.minutes, Infinity);
    const histories = numberOf(values.histories, values.minutes === undefined ? 2_000 : Infinity);
    const seed = numberOf(values.seed, 1);
    const shrinks = values['no-shrink'] !== true;
    return { histories, seed, minutes, shrinks, skipsCrashes: values['skip-crashes'] === true, replay: values.replay };
  } catch {
    return undefined;
  }
}

function numberOf(text: string | undefined, otherwise: number): number {
  if (text === undefined) return otherwise;
  if (!/^\d+(\.\d+)?$/.test(text)) throw new Error(`${text} is no number`);
  return Number(text);
}
