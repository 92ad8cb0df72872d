import { describeHelmUpgrade } from './helm-upgrade.js';
import { ROLLBACK_RELEASES } from './setup/released.js';

for (const release of ROLLBACK_RELEASES) describeHelmUpgrade(release);
