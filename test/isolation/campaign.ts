import { Random } from '../fuzz/random.js';
import { HostileObjects } from './hostile-objects.js';
import { makeKeys } from './keys.js';
import { times } from './objects.js';
import { STEP_NAMES, type StepName, STEPS } from './steps.js';
import { Tally } from './tally.js';
import { Violation } from './violation.js';
import { World, type WorldOptions } from './world.js';

export interface CampaignOptions extends Pick<WorldOptions, 'root' | 'telemetry' | 'listeners'> {
  readonly histories: number;
  readonly seed: number;
  readonly jobs: number;
  /** The only step of every history. With `each`, a history ends with the step that its seed selects. */
  readonly step?: StepName | 'each';
  readonly keepGoing?: boolean;
  /** Every installation has a shared Gateway. Otherwise that of every second job has. */
  readonly sharedGateway?: boolean;
  onHistory(tally: Tally): void;
  onViolation(report: string): void;
}

const WEIGHTS = Object.fromEntries(STEP_NAMES.map((name) => [name, STEPS[name].weight])) as Record<StepName, number>;

/** Runs the histories with the seeds from `seed` on. Each job has its own installation and a range of the seeds. */
export async function runCampaign(options: CampaignOptions): Promise<Tally> {
  const { histories, seed } = options;
  const jobs = Math.min(options.jobs, histories);
  const shared = { ...options, keys: await makeKeys(), tally: new Tally() };
  const start = (job: number): number => seed + Math.floor((job * histories) / jobs);
  await Promise.all(
    times(jobs, async (job) => {
      const own = { ...shared, hasSharedGateway: options.sharedGateway === true || job % 2 === 1 };
      for (let next = start(job); next < start(job + 1) && !isOver(own);)
        next = await runInstallation(own, next, start(job + 1));
    }),
  );
  return shared.tally;
}

function isOver({ tally, keepGoing }: CampaignOptions & WorldOptions): boolean {
  return tally.count('violations') > 0 && keepGoing !== true;
}

/** Runs histories on one installation until a violation spoils it. Returns the next seed. */
async function runInstallation(options: CampaignOptions & WorldOptions, first: number, end: number): Promise<number> {
  const world = await World.open(options);
  let next = first;
  try {
    await world.start();
    while (next < end && !isOver(options)) {
      await runHistory(world, next++, options);
      options.tally.add('histories');
      options.onHistory(options.tally);
    }
    await world.finish();
  } catch (error) {
    const details = [...world.trace, 'The logs end with:', world.installation.logs()].join('\n');
    if (!(error instanceof Violation))
      throw new Error(`the test failed in ${world.origin}:\n${details}`, { cause: error });
    options.tally.add('violations');
    const kind = world.installation.hasCrashed ? 'CRASH with a violation' : 'VIOLATION';
    const heading = `${kind} of ${error.property} in ${world.origin}: ${error.message}`;
    options.onViolation([heading, ...replayHints(options, first, next), details].join('\n'));
    // A violation at the start would only repeat.
    if (next === first) return end;
  } finally {
    world.close();
  }
  return next;
}

async function runHistory(world: World, seed: number, { step, tally }: CampaignOptions & WorldOptions): Promise<void> {
  const random = new Random(seed);
  let names = 0;
  const hostile = new HostileObjects(random, world.keys, world.network, world.hasSharedGateway);
  const context = { world, random, hostile, newName: () => `s${seed}-${++names}` };
  const steps =
    step === undefined || step === 'each' ? times(1 + random.int(2), () => random.weighted(WEIGHTS)) : [step];
  if (step === 'each') steps.push(STEP_NAMES[seed % STEP_NAMES.length] as StepName);
  world.origin = `history ${seed}`;
  world.trace = ['reset'];
  // Every history starts with some hostile objects, which are published together with the reset.
  await world.reset(times(random.int(5), () => hostile.any()));
  for (const name of steps) {
    world.trace.push(name);
    await STEPS[name].run(context);
    tally.add(`step ${name}`);
  }
}

function replayHints(options: CampaignOptions & WorldOptions, first: number, next: number): string[] {
  const { step, listeners, telemetry, hasSharedGateway } = options;
  const command = (seed: number): string =>
    `npm run isolation -- --seed ${seed} --histories ${Math.max(1, next - seed)} --jobs 1 --listeners ${listeners}` +
    (step === undefined ? '' : ` --step ${step}`) +
    (hasSharedGateway ? ' --shared-gateway' : '') +
    (telemetry === true ? ' --telemetry' : '');
  const last = Math.max(first, next - 1);
  return [`Replay: ${command(last)}`, ...(last > first ? [`With the histories before it: ${command(first)}`] : [])];
}
