import { Command } from 'commander';
import { positive } from '../support/whole-number.js';
import { type CampaignOptions, REQUESTS_PER_HOST, runCampaign } from './campaign.js';
import { type ConversationOptions, runConversations } from './conversations/campaign.js';
import { EXCHANGES_PER_CONVERSATION } from './conversations/scripts.js';
import { findNginx } from './nginx.js';

const command = new Command('npm run nginx --')
  .description('Compares the routes, redirects and messages of an ingress-nginx class with those of a real NGINX.')
  .option('--hosts <n>', `hosts to generate, with ${REQUESTS_PER_HOST} requests each`, positive, 2000)
  .option('--conversations <n>', `conversations, with ${EXCHANGES_PER_CONVERSATION} requests each`, positive, 1000)
  .option('--seed <n>', 'seed of the first host and conversation', positive, 1);
const options = command.parse().opts<CampaignOptions & ConversationOptions>();
if (findNginx() === undefined) command.error('nginx is not on PATH. On Debian, install the package nginx.');

console.log(`nginx: seed ${options.seed}`);
const counts = await runCampaign({ ...options, onViolation: console.log });
for (const [result, count] of await runConversations({ ...options, onViolation: console.log }))
  counts.set(result, (counts.get(result) ?? 0) + count);
for (const [result, count] of [...counts].sort()) console.log(`${String(count).padStart(7)} ${result}`);
console.log(`${counts.get('violation') ?? 0} violations in ${Math.round(process.uptime())} s`);
process.exitCode = Number(counts.has('violation'));
