import { getHeapStatistics } from 'node:v8';
import type { ProgressBuffer } from '../protocol/progress.js';
import { collectGarbage } from '../../util/heap-tuning.js';
import { RenderStopped } from '../stages/template-fault.js';

const MIB = 1024 * 1024;
/** The share of the limit that may be in use after a collection. Above it, the next collection would follow at once. */
const MAX_LIVE_SHARE = 0.9;

/** Reports the heap use, and throws RenderStopped with a clear message before V8 would kill the thread. */
export function stopOverLimit(progress: ProgressBuffer, limitBytes: number): void {
  let used = getHeapStatistics().used_heap_size;
  progress.heap(used / MIB);
  if (used <= limitBytes) return;
  // Garbage from earlier renders must not count against this one.
  collectGarbage();
  used = getHeapStatistics().used_heap_size;
  if (used <= limitBytes * MAX_LIVE_SHARE) return;
  throw new RenderStopped(
    'heap',
    `the render uses ${Math.round(used / MIB)} MiB of heap, more than its limit allows; raise render.heap and the container's memory`,
  );
}
