import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { cacheRoot } from '../../e2e/setup/assets.js';
import { go, SUITE_MODULE } from './go-module.js';

/** Paths of the built Go programs. */
export type Programs = Readonly<Record<'suite' | 'echo' | 'listTests', string>>;

/** The names of a profile's tests, by their level. A test can be in several profiles, or in none. */
export interface Profile extends Readonly<Record<'core' | 'extended', readonly string[]>> {
  readonly name: string;
}

export interface TestList {
  readonly all: readonly string[];
  readonly profiles: readonly Profile[];
}

// The programs mostly wait, so a short first build is worth more than optimized code.
const BUILD_FLAGS = ['-buildvcs=false', '-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w'];
const BUILD_ENV = { CGO_ENABLED: '0', GOGC: '400' };

/** Builds the programs outside the repository. Go's cache makes later builds take seconds. */
export function buildPrograms(): Programs {
  const directory = join(cacheRoot(), 'gateway-conformance');
  const suite = join(directory, 'conformance.test');
  go(['build', ...BUILD_FLAGS, '-o', `${directory}/`, `${SUITE_MODULE}/echo-basic`, './list-tests'], BUILD_ENV);
  go(['test', '-c', '-vet=off', ...BUILD_FLAGS, '-o', suite, SUITE_MODULE], BUILD_ENV);
  return { suite, echo: join(directory, 'echo-basic'), listTests: join(directory, 'list-tests') };
}

export function listTests(programs: Programs): TestList {
  return JSON.parse(execFileSync(programs.listTests, { encoding: 'utf8' })) as TestList;
}
