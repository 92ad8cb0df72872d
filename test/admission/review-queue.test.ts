import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { unjudged } from '../../src/admission/verdict.js';
import { RetryDelays } from '../../src/admission/retry-delays.js';
import { ReviewQueue } from '../../src/admission/review-queue.js';
import { ReviewProgress } from '../../src/admission/review-queue.js';
import { FairQueue } from '../../src/admission/fair-queue.js';
import { Random } from '../fuzz/random.js';

const BUDGET_MS = 8_000;
const PASSED = { kind: 'allowed', reason: 'passed' };

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const times = (length, make) => Array.from({ length }, (_, at) => make(at));
const passed = (results) => results.filter(({ kind }) => kind === 'allowed');

/** A queue in front of one resource, on a simulated clock. */
function simulation({ concurrency = 1, limit = 256, seed = 1 } = {}) {
  const reviews = new ReviewQueue(limit);
  const random = new Random(seed);
  const delays = new RetryDelays(() => random.int(1_000) / 1_000);
  const queue = new FairQueue(concurrency, (job) => sleep(job.costMs).then(job.finish));
  let objects = 0;

  async function review({ user = 'ci', namespace = 'shop', costMs, budgetMs = BUDGET_MS, name = `o${objects++}` }) {
    const receivedAt = performance.now();
    const deadline = receivedAt + budgetMs;
    const withDelay = delays.open(user, name);
    const entry = reviews.add({ user, namespace, receivedAt, deadline, progress: new ReviewProgress() });
    const job = { entry, costMs };
    if (!entry.signal.aborted) {
      await new Promise((resolve) => {
        job.finish = resolve;
        entry.signal.addEventListener('abort', resolve);
        queue.add(job);
      });
    }
    queue.remove(job);
    entry.done();
    const verdict = entry.shedAs ?? (performance.now() <= deadline ? PASSED : unjudged('late', ''));
    return { ...withDelay(verdict), ms: performance.now() - receivedAt };
  }

  /** As client-go does it: ten retries, each after the delay that the answer names. */
  async function write(change) {
    const name = `o${objects++}`;
    for (let retries = 0; ; retries++) {
      const answer = await review({ ...change, name });
      if (answer.kind === 'allowed' || retries === 10) return { ...answer, endedAt: performance.now() };
      await sleep(answer.retryAfterSeconds * 1000);
    }
  }
  return { reviews, review, write };
}

/** Sends at a fixed rate, however slowly the answers come. */
function stream(perSecond, seconds, send) {
  return times(perSecond * seconds, (at) => sleep((at * 1000) / perSecond).then(() => send(at)));
}

async function finished(...groups) {
  await jest.runAllTimersAsync();
  return Promise.all(groups.map((group) => Promise.all(group)));
}

describe('clients that retry as client-go does', () => {
  it.each([
    ['1,000 quick writes', 1_000, () => ({ costMs: 20 })],
    ['600 slower writes', 600, () => ({ costMs: 250 })],
    ['85 writes of one second', 85, () => ({ costMs: 1_000 })],
    ['100 writes of two seconds', 100, () => ({ costMs: 2_000 })],
    ['one write in each of 500 namespaces', 500, (at) => ({ costMs: 100, namespace: `preview-${at}` })],
    ['one write from each of 500 users', 500, (at) => ({ costMs: 100, user: `user-${at}` })],
    ['three bursts at once', 900, (at) => ({ costMs: 100, user: `user-${at % 3}` })],
  ])('lose none of %s, and leave the server little idle time', async (_, count, changeOf) => {
    const { write, reviews } = simulation();
    const started = performance.now();
    const [writes] = await finished(times(count, (at) => write(changeOf(at))));
    expect(passed(writes)).toHaveLength(count);
    const workMs = count * changeOf(0).costMs;
    expect(Math.max(...writes.map(({ endedAt }) => endedAt)) - started).toBeLessThan(1.5 * workMs + 10_000);
    expect(reviews.entries.size).toBe(0);
  });

  it("are spread over the time of their own backlog, and not of another user's", async () => {
    const { review } = simulation();
    const burst = times(100, () => review({ costMs: 7_000 }));
    const [[, ...shed], [lone]] = await finished(burst, [review({ user: 'developer', costMs: 10 })]);
    expect(new Set(shed.map(({ retryAfterSeconds }) => retryAfterSeconds)).size).toBeGreaterThan(15);
    expect(lone).toMatchObject({ reason: 'overload', busy: {} });
    expect(lone.retryAfterSeconds).toBeLessThanOrEqual(2);
  });
});

