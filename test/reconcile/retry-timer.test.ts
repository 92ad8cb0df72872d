import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { RetryTimer } from '../../src/reconcile/retry-timer.js';
import { Backoff } from '../../src/util/backoff.js';

let runs;
let timer;
beforeEach(() => {
  jest.useFakeTimers();
  runs = [];
  timer = new RetryTimer((skipsDebounce) => runs.push(skipsDebounce), new Backoff({ firstMs: 1_000, maxMs: 4_000 }));
});
afterEach(() => void jest.useRealTimers());

describe('a retry timer', () => {
  it('runs an immediate retry synchronously, and none without a request', () => {
    for (const retry of ['now', 'debounced', undefined]) timer.schedule({ retry });
    expect([runs, timer.isPending]).toEqual([[true, false], false]);
  });

  it('doubles the delay until a success, which another result does not replace', () => {
    const fail = () => timer.schedule({ retry: 'backoff' });
    expect([fail(), fail()]).toEqual([1_000, 2_000]);
    timer.schedule({ retry: { afterMs: 10 } });
    expect([fail(), fail()]).toEqual([4_000, 4_000]);
    timer.schedule({ succeeded: true });
    expect(fail()).toBe(1_000);
  });

  it('keeps only the last retry', () => {
    timer.schedule({ retry: 'backoff' });
    timer.schedule({ retry: { afterMs: 5_000 } });
    jest.advanceTimersByTime(4_999);
    expect([runs, timer.isPending]).toEqual([[], true]);
    jest.runAllTimers();
    expect([runs, timer.isPending]).toEqual([[true], false]);
  });

  it('waits for a time beyond the range of a timer', () => {
    const waitMs = 40 * 86_400_000;
    timer.schedule({ retry: { at: Date.now() + waitMs } });
    jest.advanceTimersByTime(waitMs - 1);
    expect(runs).toEqual([]);
    jest.advanceTimersByTime(1);
    expect(runs).toEqual([false]);
  });
});
