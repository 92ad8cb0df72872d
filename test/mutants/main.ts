import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { findHaproxy } from '../cases/checker-shim.js';
import { PROJECT_ROOT } from '../support/project.js';
import { ISOLATION_MUTANTS, type IsolationMutant } from './isolation-mutants.js';
import { type Mutant, MUTANTS } from './mutants.js';
import { SCOPE_MUTANTS, type ScopeMutant } from './scope-mutants.js';

/** As many as `npm test` runs; most are caught by the first ten. */
const HISTORIES = 300;
const SEED = 1_000;
/** A mutant may make a render endless. */
const LONGEST_MS = 300_000;
/** Changes of one scenario in which the differential test has to find a scoping mutant. */
const CHANGES = 400;
/** Histories of one step in which the isolation test has to find a reverted fix. */
const STEP_HISTORIES = 12;

interface Run {
  readonly passed: boolean;
  readonly said: string;
}

process.exitCode = main();

/** Makes each mistake, or those that hold one of the words given, in a copy of the built program for a test to find. */
function main(): number {
  const words = process.argv.slice(2);
  const isChosen = ({ what }: Mutant): boolean => words.length === 0 || words.some((word) => what.includes(word));
  const [engine, scoping] = [MUTANTS.filter(isChosen), SCOPE_MUTANTS.filter(isChosen)];
  const isolating = ISOLATION_MUTANTS.filter(isChosen);
  if (engine.length + scoping.length + isolating.length === 0) return failed(`No mutant matches: ${words.join(', ')}`);
  const copy = mkdtempSync(join(tmpdir(), 'rendergate-mutants-'));
  try {
    for (const part of ['package.json', 'deploy', 'dist/src', 'dist/scripts', 'dist/test'])
      cpSync(join(PROJECT_ROOT, part), join(copy, part), { recursive: true });
    symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(copy, 'node_modules'), 'junction');
    // Replaces the bundle, so that the server and its render thread load the mutated files.
    mkdirSync(join(copy, 'dist/bin'));
    writeFileSync(join(copy, 'dist/bin/render-thread.js'), "import '../src/render/worker/thread-main.js';\n");
    writeFileSync(join(copy, 'dist/bin/rendergate.js'), "import '../src/cli/main.js';\n");
    if (engine.length > 0 && !fuzz(copy).passed)
      return failed('The engine as it is has differences: run "npm run fuzz" first.');
    const results = [
      ...engine.map((mutant) => isCaught(copy, mutant, () => fuzz(copy))),
      ...scoping.map((mutant) => isCaught(copy, mutant, () => differential(copy, mutant))),
      ...isolating.filter(canShow).map((mutant) => isCaught(copy, mutant, () => isolation(copy, mutant))),
    ];
    const missed = results.filter((caught) => !caught).length;
    console.log(`${results.length - missed} caught, ${missed} missed`);
    return missed === 0 ? 0 : 1;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

function isCaught(copy: string, mutant: Mutant, test: () => Run): boolean {
  const originals = new Map<string, string>();
  try {
    for (const { file, find, replace } of [mutant, ...(mutant.also ?? [])]) {
      const path = join(copy, file.startsWith('deploy/') ? '' : 'dist/src', file);
      const text = readFileSync(path, 'utf8');
      if (text.split(find).length !== 2) {
        console.log(`MISSED ${mutant.what}: "${find}" does not stand once in ${file}; mend the list of mutants`);
        return false;
      }
      if (!originals.has(path)) originals.set(path, text);
      writeFileSync(
        path,
        text.replace(find, () => replace),
      );
    }
    const { passed, said } = test();
    console.log(`${passed ? 'MISSED' : 'caught'} ${mutant.what} (${said})`);
    return !passed;
  } finally {
    for (const [path, text] of originals) writeFileSync(path, text);
  }
}

function fuzz(copy: string): Run {
  const main = join(copy, 'dist/test/fuzz/main.js');
  const options = ['--histories', String(HISTORIES), '--seed', String(SEED), '--no-shrink'];
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...options], {
    encoding: 'utf8',
    timeout: LONGEST_MS,
  });
  const difference = /^after step \d+, (\w+) .*?: ([^{}]*?)(:?$| at )/m.exec(stdout);
  const histories = /^(\d+) histories, \d+ commits, \d+ reviews/m.exec(stdout)?.[1];
  const said =
    histories === undefined
      ? `it ends with ${status ?? 'a time-out'}: ${stderr.split('\n')[0] ?? ''}`
      : `history ${histories}, ${difference?.[2] ?? ''}`;
  return { passed: status === 0, said };
}

/** Fails only on a difference that the same history does not have without the mutant. A crash does not count. */
function differential(copy: string, { scenario }: ScopeMutant): Run {
  const run = (root: string, ...options: string[]): SpawnSyncReturns<string> =>
    spawnSync(process.execPath, [join(root, 'dist/test/differential/main.js'), ...options], {
      encoding: 'utf8',
      timeout: LONGEST_MS,
    });
  const { stdout, stderr } = run(copy, '--scenario', scenario, '--seed', String(SEED), '--changes', String(CHANGES));
  const [, replay, said = ''] = /^DIFFERENCE \((.*?)\): (.*)/m.exec(stdout) ?? [];
  if (replay === undefined) return { passed: true, said: stderr.trim() || 'no difference' };
  if (run(PROJECT_ROOT, ...replay.split(' ')).status !== 0)
    return { passed: true, said: `${replay} also fails without the mutant` };
  return { passed: false, said: `${replay}: ${said}` };
}

/** Fails only on a violation of one of the mutant's properties, in histories that pass without the mutant. */
function isolation(copy: string, { step, properties }: IsolationMutant): Run {
  const run = (...options: string[]): SpawnSyncReturns<string> =>
    spawnSync(process.execPath, [join(PROJECT_ROOT, 'dist/test/isolation/main.js'), ...options], {
      encoding: 'utf8',
      timeout: LONGEST_MS,
    });
  const options = (histories: number): string[] =>
    `--step ${step} --seed ${SEED} --histories ${histories} --jobs 1`.split(' ');
  const { stdout, stderr } = run('--root', copy, ...options(STEP_HISTORIES));
  const [, broken, seed = SEED, said] = /^VIOLATION of (\S+) in (?:history (\d+)|the start): (.*)/m.exec(stdout) ?? [];
  if (broken === undefined) return { passed: true, said: stderr.trim() || 'no violation' };
  if (!properties.some((property) => property === broken))
    return { passed: true, said: `it breaks ${broken} instead of ${properties.join(' or ')}: ${said}` };
  const replay = options(Number(seed) - SEED + 1);
  if (run(...replay).status !== 0) return { passed: true, said: `${replay.join(' ')} also fails without the mutant` };
  return { passed: false, said: `${step} ${seed}: ${said?.slice(0, 200)}` };
}

function canShow({ what, haproxy }: IsolationMutant): boolean {
  if (haproxy === undefined) return true;
  if (spawnSync(findHaproxy() ?? 'haproxy', ['-cc', `version_atleast(${haproxy})`]).status === 0) return true;
  console.log(`skipped ${what} (needs HAProxy ${haproxy} on PATH)`);
  return false;
}

function failed(message: string): number {
  console.error(message);
  return 1;
}
