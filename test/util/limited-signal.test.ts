import { once } from 'node:events';
import { orTimeout } from '../../src/util/limited-signal.js';

it.each([-5, 0, 1.5])('ends after the time that is left to a deadline, such as %d ms', async (ms) => {
  const signal = orTimeout(new AbortController().signal, ms);
  await once(signal, 'abort');
  expect(signal.reason.name).toBe('TimeoutError');
});

it("ends with the caller's signal", () => {
  const caller = new AbortController();
  const signal = orTimeout(caller.signal, 60_000);
  expect(signal.aborted).toBe(false);
  caller.abort('closed');
  expect(signal.reason).toBe('closed');
});
