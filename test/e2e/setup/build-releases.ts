// Builds the latest release ahead of the upgrade test, which would otherwise do so within its time limit.
import { buildRelease, LATEST_RELEASE } from './released.js';

process.stdout.write(`${buildRelease(LATEST_RELEASE)}\n`);
