// Builds the latest release, or with --older the others, ahead of the upgrade tests. They would otherwise do so within
// their time limits.
import { buildRelease, LATEST_RELEASE, OLDER_RELEASES } from './released.js';

const releases = process.argv.includes('--older') ? OLDER_RELEASES : [LATEST_RELEASE];
for (const release of releases) process.stdout.write(`${buildRelease(release)}\n`);
