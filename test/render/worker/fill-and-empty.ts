import { setTimeout } from 'node:timers/promises';
import { cluster } from '../../../bench/data.js';
import { changesOf, fedRenderer, reconcile, type TemplateWorld, templateWorld } from '../../../bench/engine.js';
import { collectGarbage } from '../../../bench/statistics.js';
import type { ObjectChange } from '../../../src/render/protocol/objects.js';

/** Entry of a process that prints its heap, in bytes, before so many Ingresses were rendered and after all were deleted again. */
const stored = changesOf(cluster(Number(process.argv[2])));
const deleted = stored.map((change): ObjectChange => ({ ...change, text: undefined }));
const world = templateWorld();

async function fillAndEmpty(world: TemplateWorld): Promise<readonly [number, number]> {
  const renderer = fedRenderer(world, 0);
  const render = (changes: readonly ObjectChange[]): Promise<number> => {
    renderer.stores.apply(changes);
    renderer.renders.release(reconcile(renderer).render);
    renderer.finish();
    return heapInUse();
  };
  const before = await render(deleted);
  await render(stored);
  return [before, await render(deleted)];
}

/** Code that is being optimized in another thread holds what it was called with: there is less to be seen some turns later. */
async function heapInUse(): Promise<number> {
  let least = Infinity;
  for (let turn = 0; turn < 10; turn++) {
    await setTimeout(10);
    collectGarbage();
    least = Math.min(least, process.memoryUsage().heapUsed);
  }
  return least;
}

// What the engine compiles, and learns of our objects, is there after the first time.
await fillAndEmpty(world);
console.log(JSON.stringify(await fillAndEmpty(world)));
