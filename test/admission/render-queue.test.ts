import { describe, expect, it, jest } from '@jest/globals';
import { setImmediate } from 'node:timers/promises';
import { RenderQueue } from '../../src/admission/render-queue.js';
import { ReviewProgress } from '../../src/admission/review-queue.js';

/** A queue whose render thread replies only when the test says so. */
function openQueue() {
  const requests = [];
  const host = {
    checksPrepared: () => Promise.resolve(),
    review: (body) => new Promise((resolve) => requests.push({ body, resolve })),
    tell: jest.fn(),
  };
  const queue = new RenderQueue(host, { own: () => [] }, { version: 0 }, { renderTimeoutMs: 1000 });

  async function startReview(user) {
    const deadline = performance.now() + 60_000;
    const entry = { user, namespace: user, deadline, progress: new ReviewProgress(), beginWait: () => jest.fn() };
    const { signal } = new AbortController();
    void queue.render({ user, deadline, entry, signal, reviewed: { change: { name: user } } });
    await setImmediate();
  }

  async function reply(kind) {
    const { body, resolve } = requests.at(-1);
    resolve({ render: { kind, session: body.session ?? requests.length } });
    await setImmediate();
  }

  return { startReview, reply, tell: host.tell, running: () => requests.at(-1).body };
}

describe('the job of a render that has paused', () => {
  it('lasts for many slices, and ends when another review arrives', async () => {
    const { startReview, reply, tell, running } = openQueue();
    await startReview('operator');
    await reply('paused');
    expect(running()).toMatchObject({ continues: true, runsUntil: expect.any(Number) });
    expect(tell).not.toHaveBeenCalled();

    await startReview('developer');
    expect(tell.mock.calls).toEqual([['preempt', null]]);
    await reply('paused');
    expect(running().change.name).toBe('developer');
  });

  it('lasts for one slice while another review waits', async () => {
    const { startReview, reply, running } = openQueue();
    const users = ['first', 'second', 'third'];
    for (const user of users) await startReview(user);
    while (!running().continues) await reply('paused');
    expect(running()).not.toHaveProperty('runsUntil');
  });

  it('needs no message once the render has ended', async () => {
    const { startReview, reply, tell, running } = openQueue();
    await startReview('operator');
    await reply('paused');
    await reply('rendered');

    await startReview('developer');
    expect(running().change.name).toBe('developer');
    expect(tell).not.toHaveBeenCalled();
  });
});
