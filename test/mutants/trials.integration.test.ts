import { afterAll, expect, it } from '@jest/globals';
import { ProjectCopy } from './project-copy.js';
import { engineTrial, isolationTrial, judge, scopeTrial } from './trials.js';

const copy = new ProjectCopy();
afterAll(() => copy.remove());

const EDGES = { what: 'edges', file: 'graph/session.js', find: 'for (const dependency of after)' };
const THROW = "throw new Error('inserted crash');";

function missed(reason: string): object {
  return { isCaught: false, reason: expect.stringContaining(reason) };
}

it('counts a difference from the oracle', async () => {
  const trial = engineTrial({ ...EDGES, replace: 'for (const dependency of after.slice(1))' });
  expect(await judge(copy, trial)).toMatchObject({ isCaught: true });
});

it('does not count a finding that also occurs without the mutant', async () => {
  const findingIn = () => ({ seed: 1, message: 'a difference', replay: '--unknown-option' });
  const trial = { ...engineTrial({ ...EDGES, replace: EDGES.find }, 1), findingIn };
  expect(await judge(copy, trial)).toEqual(missed('also fails without the mutant'));
});

it('does not count an engine that cannot be loaded', async () => {
  expect(await judge(copy, engineTrial({ ...EDGES, replace: `/(/; ${EDGES.find}` }))).toEqual(missed('SyntaxError'));
});

it('does not count an exception in the engine', async () => {
  const trial = engineTrial({ ...EDGES, replace: THROW + EDGES.find }, 2);
  expect(await judge(copy, trial)).toEqual(missed('skipped a crash'));
});

it('does not count an exception in a scoped check', async () => {
  const find = 'if (changesShared)';
  const mutant = { what: 'crash', file: 'render/scope/plan-check.js', find, replace: THROW + find, scenario: 'ids' };
  expect(await judge(copy, scopeTrial(mutant))).toEqual(missed('the history failed'));
});

it('does not count a server that exits, although it then publishes nothing', async () => {
  const trial = isolationTrial({
    what: 'crash',
    file: 'app/iterations/followed-config.js',
    find: 'options.accepted?.save(source)',
    replace: 'process.exit(1)',
    step: 'roll',
    properties: ['publishing'],
  });
  expect(await judge(copy, trial)).toEqual(missed('CRASH with a violation of publishing'));
});
