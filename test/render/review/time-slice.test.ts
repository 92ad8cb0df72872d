import { expect, it } from '@jest/globals';
import { TimeSlice } from '../../../src/render/review/time-slice.js';

function* threeSteps() {
  yield;
  yield;
  return { steps: 3 };
}

it('takes at least one step in each slice, and goes on where it paused', () => {
  const slice = new TimeSlice();
  const work = threeSteps();
  slice.begin(0);
  expect([slice.run(work), slice.run(work), slice.run(work)]).toEqual([undefined, undefined, { steps: 3 }]);
});

it('does not pause without a length', () => {
  expect(new TimeSlice().run(threeSteps())).toEqual({ steps: 3 });
});
