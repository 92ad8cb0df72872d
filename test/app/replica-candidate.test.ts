import { expect, it } from '@jest/globals';
import { ReplicaCandidate } from '../../src/app/replica-candidate.js';
import { NOT_PUBLISHED } from '../../src/reconcile/cycle.js';

function candidateWith({ failures = [], ...parts }): ReplicaCandidate {
  const runtime = { host: { rooted: true }, checker: {}, coordinator: {}, ...parts };
  return new ReplicaCandidate({ isUsable: true, current: { cluster: { failures }, runtime } });
}

it.each([
  [{}, undefined, false],
  [{ host: { rooted: false } }, 'a full render is not complete', false],
  [{ checker: { problem: 'no checker' } }, 'no checker', true],
  [{ failures: ['watch failing'] }, 'watch failing', true],
  [{ coordinator: { renderProblem: 'no verdict\nmore' } }, 'no verdict', true],
])('a replica with %j has the problem %s', (parts, problem, yields) => {
  const candidate = candidateWith(parts);
  expect([candidate.problem(), candidate.yields()]).toEqual([problem, yields]);
});

it('a failure to publish outlasts the term, and ends with a publication', () => {
  const coordinator = { renderProblem: `${NOT_PUBLISHED}: ENOSPC`, hasPublished: false };
  const candidate = candidateWith({ coordinator });
  expect(candidate.problem()).toContain('ENOSPC');
  coordinator.renderProblem = undefined;
  expect(candidate.problem()).toBe(NOT_PUBLISHED);
  coordinator.hasPublished = true;
  expect(candidate.problem()).toBeUndefined();
});
