// npm run manifests: rewrites every committed text file that is derived from the source.
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { ANNOTATIONS_PAGE, annotationsPage } from './annotations-page.js';
import { CLI_PAGE, cliReference } from './cli-reference.js';
import { COMPATIBILITY_PAGE, compatibilityPage } from './compatibility-page.js';
import { generatedFiles } from './install-files.js';
import { PROJECT_ROOT } from './paths.js';
import { VALUES_PAGE, valuesPage } from './values-page.js';

const files = {
  ...generatedFiles(),
  [ANNOTATIONS_PAGE]: annotationsPage(),
  [COMPATIBILITY_PAGE]: compatibilityPage(),
  [CLI_PAGE]: cliReference(),
  [VALUES_PAGE]: valuesPage(),
};
for (const [path, text] of Object.entries(files)) writeFileSync(resolve(PROJECT_ROOT, path), text);
