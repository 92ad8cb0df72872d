import { sameContent } from '../../store/object-store.js';
import type { StoredObject } from '../../store/canonical.js';
import { sameHttpContent } from '../../store/http-store.js';
import { isRanked, sameText, sameWinner } from '../effects/contribution.js';
import { BACKENDS } from '../effects/declared-plan.js';
import type { PlannedRender } from '../effects/backend-plan.js';
import { parseInputKey } from '../protocol/keys.js';

/** Whether two renders give the same value for an input. */
export function sameAnswer(input: string, left: PlannedRender, right: PlannedRender): boolean {
  const [kind, first = '', ...rest] = parseInputKey(input);
  const [second = '', third = ''] = rest;
  const both = <T>(read: (render: PlannedRender) => T): [T, T] => [read(left), read(right)];
  switch (kind) {
    case 'find':
      return sameContent(...both((render) => render.snapshot(first).find(second, third)));
    case 'list':
      return sameLists(...both((render) => render.snapshot(first).list()));
    case 'get':
      return sameLists(...both((render) => render.snapshot(first).get(rest)));
    case 'select':
      return sameText(...both((render) => render.winner(first, second, third)));
    case 'ranking':
      return isRanked(left.winner(first, second, third)) === isRanked(right.winner(first, second, third));
    case 'values':
      return sameEach(...both((render) => render.winners(first, second)), sameText);
    case 'count':
      return left.count(first, second) === right.count(first, second);
    case 'http':
      return sameHttpContent(...both((render) => render.content(input)));
    case 'binding':
      return JSON.stringify(left.props(first, second)) === JSON.stringify(right.props(first, second));
    case 'backend':
      return sameWinner(...both((render) => render.backendPlan.backends.winner(BACKENDS, first)));
    case 'profile':
      return left.backendPlan.profiles.first(first)?.key === right.backendPlan.profiles.first(first)?.key;
    case 'presence':
      return left.absent.has(first) === right.absent.has(first);
    default:
      throw new Error(`no input is called ${JSON.stringify(input)}`);
  }
}

function sameLists(left: readonly StoredObject[], right: readonly StoredObject[]): boolean {
  return sameEach(left, right, sameContent);
}

function sameEach<T>(left: readonly T[], right: readonly T[], same: (a: T, b: T) => boolean): boolean {
  return left.length === right.length && left.every((one, at) => same(one, right[at] as T));
}
