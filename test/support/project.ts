import { join } from 'node:path';
import { PROJECT_ROOT } from '../../scripts/generate/paths.js';

export { PROJECT_ROOT, SHIPPED_CONFIG } from '../../scripts/generate/paths.js';

/** The built command line program that real processes are started from. */
export const CLI = join(PROJECT_ROOT, 'dist/bin/rendergate.js');

/** For processes that end after a second: to optimize their code, or to keep their heap small, would take a fifth of their time. */
export const SHORT_LIVED = ['--no-opt', '--single-threaded-gc', '--min-semi-space-size=16'] as const;
