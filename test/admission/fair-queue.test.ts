import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { FairQueue, type QueuedJob } from '../../src/admission/fair-queue.js';
import { OpenReviews } from '../../src/admission/open-reviews.js';
import { overloaded } from '../../src/admission/overload.js';

const BUDGET_MS = 8_000;

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** A queue behind the open reviews, on a simulated clock. Each job records how and when it ended. */
function simulation(seats = 1) {
  const reviews = new OpenReviews(Infinity);
  const end = (job, outcome, decision) => {
    reviews.close(job, decision);
    Object.assign(job, { outcome, ms: performance.now() - job.receivedAt, busyNamespace: decision.busyNamespace });
  };
  const queue = new FairQueue<QueuedJob & { costMs: number }>({
    seats,
    serve: async (job) => {
      await new Promise((resolve) => setTimeout(resolve, job.costMs));
      end(job, performance.now() <= job.deadline ? 'done' : 'late', { kind: 'allowed', reason: 'passed' });
      return true;
    },
    shed: (job, overload) => end(job, 'shed', overloaded('the checker', job.namespace, overload)),
  });
  const send = (namespace, costMs, budgetMs = BUDGET_MS) => {
    const receivedAt = performance.now();
    const job = { namespace, costMs, receivedAt, budgetMs, deadline: receivedAt + budgetMs };
    const overload = reviews.shedOnArrival(job);
    if (overload === undefined) {
      reviews.add(job);
      queue.add(job);
    } else end(job, 'shed', overloaded('the server', namespace, overload));
    return job;
  };
  /** Open-loop load: `tick` is called at this rate, however slowly the jobs end. */
  const run = async (perSecond, seconds, tick) => {
    for (let at = 0; at < perSecond * seconds; at++) {
      tick(at);
      await jest.advanceTimersByTimeAsync(1000 / perSecond);
    }
    await jest.advanceTimersByTimeAsync(BUDGET_MS);
  };
  return { queue, send, run };
}

const withOutcome = (jobs, wanted) => jobs.filter(({ outcome }) => outcome === wanted);

describe.each([2, 5])('at %d times its capacity, a queue', (factor) => {
  it.each([1, 3])('with %d seats works at capacity, and only on jobs that finish in time', async (seats) => {
    const { send, run } = simulation(seats);
    const jobs = [];
    await run(2 * factor * seats, 30, () => jobs.push(send('busy', 500)));
    expect(withOutcome(jobs, 'done').length).toBeGreaterThanOrEqual(60 * seats);
    expect(withOutcome(jobs, 'late')).toEqual([]);
  });

  it('sheds on arrival once a job has waited in vain, and names the busy namespace', async () => {
    const { send, run } = simulation();
    const jobs = [];
    await run(2 * factor, 30, () => jobs.push(send('busy', 500)));
    const shed = withOutcome(jobs.slice(jobs.length / 2), 'shed');
    expect(shed.filter(({ ms }) => ms === 0).length).toBeGreaterThan(shed.length * 0.7);
    expect(new Set(shed.map(({ busyNamespace }) => busyNamespace))).toEqual(new Set(['busy']));
  });

  it('lets a quiet namespace wait for the running job only', async () => {
    const { send, run } = simulation();
    const quiet = [];
    await run(2 * factor, 30, (at) => {
      send('busy', 500);
      if (at % (4 * factor + 1) === 0) quiet.push(send('quiet', 500));
    });
    expect(withOutcome(quiet, 'done')).toEqual(quiet);
    expect(Math.max(...quiet.map(({ ms }) => ms))).toBeLessThanOrEqual(1_000);
  });
});

