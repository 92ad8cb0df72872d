import { expect, it } from '@jest/globals';
import { isEarlierProcess, newIdentity } from '../../../src/cluster/leader/identity.js';

const main = { pid: 1, env: { POD_UID: 'one' } };

it("knows an earlier main process of its own Pod's container", () => {
  expect(newIdentity(main)).not.toBe(newIdentity(main));
  expect(isEarlierProcess(newIdentity(main), main)).toBe(true);
});

it.each([
  ['another Pod with the same name', { pid: 1, env: { POD_UID: 'two' } }],
  ['a second process in the container', { pid: 7, env: { POD_UID: 'one' } }],
  ['a process outside a Pod', { pid: 1, env: {} }],
])('neither succeeds nor is succeeded by %s', (_, other) => {
  expect([isEarlierProcess(newIdentity(other), main), isEarlierProcess(newIdentity(main), other)]).toEqual([
    false,
    false,
  ]);
});
