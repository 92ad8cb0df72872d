import { sameContent } from '../../store/object-store.js';
import { sameHttpContent } from '../../store/http-store.js';
import { isRanked, sameText, sameWinner } from '../effects/contribution.js';
import { BACKENDS } from '../effects/declared-plan.js';
import type { PlannedRender } from '../effects/backend-plan.js';
import { parseInputKey } from '../protocol/keys.js';
import { sameList } from '../stages/instance-result.js';

/** Whether two renders give the same value for an input. */
export function sameAnswer(input: string, left: PlannedRender, right: PlannedRender): boolean {
  const [kind, first = '', ...rest] = parseInputKey(input);
  const [second = '', third = ''] = rest;
  const both = <T>(read: (render: PlannedRender) => T): [T, T] => [read(left), read(right)];
  switch (kind) {
    case 'find':
      return sameContent(...both((render) => render.snapshot(first).find(second, third)));
    case 'list':
      return sameList(...both((render) => render.snapshot(first).list()), sameContent);
    case 'get':
      return sameList(...both((render) => render.snapshot(first).get(rest)), sameContent);
    case 'select':
      return sameText(...both((render) => render.winner(first, second, third)));
    case 'ranking':
      return isRanked(left.winner(first, second, third)) === isRanked(right.winner(first, second, third));
    case 'values':
      return sameList(...both((render) => render.winners(first, second)), sameText);
    case 'count':
      return left.count(first, second) === right.count(first, second);
    case 'exceeds':
      return Object.is(...both((render) => render.count(first, second) > Number(third)));
    case 'selects':
      return Object.is(...both((render) => render.winner(first, second, third)?.value === rest[2]));
    case 'http':
      return sameHttpContent(...both((render) => render.content(input)));
    case 'clock':
      return left.hasPassed(Number(first)) === right.hasPassed(Number(first));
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
