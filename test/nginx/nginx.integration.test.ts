import { expect, it } from '@jest/globals';
import { runCampaign } from './campaign.js';
import { runConversations } from './conversations/campaign.js';
import { findNginx } from './nginx.js';

(findNginx() === undefined ? it.skip : it)(
  'routes, rewrites, redirects and picks certificates as NGINX does',
  async () => {
    const violations: string[] = [];
    const counts = await runCampaign({ seed: 1, hosts: 150, onViolation: (text) => violations.push(text) });
    expect(violations).toEqual([]);
    const results = ['200 with a rewrite', 200, 301, 302, 308, 403, 404, 503].map((status) => `same ${status}`);
    expect(results.filter((result) => !counts.has(result))).toEqual([]);
    expect(['first', 'opaque', 'invalid'].filter((name) => !counts.has(`same certificate: ${name}`))).toEqual([]);
    const same = results.reduce((sum, result) => sum + (counts.get(result) ?? 0), 0);
    expect(same).toBeGreaterThan(2700);
  },
);

(findNginx() === undefined ? it.skip : it)('passes bodies, headers and cookies as NGINX does', async () => {
  const violations: string[] = [];
  const counts = await runConversations({ seed: 1, conversations: 100, onViolation: (text) => violations.push(text) });
  expect(violations).toEqual([]);
  const results = [200, 201, 204, 302, 304, 404, 418, 500].map((status) => `same exchange with ${status}`);
  expect(results.filter((result) => !counts.has(result))).toEqual([]);
});
