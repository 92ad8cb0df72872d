import { expect, it } from '@jest/globals';
import { runCampaign } from './campaign.js';

it('gives the verdict of a replica that has caught up, or a retry', async () => {
  const { counts, difference } = await runCampaign(1, 12);
  expect(difference).toBeUndefined();
  expect(Math.min(counts.allowed, counts.denied)).toBeGreaterThan(0);
  expect(counts.retried).toBeLessThan(counts.behind / 2);
}, 120_000);
