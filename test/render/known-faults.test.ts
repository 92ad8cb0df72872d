import { expect, it } from '@jest/globals';
import { newFaults } from '../../src/render/protocol/known-faults.js';

it.each([
  ['stays', ['r[0] bad'], ['r[0] bad'], []],
  ['moves', ['r[0].p[2] bad'], ['r[1].p[0] bad'], []],
  ['is copied in front of itself', ['r[1] bad'], ['r[0] bad', 'r[1] bad'], ['r[0] bad']],
  ['moves and is copied', ['r[0] bad'], ['r[1] bad', 'r[2] bad'], ['r[2] bad']],
  ['moves and is reported twice', ['r[0] bad'], ['r[1] bad', 'r[1] bad'], []],
  ['gives way to another', ['r[0] bad'], ['r[0] worse'], ['r[0] worse']],
  ['appears in another field', ['r[0].a bad'], ['r[1].b bad'], ['r[1].b bad']],
])('finds the new faults when a known one %s', (_, known, faults, expected) => {
  expect(newFaults(faults, known, (id) => id)).toEqual(expected);
});
