import { expect, it } from '@jest/globals';
import { eventOptions } from '../../src/template/event-options.js';

it('takes compatibility alone or with a schedule', () => {
  const compatibility = { differs: true, lostTo: 'shop/web', annotation: 'example.com/a', lacksPrerequisite: true };
  expect(eventOptions({ compatibility })).toEqual({ compatibility });
  expect(eventOptions({ compatibility, from: 5 })).toEqual({ compatibility, schedule: { from: 5 } });
});

it.each([
  [{ compatibility: { differs: 'no' } }, 'compatibility.differs'],
  [{ compatibility: null }, 'compatibility.differs'],
  [{ compatibility: { differs: false }, form: 5 }, 'invalid option'],
  [{ compatibility: { differs: false }, deny: { field: 'spec', reason: 'is wrong' } }, 'cannot combine deny'],
])('refuses %j', (given, message) => {
  expect(() => eventOptions(given)).toThrow(message);
});
