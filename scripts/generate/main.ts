// npm run manifests: rewrites every committed text file that is derived from the source.
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { shippedSettings } from '../../src/config/extends/base-config.js';
import { ANNOTATIONS_PAGE, annotationsPage } from './annotations-page.js';
import { CLI_PAGE, cliReference } from './cli-reference.js';
import { COMPATIBILITY_PAGE, compatibilityPage } from './compatibility-page.js';
import { generatedFiles } from './install-files.js';
import { PROJECT_ROOT } from './paths.js';
import { REASONS_PAGE, reasonsPage } from './reasons-page.js';
import { SETTINGS_MODULE, settingsModule } from './settings-module.js';
import { SETTINGS_PAGE, settingsPage } from './settings-page.js';
import { VALUES_PAGE, valuesPage } from './values-page.js';

function write(files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) writeFileSync(resolve(PROJECT_ROOT, path), text);
}

// The other generators load the shipped configuration, so its own files come first.
const settings = shippedSettings();
write({ [SETTINGS_MODULE]: await settingsModule(settings) });
write({
  [SETTINGS_PAGE]: settingsPage(settings),
  ...generatedFiles(),
  [ANNOTATIONS_PAGE]: annotationsPage(),
  [COMPATIBILITY_PAGE]: compatibilityPage(),
  [CLI_PAGE]: cliReference(),
  [REASONS_PAGE]: reasonsPage(),
  [VALUES_PAGE]: valuesPage(),
});
