import { describe, expect, it } from '@jest/globals';

import { Contribution } from '../../../src/render/effects/contribution.js';
import type { PlannedRender } from '../../../src/render/effects/backend-plan.js';
import { emptyIndex } from '../../../src/render/effects/contribution-index.js';
import { contributionsOver } from '../../../src/render/effects/contribution-draft.js';
import { BACKENDS } from '../../../src/render/effects/declared-plan.js';
import {
  backendKey,
  bindingKey,
  countKey,
  exceedsKey,
  findKey,
  getKey,
  httpKey,
  listKey,
  profileKey,
  selectKey,
  selectsKey,
  selectValuesKey,
} from '../../../src/render/protocol/keys.js';
import { sameAnswer } from '../../../src/render/review/same-answer.js';
import { ObjectStore } from '../../../src/store/object-store.js';
import { stored } from '../../store/stored.js';

/** One Site, which publishes its line. */
function renderOf(line: string, rank = ''): PlannedRender {
  const store = new ObjectStore('sites', ['$.spec.line']);
  store.upsert(stored('shop', 'a', { spec: { line } }));
  const published = new Contribution('site', 0, 'lines', 'a', rank, line);
  const declared = (cell: string, key: string): ReturnType<typeof contributionsOver> => {
    const all = contributionsOver(emptyIndex());
    all.replace([], [new Contribution('site', 0, cell, key, '', line)]);
    return all;
  };
  return {
    backendPlan: { backends: declared(BACKENDS, 'x'), profiles: declared('web', line), isInForce: () => true },
    snapshot: () => store.snapshot(),
    winner: (_group, _cell, key) => (key === 'a' ? published : undefined),
    winners: () => [published],
    content: () => ({ text: line, authority: '', version: 1 }),
    props: () => ({ line }),
    absent: new Set<string>(),
    bodies: undefined,
    owner: () => undefined,
    count: () => line.length,
    isSettled: () => true,
  };
}

const READS = [
  ['find', findKey('sites', 'shop', 'a')],
  ['list', listKey('sites')],
  ['get', getKey('sites', ['one'])],
  ['select', selectKey('g', 'lines', 'a')],
  ['values', selectValuesKey('g', 'lines')],
  ['http', httpKey('https://lists.test/a', {})],
  ['count', countKey('g', 'lines')],
  ['exceeds', exceedsKey('g', 'lines', 4)],
  ['selects', selectsKey('g', 'lines', 'a', 'one')],
  ['binding', bindingKey('site', 'sites')],
  ['backend', backendKey('x')],
  ['profile', profileKey('web')],
] as const;

describe('the answer to a read', () => {
  it.each(READS)('of the kind %s is the same where everything says the same', (_, input) => {
    expect(sameAnswer(input, renderOf('one'), renderOf('one', '1'))).toBe(true);
  });

  it.each(READS)('of the kind %s is another where the object is', (_, input) => {
    expect(sameAnswer(input, renderOf('one'), renderOf('another'))).toBe(false);
  });

  it('is the same where nothing is found', () => {
    for (const input of [findKey('sites', 'shop', 'b'), getKey('sites', ['none']), selectKey('g', 'lines', 'b')])
      expect(sameAnswer(input, renderOf('one'), renderOf('another'))).toBe(true);
  });
});
