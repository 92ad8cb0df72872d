import { expect, it } from '@jest/globals';
import { ACCESS_MUTANTS } from './access-mutants.js';
import { BACKLOG_MUTANTS } from './backlog-mutants.js';
import { ISOLATION_MUTANTS } from './isolation-mutants.js';
import { MUTANTS } from './mutants.js';
import { mutatedFiles } from './project-copy.js';
import { SCOPE_MUTANTS } from './scope-mutants.js';

it.each([...MUTANTS, ...SCOPE_MUTANTS, ...ISOLATION_MUTANTS, ...ACCESS_MUTANTS, ...BACKLOG_MUTANTS])(
  'can apply the mutant: $what',
  (mutant) => {
    expect(() => mutatedFiles(mutant)).not.toThrow();
  },
);

it.each(['no such text', 'const '])('refuses an edit that does not match exactly once: %s', (find) => {
  const mutant = { what: 'outdated', file: 'graph/session.js', find, replace: '' };
  expect(() => mutatedFiles(mutant)).toThrow('update the mutant');
});
