import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../config/shipped.js';

export { packageRoot, SHIPPED_CONFIG } from '../config/shipped.js';

export function packageVersion(): string {
  return (JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as { version: string }).version;
}
