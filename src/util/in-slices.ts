import { setImmediate } from 'node:timers/promises';

/** How long synchronous work may keep the event loop from other work. */
const SLICE_MS = 4;

/** Up to this length, writing a file synchronously takes a fraction of the time of the round trips to the thread pool. */
export const SMALL_FILE_LENGTH = 256 * 1024;

/** Works through the items in order, and yields to the event loop every few milliseconds. */
export async function inSlices<T>(items: readonly T[], work: (item: T) => Promise<void> | void): Promise<void> {
  let sliceEnd = performance.now() + SLICE_MS;
  for (const item of items) {
    await work(item);
    if (performance.now() < sliceEnd) continue;
    await setImmediate();
    sliceEnd = performance.now() + SLICE_MS;
  }
}
