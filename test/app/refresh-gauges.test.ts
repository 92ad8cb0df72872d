import { expect, it } from '@jest/globals';
import { refreshGauges } from '../../src/app/refresh-gauges.js';
import type { Runtime } from '../../src/app/runtime.js';
import { createMetrics } from '../../src/server/metrics.js';

it('tells the progress of a cold render while there is one, and then 0', async () => {
  const metrics = createMetrics();
  const host = { rooted: false, progress: { done: 7, known: 9 }, request: () => Promise.reject(new Error('lost')) };
  const runtime = { host, admission: { queueLength: 0 } } as unknown as Runtime;
  const cold = async (): Promise<string[]> =>
    (await metrics.registry.metrics()).split('\n').filter((line) => line.startsWith('rendergate_cold_render'));
  await refreshGauges(runtime, metrics);
  expect(await cold()).toEqual([expect.stringMatching(/_done 7$/), expect.stringMatching(/_known 9$/)]);
  for (const later of [{ ...runtime, host: { ...host, rooted: true } } as unknown as Runtime, undefined]) {
    await refreshGauges(runtime, metrics);
    await refreshGauges(later, metrics);
    expect(await cold()).toEqual([expect.stringMatching(/_done 0$/), expect.stringMatching(/_known 0$/)]);
  }
});
