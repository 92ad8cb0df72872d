import { getHeapStatistics } from 'node:v8';
import type { ProgressBuffer } from '../protocol/progress.js';
import { collectGarbage } from '../../util/heap-tuning.js';
import { RenderStopped } from '../stages/template-fault.js';

const MIB = 1024 * 1024;
/** So much of the limit may be in use after a collection: with more the next one would follow at once. */
const COLLECTED = 0.9;

/**
 * Notes how much heap the thread uses, and ends the render with a clear message before the engine would end the thread
 * (docs/architecture.md#threads). Throws RenderStopped.
 */
export function stopOverLimit(progress: ProgressBuffer, limitBytes: number): void {
  let used = getHeapStatistics().used_heap_size;
  progress.heap(used / MIB);
  if (used <= limitBytes) return;
  // What a render before has left counts until it is collected, and is no fault of this one.
  collectGarbage();
  used = getHeapStatistics().used_heap_size;
  if (used <= limitBytes * COLLECTED) return;
  throw new RenderStopped(
    'heap',
    `the render uses ${Math.round(used / MIB)} MiB of heap, more than its limit allows; raise render.heap and the container's memory`,
  );
}
