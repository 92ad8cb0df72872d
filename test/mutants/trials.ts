import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../support/project.js';
import type { AccessMutant } from './access-mutants.js';
import type { IsolationMutant } from './isolation-mutants.js';
import type { Mutant } from './mutants.js';
import type { ProjectCopy } from './project-copy.js';
import type { ScopeMutant } from './scope-mutants.js';

export const DEFAULT_SEED = 1_000;
/** A mutant may make a render endless. */
const TIMEOUT_MS = 300_000;
/** Enough for all eight batches of a search, so that a change of the generator only makes it longer. */
const ACCESS_TIMEOUT_MS = 1_800_000;

/** A mutant and the campaign that has to catch it. */
export interface Trial {
  readonly mutant: Mutant;
  /** A folder of test/. */
  readonly campaign: string;
  /** Arguments of a run that ends at the first finding. */
  readonly search: string;
  readonly timeoutMs?: number;
  /** Reads the oracle's own failure from the output. A crash or a timeout is not a finding. */
  findingIn(output: string): Finding | undefined;
}

interface Finding {
  readonly seed: number;
  readonly message: string;
  /** Arguments that repeat the failed histories, which must pass without the mutant. */
  readonly replay: string;
}

export interface Verdict {
  readonly isCaught: boolean;
  readonly reason: string;
}

interface Run {
  readonly hasPassed: boolean;
  readonly output: string;
}

export function engineTrial(mutant: Mutant, histories = 300): Trial {
  return {
    mutant,
    campaign: 'fuzz',
    search: `--seed ${mutant.seed ?? DEFAULT_SEED} --histories ${histories} --no-shrink --skip-crashes`,
    findingIn(output) {
      const [, seed, message = ''] = /^DIFFERENCE in the history of seed (\d+) .*\n.*?: (.*)/m.exec(output) ?? [];
      if (seed === undefined) return undefined;
      return { seed: Number(seed), message, replay: `--seed ${seed} --histories 1 --no-shrink` };
    },
  };
}

export function backlogTrial(mutant: Mutant): Trial {
  return {
    mutant,
    campaign: 'backlog',
    search: `--seed ${mutant.seed ?? 1} --histories 200`,
    findingIn(output) {
      const [, seed, message = ''] = /^DIFFERENCE in history (\d+): (.*)/m.exec(output) ?? [];
      return seed === undefined ? undefined : { seed: Number(seed), message, replay: `--seed ${seed} --histories 1` };
    },
  };
}

export function scopeTrial(mutant: ScopeMutant): Trial {
  return {
    mutant,
    campaign: 'differential',
    search: `--scenario ${mutant.scenario} --seed ${mutant.seed ?? DEFAULT_SEED} --changes 400`,
    findingIn(output) {
      const [, replay, seed, message = ''] = /^DIFFERENCE \((.*?--seed (\d+).*?)\): (.*)/m.exec(output) ?? [];
      return replay === undefined ? undefined : { seed: Number(seed), message, replay };
    },
  };
}

export function isolationTrial(mutant: IsolationMutant): Trial {
  const { step, properties, listeners = 7, seed: first = DEFAULT_SEED } = mutant;
  const common = `--step ${step} --listeners ${listeners} --jobs 1 --seed ${first}`;
  const violation = new RegExp(`^VIOLATION of (?:${properties.join('|')}) in (?:history (\\d+)|the start): (.*)`, 'm');
  return {
    mutant,
    campaign: 'isolation',
    search: `${common} --histories 12`,
    findingIn(output) {
      const [, seed = first, message] = violation.exec(output) ?? [];
      if (message === undefined) return undefined;
      return { seed: Number(seed), message, replay: `${common} --histories ${Number(seed) - first + 1}` };
    },
  };
}

export function accessTrial(mutant: AccessMutant): Trial {
  const { message: only, seed: first = 1 } = mutant;
  const common = '--scenario access --rounds 1';
  const pattern = only.source.replaceAll(' ', '\\s');
  return {
    mutant,
    campaign: 'isolation',
    search: `${common} --seed ${first} --histories 112 --batch-size 14 --jobs 1 --only ${pattern}`,
    timeoutMs: ACCESS_TIMEOUT_MS,
    findingIn(output) {
      const [, seed, message = ''] = /^VIOLATION of \w+ in history (\d+): (.*)/m.exec(output) ?? [];
      if (seed === undefined) return undefined;
      return { seed: Number(seed), message, replay: `${common} --seed ${seed} --histories 1` };
    },
  };
}

/** Runs without a mutant, by their command line. Many mutants are caught by the same history. */
const controls = new Map<string, Promise<Run>>();

export async function judge(copy: ProjectCopy, trial: Trial): Promise<Verdict> {
  const { mutant, campaign, search, findingIn } = trial;
  // The fuzzer saves a failed history in its working directory.
  const run = (root: string, args: string): Promise<Run> => runCampaign(root, trial, args, copy.root);
  const { output } = await copy.withMutant(mutant, () => run(copy.root, search));
  const finding = findingIn(output);
  if (finding === undefined) return { isCaught: false, reason: `${campaign} ${search} printed:\n${excerpt(output)}` };

  const command = `${campaign} ${finding.replay}`;
  const control = controls.get(command) ?? run(PROJECT_ROOT, finding.replay);
  controls.set(command, control);
  const plain = await control;
  if (!plain.hasPassed)
    return { isCaught: false, reason: `${command} also fails without the mutant:\n${excerpt(plain.output)}` };
  return { isCaught: true, reason: `seed ${finding.seed}, ${finding.message.slice(0, 160)}` };
}

function runCampaign(root: string, trial: Trial, args: string, cwd: string): Promise<Run> {
  const { campaign, timeoutMs: timeout = TIMEOUT_MS } = trial;
  const command = [join(root, 'dist/test', campaign, 'main.js'), ...args.split(' ')];
  return new Promise((resolve) => {
    execFile(process.execPath, command, { cwd, timeout, maxBuffer: Infinity }, (error, stdout, stderr) =>
      resolve({ hasPassed: error === null, output: `${stderr}\n${stdout}` }),
    );
  });
}

function excerpt(output: string): string {
  const lines = output.trim().split('\n').slice(0, 12);
  return lines.map((line) => `    ${line.slice(0, 300)}`).join('\n');
}
