import { expect } from '@jest/globals';

import { clumsyWords } from '../../cases/always.js';
import { ingress } from '../../e2e/shop.js';
import type { Reply, Shop } from '../../e2e/shop.js';

/** A verdict of whatever kind, in words that mean something. */
export function expectDefined(reply: Reply): void {
  expect(reply.http.status).toBe(200);
  expect(typeof reply.allowed).toBe('boolean');
  if (reply.allowed === false) expect(reply.message).not.toBe('');
  expect([reply.message, ...reply.warnings].flatMap((text) => clumsyWords('the answer', text))).toEqual([]);
}

/** What was posted before did no lasting harm. */
export async function expectAlive(shop: Shop): Promise<void> {
  const reply = await shop.review(ingress('alive'));
  expect(reply.allowed).toBe(true);
}
