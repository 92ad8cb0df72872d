import { expect, it } from '@jest/globals';
import { type Endpoint, RELEASED, type Route } from './applications.js';
import { HEALTHY } from './guarantees.js';
import { type Exchange, Oracle } from './oracle.js';
import { Times } from './times.js';

const WEB: Route = { name: 'web', kind: 'ordinary', changes: true };
const ENDPOINTS = new Map<string, Endpoint>([
  ['old', { service: 'web', addedIn: 0, withdrawn: { in: 1, at: 0 } }],
  ['new', { service: 'web', addedIn: 1 }],
  ['other', { service: RELEASED.name, addedIn: 0 }],
]);

function answer(second: number, address: string, release = 0): Exchange {
  const at = second * 1_000;
  const route = release === 0 ? WEB : RELEASED;
  return { route, sentAt: at, answeredAt: at, result: { address, release, viaClusterIp: false } };
}

it.each<[string | undefined, Exchange[]]>([
  [undefined, [answer(19, 'old'), answer(30, 'new')]],
  ['lost request', [{ ...answer(1, 'new'), result: '503' }]],
  ['wrong Service', [answer(1, 'other')]],
  ['lost session', [{ ...answer(1, 'new'), sessionAddress: 'old' }]],
  ['withdrawn address', [answer(21, 'old')]],
  ['moved backwards', [answer(1, 'new'), answer(5, 'old')]],
  ['moved backwards', [answer(1, 'other', 2), answer(5, 'other', 1)]],
])('the oracle finds: %s', (rule, exchanges) => {
  const oracle = new Oracle(ENDPOINTS, new Times(1));
  expect(exchanges.flatMap((exchange) => oracle.judge(exchange, HEALTHY)?.rule ?? [])).toEqual(rule ? [rule] : []);
});
