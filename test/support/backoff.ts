import { jest } from '@jest/globals';

/**
 * Multiplies each wait with jitter, until the mocks are restored. Other callers of Math.random keep its range: the timers of
 * the Prometheus client outlive a test file, and use it as an index.
 */
export function scaleBackoff(factor: number): void {
  const { random } = Math;
  jest
    .spyOn(Math, 'random')
    .mockImplementation(() => (new Error().stack?.includes('backoffMs') ? factor - 1 : random()));
}
