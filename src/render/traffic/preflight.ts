import type { Answer } from '../protocol/traffic.js';
import { answerOf, type Kinds } from './answer.js';
import type { Requests, Resolution, Router } from './router.js';
import { first } from './traffic-index.js';

/** Undefined unless the request is a CORS preflight that the proxy answers itself. */
export function preflightAnswer(kinds: Kinds, router: Router, request: Requests, own: Resolution): Answer | undefined {
  const header = (wanted: string): string | undefined =>
    request.headers?.findLast(({ name }) => name === wanted)?.value;
  const method = header('access-control-request-method');
  if (request.method !== 'OPTIONS' || method === undefined || header('origin') === undefined) return undefined;
  const resolution = own.route ? own : router.resolve({ ...request, method });
  const answer = resolution.route && answerOf(kinds, router, request, resolution);
  if (!answer?.backends.every(({ name }) => first(router.index, 'backend', [name])?.record.answersPreflights))
    return undefined;
  // Only source ranges and the rules for single paths come before it.
  const access = answer.access.filter(({ sources, pathRegex }) => sources ?? pathRegex);
  const actions = answer.actions.filter(({ path, pathRegex }) => path ?? pathRegex);
  return { ...answer, access, actions: [...actions, { description: 'answer to a CORS preflight', status: 204 }] };
}
