import { expect, it } from '@jest/globals';
import { runCampaign } from './campaign.js';

it('warns of each request that gets worse, and of no other', async () => {
  const violations: string[] = [];
  const tally = await runCampaign({ seed: 1, histories: 40, onViolation: (text) => violations.push(text) });
  expect(violations).toEqual([]);
  const warnings = ['takes the host', 'failure', 'over TLS', 'for other hosts', 'access rule without effect'];
  const cases = [...warnings.map((kind) => `warnings: ${kind}`), 'upgrades: held', 'upgrades: none'];
  expect(cases.filter((name) => tally.count(name) === 0)).toEqual([]);
}, 300_000);
