import { safeText, textOf } from '../../src/template/safe-text.js';

test('a SafeText leads to no way of making one, and to nothing that can hold state', () => {
  const made = safeText('a');
  const prototype = Object.getPrototypeOf(made);
  expect([textOf(made), String(made)]).toEqual(['a', 'a']);
  expect([Reflect.ownKeys(made), Reflect.ownKeys(prototype), Object.getPrototypeOf(prototype)]).toEqual([
    [],
    ['toString'],
    null,
  ]);
  expect([made, prototype, prototype.toString].every(Object.isFrozen)).toBe(true);
  expect([Object.create(made), Object.create(prototype), { ...made }, new Proxy(made, {})].map(textOf)).toEqual(
    Array(4).fill(undefined),
  );
});
