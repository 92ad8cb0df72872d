import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { packageRoot } from '../../../src/util/package-root.js';

it('only its own command loads the playground, so it is never part of serve', () => {
  const source = join(packageRoot(), 'src');
  const importers = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && /'\.[^']*\/playground\//.test(readFileSync(join(source, file), 'utf8')),
  );
  expect(importers).toEqual(['cli/commands/playground.ts']);
});
