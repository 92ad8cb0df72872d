import { describe, expect, it } from '@jest/globals';
import { containsFields, ownsExactly, withTransitionTimes } from '../../../src/cluster/status/status-fields.js';

const ready = (status: string, more: object = {}): object => ({ type: 'Ready', status, ...more });

describe('a status holds what is wanted', () => {
  it.each<[unknown, unknown, boolean]>([
    [{ a: 1, b: 2 }, { a: 1 }, true],
    [{ a: 1 }, { a: 2 }, false],
    [{}, { a: 1 }, false],
    [undefined, { a: 1 }, false],
    [undefined, {}, false],
    [{ a: { b: 1, c: 2 } }, { a: { b: 1 } }, true],
    [{ list: [{ ip: '1' }] }, { list: [{ ip: '1' }] }, true],
    [{ list: [{ ip: '1' }, { ip: '2' }] }, { list: [{ ip: '1' }] }, false],
    [{ list: [] }, { list: [{ ip: '1' }] }, false],
    [
      { conditions: [ready('True', { lastTransitionTime: 't' }), { type: 'Other', status: 'x' }] },
      { conditions: [ready('True')] },
      true,
    ],
    [{ conditions: [ready('False')] }, { conditions: [ready('True')] }, false],
    [{ conditions: 'none' }, { conditions: [ready('True')] }, false],
  ])('%j of %j: %s', (live, wanted, expected) => {
    expect(containsFields(live, wanted)).toBe(expected);
  });
});

describe('what we own is what we want', () => {
  const owned = { 'f:loadBalancer': { 'f:ingress': {} } };
  it.each<[unknown, Record<string, unknown>, boolean]>([
    [owned, { loadBalancer: { ingress: [{ ip: '1' }] } }, true],
    [owned, { loadBalancer: {} }, false],
    [owned, { loadBalancer: { ingress: [] }, more: 1 }, false],
    [{ ...owned, 'f:old': {} }, { loadBalancer: { ingress: [] } }, false],
    [undefined, { a: 1 }, false],
    [{ 'f:conditions': { 'k:{"type":"Ready"}': { '.': {} } } }, { conditions: [ready('True')] }, true],
    [{ 'f:conditions': { 'k:{"type":"A"}': {}, 'k:{"type":"Ready"}': {} } }, { conditions: [ready('True')] }, false],
  ])('%j and %j: %s', (fields, wanted, expected) => {
    expect(ownsExactly(fields, wanted)).toBe(expected);
  });
});

describe('the time of a condition', () => {
  const wanted = { conditions: [ready('True')], parents: [{ conditions: [ready('True')] }] };

  it('stays while its status does, wherever it stands', () => {
    const old = [ready('True', { lastTransitionTime: 'old' })];
    const live = { conditions: old, parents: [{ conditions: old }] };
    expect(withTransitionTimes(wanted, live, 'now')).toEqual(live);
  });

  it('is now when its status is new, or it stands for the first time', () => {
    const live = { conditions: [ready('False', { lastTransitionTime: 'old' })] };
    const now = [ready('True', { lastTransitionTime: 'now' })];
    expect(withTransitionTimes(wanted, live, 'now')).toEqual({ conditions: now, parents: [{ conditions: now }] });
  });

  it("is the template's where it gives one", () => {
    const own = { conditions: [ready('True', { lastTransitionTime: 'own' })] };
    expect(withTransitionTimes(own, {}, 'now')).toEqual(own);
  });
});
