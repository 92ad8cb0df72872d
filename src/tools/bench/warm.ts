import type { ObjectChange } from '../../render/protocol/objects.js';
import type { Driver } from './driver.js';
import type { Progress } from './progress.js';
import type { Sample } from './report.js';

const WARM_UP_RUNS = 2;

export interface WarmPlan {
  /** The objects that may be changed. */
  readonly objects: readonly ObjectChange[];
  readonly isReviewed: boolean;
  readonly runs: number;
}

export class WarmSamples {
  readonly unchanged: Sample[] = [];
  readonly oneChange: Sample[] = [];
  readonly review: Sample[] = [];
  readonly scopedCheck: Sample[] = [];
  readonly notes = new Set<string>();
}

/** Each run removes an object and measures adding it back, which works for any kind. */
export async function measureWarm(driver: Driver, plan: WarmPlan, progress: Progress): Promise<WarmSamples> {
  const { runs, isReviewed } = plan;
  progress.start('changes and reviews', runs);
  const objects = await pickObjects(driver, plan);
  const kept = new WarmSamples();
  if (objects.length === 0)
    kept.notes.add('No object of the changed resource affects the output. Choose another with --change.');
  else if (!isReviewed) kept.notes.add('The webhook does not review the changed resource.');
  for (let run = -WARM_UP_RUNS; run < runs; run++) {
    const samples = run < 0 ? new WarmSamples() : kept;
    samples.unchanged.push(await driver.apply([]));
    const object = objects.at(run % objects.length);
    if (object === undefined) continue;
    await driver.apply([{ ...object, text: undefined }]);
    if (isReviewed) await sampleReview(driver, object, samples);
    samples.oneChange.push(await driver.apply([object]));
    progress.update(Math.max(0, run + 1), runs);
  }
  return kept;
}

/** Takes from each of `runs` equal slices the first object that affects the output. Others would look too fast. */
async function pickObjects(driver: Driver, { objects, runs }: WarmPlan): Promise<readonly ObjectChange[]> {
  const picked: ObjectChange[] = [];
  const size = Math.ceil(objects.length / runs);
  for (let start = 0; start < objects.length; start += size) {
    for (const object of objects.slice(start, start + size)) {
      const { unchanged } = await driver.apply([{ ...object, text: undefined }]);
      await driver.apply([object]);
      if (unchanged) continue;
      picked.push(object);
      break;
    }
  }
  return picked;
}

async function sampleReview(driver: Driver, object: ObjectChange, samples: WarmSamples): Promise<void> {
  const { verdict, plan, phasesMs, ms, executed } = await driver.review(object);
  if (verdict.kind !== 'allowed') {
    samples.notes.add(`A review was ${verdict.kind} and is not counted: ${verdict.message.split('\n')[0]}`);
    return;
  }
  samples.review.push({ ms, executed });
  if (plan?.scope === 'change') samples.scopedCheck.push({ ms: phasesMs.check });
  else if (plan !== undefined) samples.notes.add(`A review needed a check of scope "${plan.scope}" (${plan.reason}).`);
}
