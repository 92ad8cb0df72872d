import { describeCopiedConfig, describeDirectoryUpgrade } from './directory-upgrade.js';
import { describeHelmUpgrade } from './helm-upgrade.js';
import { LATEST_RELEASE } from './setup/released.js';

describeHelmUpgrade(LATEST_RELEASE);
describeDirectoryUpgrade(LATEST_RELEASE);
describeCopiedConfig(LATEST_RELEASE);
