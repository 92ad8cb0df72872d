import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../util/package-root.js';

export const CHART = join(packageRoot(), 'deploy', 'chart');

/** Reads a file that the chart and `rendergate manifests` share. */
export function chartFile(path: string): string {
  return readFileSync(join(CHART, path), 'utf8');
}
