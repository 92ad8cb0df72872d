import { expect, it } from '@jest/globals';
import { answerBody } from '../../src/admission/answer.js';
import { type Verdict, denied, unjudged, withoutWork } from '../../src/admission/verdict.js';
import type { RejectionStatus } from '../../src/admission/answer.js';
import { toJson } from '../../src/tools/review/output.js';

function sent(verdict: Verdict): RejectionStatus {
  const body = answerBody('uid', withoutWork(verdict));
  return (JSON.parse(body) as { response: { status: RejectionStatus } }).response.status;
}

it('denies with 400, and with 422 in the JSON of the offline commands', () => {
  const denial = denied('refused', 'bad value');
  const object = { apiVersion: 'v1', kind: 'Service', namespace: 'shop', name: 'web', text: '{}' };

  expect(sent(denial)).toEqual({ status: 'Failure', code: 400, reason: 'BadRequest', message: 'bad value' });
  expect(toJson(object, withoutWork(denial))).toMatchObject({ verdict: 'denied', code: 422 });
});

it.each(['spec.host is immutable', 'this immutable field', 'value: immutable\nfield: is immutable'])(
  'keeps the words of %j, in a form that Flux does not take for an immutable field',
  (text) => {
    for (const { message } of [sent(denied('refused', text)), sent(unjudged('checker-failed', text))]) {
      expect(message).not.toMatch(/is\simmutable|immutable\sfield/);
      expect(message.split(/\s+/)).toEqual(text.split(/\s+/));
    }
  },
);
