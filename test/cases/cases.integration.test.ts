import { join } from 'node:path';

import { describe, expect, it } from '@jest/globals';
import PQueue from 'p-queue';

import { PROJECT_ROOT } from '../support/project.js';
import { CONCURRENCY, findCaseTests } from './run-cases.js';

/**
 * Both runners get their verdicts from the same engine. These kinds also depend on what only the commands do: what they print,
 * how they read odd manifests, and how they update and delete stored objects. `npm run cases` runs every case both ways.
 */
const ALSO_OFFLINE = /^(?:security|injection|robustness|life cycle|scope):/;

const tests = findCaseTests(join(PROJECT_ROOT, 'test/cases/data'), ({ runners, kind }) =>
  runners.includes('https') && !ALSO_OFFLINE.test(kind) ? ['https'] : runners,
);
const queue = new PQueue({ concurrency: CONCURRENCY });
const results = new Map<number, Promise<readonly string[]>>();

/** Jest runs one test after the other; this one starts the next few already, so that both cores have work. */
const AHEAD = 4;

function start(index: number): Promise<readonly string[]> {
  const test = tests[index];
  if (test === undefined) return Promise.resolve([]);
  const running = results.get(index) ?? queue.add(() => test.run());
  results.set(index, running);
  return running;
}

describe('cases', () => {
  it.each(tests.map((test, index) => ({ name: test.name, index })))(
    '$name',
    async ({ index }) => {
      const result = start(index);
      for (let next = index + 1; next <= index + AHEAD; next++) void start(next);
      expect(await result).toEqual([]);
    },
    120_000,
  );
});
