import { describe, expect, it } from '@jest/globals';

import { largestField, stringsIn } from '../../../src/render/stages/largest-field.js';

const annotations = {
  'kubectl.kubernetes.io/last-applied-configuration': '{"list":"10.0.0.0/8,10.1.0.0/16"}',
  list: '10.0.0.0/8, 10.1.0.0/16',
};
const item = {
  metadata: { name: 'a-long-name-in-every-line', annotations },
  spec: { notes: 'unused '.repeat(100), paths: [{ path: '/one' }, { path: '/two' }, { path: '/six' }] },
};

describe('largestField', () => {
  it.each<[string[], string | undefined]>([
    [['10.0.0.0/8', '10.1.0.0/16', '/one'], 'metadata.annotations.list'],
    [['/one', '/two', '/six'], 'spec.paths'],
    [['/one', '/two', '/two', '/two'], 'spec.paths[1].path'],
    [['a-long-name-in-every-line_one'], 'spec.paths[0].path'],
    [['/one', 'text of another object '.repeat(5)], undefined],
    [[], undefined],
  ])('of the output %j is %s', (values, field) => {
    expect(largestField(item, values)).toBe(field);
  });
});

describe('stringsIn', () => {
  it('ends for a cyclic, a sparse and a long value', () => {
    const cyclic: unknown[] = ['a'];
    cyclic.push(cyclic, cyclic, cyclic);
    expect(stringsIn(cyclic, 5)).toEqual(['a', 'a', 'a', 'a', 'a']);
    expect(stringsIn(new Array(2 ** 32 - 1), 5)).toEqual([]);
    expect(stringsIn({ a: 'abc', b: 'defg', c: 'h' }, 5)).toEqual(['abc', 'de']);
  });
});
