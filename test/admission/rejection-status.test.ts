import { expect, it } from '@jest/globals';
import { answerReview } from '../../src/admission/answer.js';
import { type Decision, denied, unjudged, withoutWork } from '../../src/admission/decision.js';
import type { RejectionStatus } from '../../src/admission/rejection-status.js';
import { toJson } from '../../src/tools/review/output.js';

function sent(decision: Decision): RejectionStatus {
  const body = answerReview('admission.k8s.io/v1', 'uid', withoutWork(decision));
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