describe.each([2, 5])('at %d times its capacity, the queue', (factor) => {
  it.each([1, 3])('keeps %d concurrency busy, and only with reviews that finish in time', async (concurrency) => {
    const { review } = simulation({ concurrency });
    const [reviews] = await finished(stream(2 * factor * concurrency, 30, () => review({ costMs: 500 })));
    expect(passed(reviews).length).toBeGreaterThanOrEqual(60 * concurrency);
    expect(reviews.filter(({ reason }) => reason === 'late')).toEqual([]);
  });

  it.each([
    ['another user, beside one namespace', { user: 'developer' }, () => 'shop'],
    ['another user, beside many namespaces', { user: 'developer' }, (at) => `preview-${at}`],
    ['another namespace of the same user', { namespace: 'quiet' }, () => 'shop'],
  ])('lets %s wait for the running review only', async (_, sender, namespaceOf) => {
    const { review } = simulation();
    const [, quiet] = await finished(
      stream(2 * factor, 30, (at) => review({ costMs: 500, namespace: namespaceOf(at) })),
      stream(0.4, 30, () => review({ ...sender, costMs: 500 })),
    );
    expect(passed(quiet)).toEqual(quiet);
    expect(Math.max(...quiet.map(({ ms }) => ms))).toBeLessThanOrEqual(1_000);
  });
});

describe('the queue', () => {
  it('shares time, not jobs', async () => {
    const { review } = simulation();
    const [slow, quick] = await finished(
      stream(20, 30, () => review({ user: 'slow', costMs: 1_000 })),
      stream(20, 30, () => review({ user: 'quick', costMs: 100 })),
    );
    expect(passed(quick).length).toBeGreaterThan(7 * passed(slow).length);
  });

  it('does not starve a user with a backlog for a stream of new users', async () => {
    const { review } = simulation();
    const burst = times(5, () => review({ costMs: 100 }));
    const [answers] = await finished(
      burst,
      stream(10, 30, (at) => review({ user: `user-${at}`, costMs: 100 })),
    );
    expect(passed(answers)).toHaveLength(5);
  });

  it('sheds nothing of a burst that fits, however slow the reviews before it were', async () => {
    const { review } = simulation();
    await finished(stream(1, 8, () => review({ costMs: 3_000 })));
    const [burst] = await finished(times(200, (at) => review({ costMs: at < 8 ? 80 : 20 })));
    expect(passed(burst)).toHaveLength(200);
  });

  it('runs the review with the earlier deadline first', async () => {
    const { review } = simulation();
    const [[, newer, older]] = await finished(
      [8_000, 8_000, 4_000].map((budgetMs) => review({ costMs: 100, budgetMs })),
    );
    expect([older.ms, newer.ms]).toEqual([200, 300]);
  });

  it('evicts the newest review of the largest user and namespace when it is full', async () => {
    const { review } = simulation({ limit: 10 });
    const [large, small, other] = await finished(
      times(7, () => review({ namespace: 'large', costMs: 10 })),
      times(3, () => review({ namespace: 'small', costMs: 10 })),
      times(2, () => review({ user: 'developer', costMs: 10 })),
    );
    expect([passed(small).length, passed(other).length]).toEqual([3, 2]);
    expect(large.map(({ reason }) => reason)).toEqual([...times(5, () => 'passed'), 'queue-full', 'queue-full']);
    expect(large.at(-1).busy).toEqual({ busyUser: 'ci', busyNamespace: 'large' });
  });
});
