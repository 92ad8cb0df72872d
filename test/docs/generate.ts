import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../support/project.js';
import { cliReference } from './cli-reference.js';

writeFileSync(join(PROJECT_ROOT, 'docs/cli.md'), cliReference());
