import { afterEach, expect, it } from '@jest/globals';
import { StepAside } from '../../src/app/step-aside.js';

const HEALTHY = { host: { rooted: true, rendersCold: false }, checker: {}, checkerHealth: { isFailing: false } };
const WITHOUT_CHECKER = { ...HEALTHY, checker: { problem: 'gone' } };

let stepAside;
afterEach(() => stepAside.close());

/** Returns what the server is told about keeping connections, as the replica goes through these states. */
async function keepAliveIn(states, { findsSiblings = true } = {}) {
  const told = [];
  let state;
  stepAside = new StepAside({
    partsInUse: () => state.parts,
    ready: [{ name: 'other', check: () => state.readiness }],
    siblings: findsSiblings ? { ask: () => Promise.resolve({ kind: state.siblings }) } : undefined,
    drain: { setKeepAlive: (keepsAlive) => told.push(keepsAlive) },
    log: { info: () => undefined },
  });
  for (const changes of states) {
    state = { parts: HEALTHY, readiness: { ok: true }, siblings: 'graph', ...changes };
    await stepAside.update();
  }
  return told;
}

it.each([
  ['has no configuration', { parts: undefined }],
  ['is cold or has lost its thread', { parts: { ...HEALTHY, host: { rooted: false } } }],
  ['renders everything again', { parts: { ...HEALTHY, host: { rooted: true, rendersCold: true } } }],
  ['has lost its checker', { parts: WITHOUT_CHECKER }],
  ['has lost its checker and cannot reach the others', { parts: WITHOUT_CHECKER, siblings: 'unknown' }],
  ['gets no verdicts', { parts: { ...HEALTHY, checkerHealth: { isFailing: true } } }],
  ['is unready', { readiness: { ok: false, reason: 'any' } }],
])('closes connections while the replica %s', async (_name, broken) => {
  expect(await keepAliveIn([{}, broken, broken, {}])).toEqual([false, true]);
});

it('keeps them while readiness only has a note', async () => {
  expect(await keepAliveIn([{ readiness: { ok: true, note: 'objects in quarantine: 1' } }])).toEqual([]);
});

it('keeps them while no other replica can judge', async () => {
  expect(await keepAliveIn([{ parts: WITHOUT_CHECKER, siblings: 'none' }])).toEqual([]);
});

it('closes them once another replica can', async () => {
  const states = ['none', 'graph'].map((siblings) => ({ parts: WITHOUT_CHECKER, siblings }));
  expect(await keepAliveIn(states)).toEqual([false]);
});

it('closes them if it has no Service to find the others by', async () => {
  expect(await keepAliveIn([{ parts: WITHOUT_CHECKER }], { findsSiblings: false })).toEqual([false]);
});
