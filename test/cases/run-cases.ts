import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { parse } from 'yaml';

import { readCase } from './case-schema.js';
import type { Case, Runner } from './case-schema.js';
import { buildWorld } from './case-world.js';
import { runOverHttps } from './https-runner.js';
import { runOffline } from './offline-runner.js';

/** One file through one runner; a file that is no case fails once, without a runner. */
export interface CaseTest {
  /** `bad-regex-path.yaml https`. */
  readonly name: string;
  /** One line for each failing expectation; empty when it passed. Never rejects. */
  run(): Promise<readonly string[]>;
}

/** Runs at once: the machine that the bounds are meant for has two cores. */
export const CONCURRENCY = 2;

const RUNNERS = { https: runOverHttps, offline: runOffline } as const;

type RunnersOf = (source: Case) => readonly Runner[];

/** All tests of a directory of case files, in the order of their names. */
export function findCaseTests(directory: string, runnersOf: RunnersOf = ({ runners }) => runners): CaseTest[] {
  const names = readdirSync(directory).filter((name) => /\.ya?ml$/.test(name));
  return names.sort().flatMap((name) => testsOf(directory, name, runnersOf));
}

function testsOf(directory: string, name: string, runnersOf: RunnersOf): CaseTest[] {
  const read = readCaseFile(join(directory, name));
  if (!read.ok) return [{ name, run: () => Promise.resolve(read.problems) }];
  return runnersOf(read.case).map((runner) => ({ name: `${name} ${runner}`, run: () => runCase(read.case, runner) }));
}

function readCaseFile(path: string): ReturnType<typeof readCase> {
  try {
    return readCase(parse(readFileSync(path, 'utf8'), { maxAliasCount: -1 }));
  } catch (error) {
    return { ok: false, problems: [`not a case: ${error instanceof Error ? error.message : String(error)}`] };
  }
}

async function runCase(source: Case, runner: Runner): Promise<readonly string[]> {
  try {
    const world = await buildWorld(source);
    try {
      return await RUNNERS[runner](world);
    } finally {
      world.remove();
    }
  } catch (error) {
    return [`the case did not come to its end: ${error instanceof Error ? error.message : String(error)}`];
  }
}
