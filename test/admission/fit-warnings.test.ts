import { expect, it } from '@jest/globals';
import { answerBody } from '../../src/admission/answer.js';
import { warningLines } from '../../src/admission/messages.js';

/** kubectl prints each text once. */
function printed(warnings: readonly string[]): readonly string[] {
  const verdict = { kind: 'allowed', reason: 'passed' } as const;
  const body = answerBody('uid', { verdict, warnings });
  return [...new Set((JSON.parse(body) as { response: { warnings: string[] } }).response.warnings)];
}

it('shows all of long warnings that start or end alike', () => {
  const cause = `${'word '.repeat(20)}is missing`;
  const warnings = [
    `a: ${cause}; create the Service`,
    `b: ${cause}; create the Service`,
    `b: ${cause}; correct its name`,
  ];

  expect(printed(warnings)).toEqual(warnings);
});

it('shortens the last of many warnings, so that the API server drops none', () => {
  const warnings = warningLines(Array.from({ length: 500 }, (_, at) => `${at} ${'w'.repeat(400)}`));

  const lines = printed(warnings);

  expect(lines).toHaveLength(warnings.length);
  expect(lines[0]).toBe(warnings[0]);
  expect(lines.join('').length).toBeLessThanOrEqual(4_096);
});
