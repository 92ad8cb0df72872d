import { describe, expect, it } from '@jest/globals';

import { faultOf } from '../../../src/render/stages/template-fault.js';
import { fieldWithValue } from '../../../src/util/find-field.js';
import { interpolate } from '../../../src/template/interpolate.js';

describe('the field that a value comes from', () => {
  const metadata = { name: 'web', uid: '5c-90s-ee', annotations: { 'rendergate.dev/timeout-server': '90s' } };

  it.each([
    ['web', { metadata, spec: { host: 'web' } }, 'spec.host'],
    ['web', { metadata, spec: {} }, 'metadata.name'],
    ['90s', { metadata, spec: { wait: '90s' } }, undefined],
    ['a b', { metadata, spec: { rules: [{ host: 'x' }, { host: 'the a b' }] } }, 'spec.rules[1].host'],
    ['80', { metadata, spec: { ports: [{ port: 80 }] } }, 'spec.ports[0].port'],
  ])('%j of %j is %s', (value, item, field) => {
    expect(fieldWithValue(item, value)).toBe(field);
  });

  it.each([['nowhere'], ['']])('is unknown for %j', (value) => {
    expect(fieldWithValue({ metadata, spec: { x: [null, true] } }, value)).toBeUndefined();
  });

  it('is unknown where there is no object', () => {
    expect(fieldWithValue(undefined, 'x')).toBeUndefined();
    expect(fieldWithValue({ spec: 'x' }, 'x')).toBe('spec');
  });
});

describe('the reason of a fault', () => {
  const reasonOf = (item: object, run: () => unknown, isPrivate = true): string => {
    try {
      run();
    } catch (error) {
      return faultOf(error, undefined, undefined, item, isPrivate).reason;
    }
    throw new Error('nothing is thrown');
  };

  it("shows a value of the object itself, and none that may be a Secret's", () => {
    const word = (): string => interpolate('hunter2\n', 'haproxy');
    expect(reasonOf({ spec: { password: 'hunter2\n' } }, word)).toContain('the value "hunter2\\n" contains');
    expect(reasonOf({ spec: { auth: 'a-secret' } }, word)).toMatch(
      /^the value \(not shown\) contains a control character/,
    );
    expect(reasonOf({}, word, false)).toContain('the value "hunter2\\n" contains');
  });

  it.each([(text: string) => JSON.parse(text) as unknown, (text: string) => new RegExp(text), BigInt])(
    'does not quote a text that can not be read (%p)',
    (read) => {
      const reason = reasonOf({}, () => read('(hunter2'));
      expect(reason).toMatch(/^SyntaxError: invalid JSON/);
    },
  );
});
