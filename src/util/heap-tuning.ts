import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * In use a heap grows by half before it is collected. V8's own bound is four times what lives: right for a cold render, which
 * needs the room, and at 10,000 Ingresses 300 MB that nobody needs afterwards.
 */
const GROWTH_PERCENT = 50;

let collect: (() => void) | undefined;

/** After the first render: gives back what it has left in this thread's heap, and keeps the heaps of the process small. */
export function tuneHeap(): void {
  setFlagsFromString(`--heap-growing-percent=${GROWTH_PERCENT}`);
  collectGarbage();
}

export function collectGarbage(): void {
  if (collect === undefined) {
    // V8 offers its collector to contexts that are made while this is set. It stays set: flags are those of the process, and
    // another thread may be just about to make its own.
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
  }
  collect();
}
