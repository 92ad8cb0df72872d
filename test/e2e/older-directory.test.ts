import { describeCopiedConfig, describeDirectoryUpgrade } from './directory-upgrade.js';
import { OLDER_RELEASES, RELEASE_0_3 } from './setup/released.js';

for (const release of OLDER_RELEASES) describeDirectoryUpgrade(release);
describeCopiedConfig(RELEASE_0_3);
