import { setTimeout } from 'node:timers/promises';

/** Milliseconds from the start of a change until a client sees it. */
export async function timeUntil(
  change: () => Promise<void>,
  isServed: () => Promise<boolean>,
  pollMs = 4,
): Promise<number> {
  const started = performance.now();
  await change();
  while (!(await isServed())) {
    if (performance.now() - started > 120_000) throw new Error('a change was not served within 2 minutes');
    await setTimeout(pollMs);
  }
  return performance.now() - started;
}
