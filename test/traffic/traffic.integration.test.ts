import { expect, it } from '@jest/globals';
import { runCampaign } from './campaign.js';

it('explains the answers of HAProxy, and reports an impact for each answer that changes', async () => {
  const violations: string[] = [];
  const tally = await runCampaign({ seed: 1, histories: 9, onViolation: (text) => violations.push(text) });
  expect(violations).toEqual([]);
  const cases = [
    'changed answers',
    'neutral changes',
    ...['internal', 'public'].map((address) => `${address} answers`),
    ...['an Ingress', 'a route'].map((kind) => `shared ports: moves to ${kind}`),
    ...[204, 403].map((code) => `preflights for a method with status ${code}`),
    ...[200, 400, 403, 404, 500, 503].map((code) => `status ${code}`),
  ];
  expect(cases.filter((name) => tally.count(name) === 0)).toEqual([]);
});
