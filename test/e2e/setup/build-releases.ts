// Builds the earlier releases ahead of the upgrade tests, which would otherwise do so within their time limits.
import { buildRelease, RELEASES } from './released.js';

for (const release of RELEASES) process.stdout.write(`${buildRelease(release)}\n`);