describe('a queue', () => {
  it.each([500, 7_000])('does not shed a burst of cheap jobs for those of %d ms before a pause', async (costMs) => {
    const { send, run } = simulation();
    await run(1_000 / costMs, costMs / 50, () => send('busy', costMs));
    const burst = Array.from({ length: 200 }, () => send('other', 10));
    await jest.advanceTimersByTimeAsync(BUDGET_MS);
    expect(withOutcome(burst, 'done')).toHaveLength(200);
  });

  it('does not shed a burst that fits for its first turns, which compete with its arrival', async () => {
    const { send, run } = simulation();
    const burst = [];
    await run(200, 1, (at) => burst.push(send('shop', at < 8 ? 80 : 20)));
    expect(withOutcome(burst, 'done')).toHaveLength(200);
  });

  it('does not shed a burst that fits for a job that had less time', async () => {
    const { send, run } = simulation();
    const burst = [send('shop', 200)];
    const deletion = send('shop', 20, 150);
    await run(200, 1, () => burst.push(send('shop', 20)));
    expect(deletion.outcome).toBe('shed');
    expect(withOutcome(burst, 'done')).toEqual(burst);
  });

  it.each([
    ['a stall', (at) => (at === 0 ? 7_000 : 20)],
    ['costly jobs', (at) => (at < 400 ? 500 : 20)],
  ])('stops shedding a steady stream soon after %s', async (_, costOf) => {
    const { send, run } = simulation();
    const jobs = [];
    await run(40, 30, (at) => jobs.push(send('shop', costOf(at))));
    expect(withOutcome(jobs, 'shed')).not.toEqual([]);
    expect(withOutcome(jobs.slice(40 * 16), 'shed')).toEqual([]);
  });

  it("does not shed a burst for another namespace's overload", async () => {
    const { send, run } = simulation();
    const burst = [];
    await run(10, 30, (at) => {
      send('busy', 500);
      if (at === 200) burst.push(...Array.from({ length: 100 }, () => send('shop', 20)));
    });
    expect(withOutcome(burst, 'done')).toHaveLength(100);
  });

  it('shares time, not turns', async () => {
    const { send, run } = simulation();
    const [slow, quick] = [[], []];
    await run(20, 30, () => (slow.push(send('slow', 1_000)), quick.push(send('quick', 100))));
    expect(withOutcome(quick, 'done').length).toBeGreaterThan(7 * withOutcome(slow, 'done').length);
  });

  it('sheds nothing of a burst that fits, even after a pause', async () => {
    const { send, run } = simulation();
    await run(1, 8, (at) => send('shop', at === 7 ? 3_000 : 20));
    const jobs = Array.from({ length: 200 }, () => send('shop', 20));
    await jest.advanceTimersByTimeAsync(BUDGET_MS);
    expect(withOutcome(jobs, 'done')).toHaveLength(200);
  });

  it('starts a job when it is idle, however slow the last ones were', async () => {
    const { send, run } = simulation();
    await run(0.1, 60, () => send('shop', 7_900));
    const job = send('shop', 10);
    await jest.advanceTimersByTimeAsync(10);
    expect(job.outcome).toBe('done');
  });

  it('runs the next step of an older review first, and not a job that was removed', async () => {
    const { queue, send } = simulation();
    const [, removed, newer] = [send('shop', 100), send('shop', 100), send('shop', 100)];
    const older = send('shop', 100, 4_000);
    queue.remove(removed);
    await jest.advanceTimersByTimeAsync(200);
    expect([older.outcome, newer.outcome]).toEqual(['done', undefined]);
    await jest.advanceTimersByTimeAsync(BUDGET_MS);
    expect([newer.outcome, removed.outcome]).toEqual(['done', undefined]);
  });
});

it('admission.queueLength keeps places for namespaces with few reviews', () => {
  const reviews = new OpenReviews(100);
  const fill = (namespace) => {
    const before = reviews.size;
    while (reviews.overloadFor(namespace) === undefined) reviews.add({ namespace, receivedAt: 0 });
    return reviews.size - before;
  };
  expect([fill('busy'), fill('quiet')]).toEqual([90, 10]);
  expect(reviews.overloadFor('third')).toEqual({ busyNamespace: 'busy' });
});
