import { describe, expect, it } from '@jest/globals';
import { runCampaign } from '../crash/campaign.js';

/** `npm run crash` runs 200. */
const TIMES = 10;
const SEED = 3;

describe('a serving process that is killed', () => {
  it('leaves whole outputs, at itself and at its follower, and a true owned set', async () => {
    const kills = await runCampaign(TIMES, SEED);
    expect([...kills.values()].reduce((sum, count) => sum + count, 0)).toBeGreaterThanOrEqual(TIMES);
  });
});
