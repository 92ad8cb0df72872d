// npm run golden -- [--update] [NAME...]
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createPatch } from 'diff';
import { caseNames, CASES, readCase } from './case-file.js';
import { GoldenRenderer } from './renderer.js';

const { values, positionals } = parseArgs({ options: { update: { type: 'boolean' } }, allowPositionals: true });
const names = caseNames().filter((name) => positionals.length === 0 || positionals.some((one) => name.includes(one)));
if (names.length === 0) throw new Error(`no case in ${CASES} matches ${positionals.join(' or ')}`);

const renderer = new GoldenRenderer();
const failed = new Set<string>();
let updated = 0;
for (const name of names) {
  const path = join(CASES, `${name}.out`);
  const expected = existsSync(path) ? readFileSync(path, 'utf8') : '';
  try {
    const { text, refusals } = await renderer.run(readCase(name));
    if (text !== expected && values.update) {
      writeFileSync(path, text);
      updated++;
    } else if (text !== expected) {
      console.log(createPatch(`${name}.out`, expected, text, 'expected', 'rendered', { context: 2 }));
      failed.add(name);
    }
    if (refusals.length > 0) throw new Error(refusals.join('\n  '));
  } catch (error) {
    console.error(`${name}: ${error.message}`, ...(error.failures ?? []));
    failed.add(name);
  }
}
await renderer.close();
console.log(`${names.length} cases, ${updated} updated, ${failed.size} failed ${[...failed].join(' ')}`.trim());
if (failed.size > 0) process.exitCode = 1;
